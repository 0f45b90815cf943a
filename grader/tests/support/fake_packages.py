"""A fast replacement for `make packages`."""

from labs.course import site_files

PAGE = '<span class="home-link"></span>'


def fake_packages(labs, draft, *_):
    """Writes files whose contents depend on the labs' points."""
    files = {"index.html": " ".join(lab.id for lab in labs)}
    for lab in labs:
        names = *site_files.names(lab.id), f"reference/{lab.id}.html"
        files |= dict.fromkeys(names, f"{PAGE} {lab.points}")
    draft.report(f"Built {files['index.html']}.")
    (draft.new / "reference").mkdir()
    for name, text in files.items():
        (draft.new / name).write_text(text)
