#!/bin/sh
# lint.sh: format and style of everything. `check` reports, `format` corrects the format.
set -u
mode=${1:-check}
c_files=$(git ls-files -co --exclude-standard '*.c' '*.h' '*.cc' | grep -v '^tests/solutions/attacks/')
py_folders='grader handouts labs tests'
status=0

if [ "$mode" = format ]; then
    # shellcheck disable=SC2086
    clang-format -i $c_files
    # shellcheck disable=SC2086
    black -q -l 88 $py_folders
    exit 0
fi
# shellcheck disable=SC2086
clang-format --dry-run --Werror $c_files || status=1
# shellcheck disable=SC2086
black -q -l 88 --check --diff $py_folders || status=1
# shellcheck disable=SC2086
flake8 $py_folders || status=1
mypy || status=1
/usr/bin/python3 -B tests/kit/project/tidy.py || status=1
/usr/bin/python3 -B tests/kit/project/wording.py || status=1
for file in $(git ls-files -co --exclude-standard '*.sh' .ci/run); do
    sh -n "$file" || status=1
done
# The C of students' side, by clang's analyzer and checks. The analyzer gets 10,000 steps
# for each function, which reach 94 % of all blocks. `make test-more` gives it 225,000.
shallow='-Xclang -analyzer-config -Xclang mode=shallow,max-inlinable-size=100,max-nodes=10000'
[ "${THOROUGH:-}" = 1 ] && shallow=
git ls-files -co --exclude-standard 'labs/*.c' 'solution/*.c' 'grader/confine/*.c' |
    xargs -P "$(nproc)" -n 4 sh -c 'clang-tidy --quiet "$@" -- -std=c11 -D_GNU_SOURCE \
        -Ilabs/include -Ilabs/host -Ilabs '"$shallow"' 2>/dev/null' tidy || status=1
for file in solution/*.c; do
    name=$(basename "$file")
    case $name in *_*) continue ;; esac # a part of another
    /usr/bin/python3 -m labs.starter "$file" | cmp -s - "starter/$name" || {
        echo "starter/$name is not what solution/$name makes; run: make starter" >&2
        status=1
    }
done
exit $status
