"""Moves the exercise solutions to an appendix at the end of the handout."""

import re
import textwrap

# A solution may contain nested <details> elements, one level deep.
SOLUTION = re.compile(
    r"<details>\s*<summary>Solution(?P<title>\b.*?)</summary>"
    r"(?P<text>(?:<details.*?</details>|.)*?)</details>",
    re.DOTALL,
)
LINK = "[Solution {number}](#solution-{number}){{#exercise-{number} .solution}}"
MOVED = """\
<details id="solution-{number}"><summary>Solution {number}{title}</summary>

{text}

[Back to the exercise](#exercise-{number}){{.back}}

</details>
"""


def moved_to_end(markdown: str) -> str:
    solutions: list[str] = []

    def move(match: re.Match[str]) -> str:
        number = len(solutions) + 1
        text = textwrap.dedent(match["text"]).strip()
        solutions.append(MOVED.format(number=number, title=match["title"], text=text))
        return LINK.format(number=number)

    rest = SOLUTION.sub(move, markdown)
    if not solutions:
        return markdown
    return "\n\n".join([rest, "# Solutions {#solutions}", *solutions])
