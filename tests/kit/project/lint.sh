#!/bin/sh
# lint.sh: `check` reports formatting, style and type problems; `format` fixes the formatting.
set -u
mode=${1:-check}
PATH=$PATH:$PWD/build/ruff/bin # see tests/project.mk
status=0

for tool in clang-format-22 clang-tidy-22 ruff mypy shellcheck; do
    command -v $tool >/dev/null || { echo "$tool is missing; make lint installs it" >&2 && exit 1; }
done
c_files=$(git ls-files -co --exclude-standard '*.c' '*.h' '*.cc' | grep -v '^tests/solutions/attacks/')

if [ "$mode" = format ]; then
    echo "$c_files" | xargs clang-format-22 -i || status=1
    ruff check -q --fix-only && ruff format -q || status=1
    exit $status
fi
echo "$c_files" | xargs clang-format-22 --dry-run --Werror || status=1
ruff format -q --diff || status=1
ruff check -q || status=1
mypy || status=1
python=$(sh labs/framework/scripts/find-python.sh)
"$python" -B -m tests.kit.project.tidy || status=1
"$python" -B -m handouts.finished_pages --check || status=1
git ls-files -co --exclude-standard '*.sh' .ci/run grader/packaging/dynamo-labs |
    xargs shellcheck --external-sources --severity=warning || status=1
# Run clang-tidy on the C code. The static analyzer is limited to 10,000 steps per function, which
# covers 94 % of all basic blocks. `make test-more` uses the default of 225,000.
shallow='-Xclang -analyzer-config -Xclang mode=shallow,max-inlinable-size=100,max-nodes=10000'
[ "${THOROUGH:-}" = 1 ] && shallow=
git ls-files -co --exclude-standard 'labs/*.c' 'solution/*.c' 'grader/sandbox/confine/*.c' |
    xargs -P "$(sh labs/framework/scripts/default-jobs.sh)" -n 4 sh -c 'clang-tidy-22 --quiet "$@" -- -std=c23 -D_GNU_SOURCE \
        -Ilabs/include -Ilabs/framework/host -Ilabs/framework -Ilabs -Isolution/provided '"$shallow"' 2>/dev/null' tidy || status=1
exit $status
