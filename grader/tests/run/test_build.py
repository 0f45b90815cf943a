"""Tests that build failures are classified correctly and explained in the log.

The kit is replaced by a short script, so these tests need no prior build.
test_attacks.py covers the real kit.
"""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from grader.run.build import Built, build
from grader.results.statuses import BuildStatus
from grader.sandbox.command_prefix import BUILD_LIMITS
from grader.sandbox.slot import Slot, detect

SCRIPT = """\
if grep -q FORBIDDEN "$4"; then echo "$4: the word FORBIDDEN is not allowed" >&2
exit 2; fi
gcc -Wall -g -c "$4" -o "$2/part.o" || exit 1
gcc "$2/part.o" -o "$2/host" || exit 1
"""
VALID_SOURCE = "int main(void) { return 0; }\n"


@pytest.fixture(scope="module")
def slot(folder: Path, confine: Path) -> Iterator[Slot]:
    with Slot(confine, detect(confine), 0, folder) as slot:
        yield slot


@pytest.fixture(scope="module")
def kit(folder: Path) -> Path:
    path = folder / "kit"
    path.mkdir()
    (path / "build-host.sh").write_text(SCRIPT)
    return path


class Builder:
    """Builds a ring.c from source text, reusing the same slot for each call."""

    def __init__(self, slot: Slot, kit: Path, folder: Path) -> None:
        self.slot, self.kit, self.folder = slot, kit, folder

    def __call__(self, source: str, **limits: int) -> Built:
        files = {"ring.c": source.encode()}
        out = self.folder / "out"
        build_limits = replace(BUILD_LIMITS, **limits)
        return build(self.slot, self.kit, "lab1", list(files), files, out, build_limits)


@pytest.fixture
def make(slot: Slot, kit: Path, tmp_path: Path) -> Builder:
    return Builder(slot, kit, tmp_path)


def test_a_host_is_built(make: Builder) -> None:
    assert make(VALID_SOURCE) == Built(BuildStatus.OK, "")
    assert make.slot.host_file(make.folder / "out").is_file()


# Like build-host.sh, this skips the files that an earlier attempt has compiled.
SLOW_SCRIPT = """\
for file in a.c b.c; do
    echo $file >"$2/culprits"
    [ -e "$2/$file.o" ] || sh $file "$2" && : >"$2/$file.o"
done
rm "$2/culprits" && sh link && : >"$2/host"
"""
HANGS_ONCE = b'[ -e "$1/tried" ] || { : >"$1/tried"; sleep 100; }'


@pytest.mark.parametrize(
    "slow, expected",
    [
        ({"b.c": HANGS_ONCE}, ("ok", ())),
        ({"b.c": b"sleep 100"}, ("compile-error", ("b.c",))),
        ({"a.c": HANGS_ONCE, "b.c": b"sleep 100"}, ("infra-error", ())),
        ({"link": b"sleep 100"}, ("infra-error", ())),
    ],
)
def test_a_timeout_blames_only_a_file_that_uses_a_whole_attempt(
    slot, tmp_path, slow, expected
):
    (tmp_path / "build-host.sh").write_text(SLOW_SCRIPT)
    files = dict.fromkeys(("a.c", "b.c", "link"), b"") | slow
    limits = replace(BUILD_LIMITS, wall_s=1)
    built = build(slot, tmp_path, "lab1", [], files, Path("out"), limits)
    assert (built.status, built.culprits) == expected


def test_warnings_are_kept(make: Builder) -> None:
    built = make("int main(void) { int unused; return 0; }\n")
    assert built.status == "ok"
    assert "ring.c:1" in built.log and "unused" in built.log


def test_a_compile_error_is_the_students_fault(make: Builder) -> None:
    built = make("int main(void) { return x; }\n")
    assert built.status == "compile-error"
    assert built.log.startswith("ring.c: In function")
    assert "'x' undeclared" in built.log


def test_a_link_error_is_the_students_fault(make: Builder) -> None:
    built = make("int f(void);\nint main(void) { return f(); }\n")
    assert built.status == "compile-error"
    assert "undefined reference to `f'" in built.log


