#!/bin/sh
# first-example.sh: runs the first example of the instructor's manual, as it is printed.
#
#     sh tests/kit/first-example.sh      (fresh.sh runs it in a disposable Debian system)
#
# Between `handout` and `grade`, a student completes the lab and submits it on Canvas.
set -eu
kit=$PWD
example=$(sed -n '/^```sh$/,/^```$/ { /^```$/q; /^```/!p; }' grader/README.md)

eval "$(echo "$example" | sed '/^dynamo-labs grade/,$d')"
# Only some releases of Debian have a file for this legacy name.
sed -i 's|^timezone = ""|timezone = "US/Pacific"|' course.toml
mkdir ~/Downloads
tar -xf handout/dynamo-lab2.tar.gz -C ~
(
    cd ~/dynamo-lab2
    ls labs/judges/x86_64/lab2-public labs/judges/aarch64/lab2-public
    make help >/dev/null
    cp "$kit/solution/quorum.c" "$kit/solution/register.c" starter
    make test-lab2
    make handin
    cp build/handin-lab2.tar.gz ardenmia_11_500_handin-lab2.tar.gz
    python3 -m zipfile -c ~/Downloads/submissions.zip ardenmia_*
)
cat >export.csv <<END
Student,ID,SIS User ID,SIS Login ID,Section,Lab 2 (72)
    Points Possible,,,,,20.00
"Arden, Mia",11,S11,marden,A,
END
eval "$(echo "$example" | sed -n '/^dynamo-labs grade/,$p')"
tr -d '\r' <grades/import.csv | grep ',marden,A,20$'
