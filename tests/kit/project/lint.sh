#!/bin/sh
# lint.sh: `check` reports formatting, style and type problems; `format` fixes the formatting.
set -u
mode=${1:-check}
c_files=$(git ls-files -co --exclude-standard '*.c' '*.h' '*.cc' | grep -v '^tests/solutions/attacks/')
py_folders='grader handouts labs tests'
status=0

# Formatter versions disagree on a few lines, so the versions in Debian 12 are
# authoritative.
formatters='clang-format 14 and black 23'
defining=
case $(clang-format --version; black --version) in *'version 14.'*'black, 23.'*) defining=yes ;; esac

if [ "$mode" = format ]; then
    py_files=$py_folders
    if [ -z "$defining" ]; then
        echo "Only changed files are formatted, since $formatters define the format."
        changed=$(git diff --name-only --diff-filter=d HEAD && git ls-files -o --exclude-standard)
        c_files=$(echo "$changed" | grep -Fx "$c_files")
        py_files=$(echo "$changed" | grep '[.]py$')
    fi
    echo "$c_files" | xargs -r clang-format -i || status=1
    echo "$py_files" | xargs -r black -q -l 88 || status=1
    exit $status
fi
if [ -n "$defining" ]; then
    # shellcheck disable=SC2086
    clang-format --dry-run --Werror $c_files || status=1
    # shellcheck disable=SC2086
    black -q -l 88 --check --diff $py_folders || status=1
else
    echo "The format is not checked: that needs $formatters, as in Debian 12."
fi
# shellcheck disable=SC2086
flake8 $py_folders || status=1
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
    xargs -P "$(sh labs/framework/scripts/default-jobs.sh)" -n 4 sh -c 'clang-tidy --quiet "$@" -- -std=c2x -D_GNU_SOURCE \
        -Ilabs/include -Ilabs/framework/host -Ilabs/framework -Ilabs -Isolution/provided '"$shallow"' 2>/dev/null' tidy || status=1
exit $status