def test_a_failed_build_removes_the_previous_host(make: Builder) -> None:
    make(VALID_SOURCE)
    make("nonsense\n")
    assert not make.slot.host_file(make.folder / "out").exists()


def test_a_rule_violation_is_refused(make: Builder) -> None:
    built = make("// FORBIDDEN\n" + VALID_SOURCE)
    assert built.status == "refused"
    assert built.log == "ring.c: the word FORBIDDEN is not allowed"


def test_a_missing_kit_is_an_infra_error(make: Builder) -> None:
    make.kit = make.folder / "nowhere"
    built = make(VALID_SOURCE)
    assert built.status == "infra-error" and "run make kit" in built.log


def test_a_broken_kit_is_an_infra_error(make: Builder) -> None:
    make.kit = make.folder / "broken"
    make.kit.mkdir()
    script = make.kit / "build-host.sh"
    script.write_text("exit 3\n")
    assert make(VALID_SOURCE).status == "infra-error"
    script.write_text("exit 0 # and no host\n")
    assert "did not produce a host" in make(VALID_SOURCE).log
    script.write_text("echo bwrap: no; exit 1\n")
    assert make(VALID_SOURCE).status == "infra-error"


def test_a_broken_sandbox_is_an_infra_error(
    make: Builder, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(make.slot, "check", lambda: "no namespaces")
    (make.folder / "kit").mkdir()
    make.kit = make.folder / "kit"
    (make.kit / "build-host.sh").write_text("echo bwrap: no; exit 1\n")
    built = make(VALID_SOURCE)
    assert built.status == "infra-error" and "no namespaces" in built.log


def test_cpu_time_is_limited(make: Builder) -> None:
    nest = "#define A0 x\n" + "".join(
        f"#define A{i} A{i - 1} A{i - 1}\n" for i in range(1, 40)
    )
    built = make(nest + "A39\n", cpu_s=1)
    assert built.status == "compile-error"
    assert built.log.startswith("the compiler was stopped after 1 s of CPU time: ")


def test_including_an_endless_device_fails(make: Builder) -> None:
    built = make('#include "/dev/stdin"\n#include "/dev/full"\n', wall_s=3, cpu_s=9)
    assert built.status == "compile-error"


def test_embedding_an_endless_device_fails(make: Builder) -> None:
    built = make(
        '__asm__(".incbin \\"/dev/zero\\"");\n' + VALID_SOURCE, wall_s=120, cpu_s=3
    )
    assert built.status == "compile-error"


def test_memory_is_limited_even_if_the_compiler_exits_quickly(make: Builder) -> None:
    built = make(VALID_SOURCE, memory_mb=8)
    assert built.status == "compile-error"
    assert built.log.startswith("the compiler was stopped at 8 MB of memory: ")


def test_file_size_is_limited(make: Builder) -> None:
    built = make("char large[1 << 30] = {1};\n" + VALID_SOURCE)
    assert built.status == "compile-error"
    assert "the compiler was stopped at 64 MB of output" in built.log


def test_a_compiler_crash_is_reported(make: Builder) -> None:
    depth = 200_000
    built = make(f"int main(void) {{ return {'(' * depth}0{')' * depth}; }}\n")
    assert built.status == "compile-error"
    assert built.log.startswith(("the compiler crashed", "the compiler was stopped"))


def test_student_text_is_not_mistaken_for_an_exceeded_limit(make: Builder) -> None:
    built = make("#error CPU time limit exceeded, out of memory\n")
    assert built.log.startswith("ring.c:1:2: error: #error CPU time")


def test_the_log_is_truncated_and_sanitized(make: Builder) -> None:
    built = make("#error \x1b[31mred\x07\u202e</script>\n")
    assert not any(c in built.log for c in "\x1b\x07\u202e")
    many_errors = "".join(f"int f{i}(void) {{ return g{i}; }}\n" for i in range(2000))
    built = make(many_errors)
    assert built.status == "compile-error"
    assert len(built.log) < 66_000 and "omitted" in built.log
