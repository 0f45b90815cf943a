#!/bin/sh
# linked-files.sh: prints the paths of the local files that a Markdown text links to, and
# warns about the links that lead to no file.
#
#     sh linked-files.sh TEXT ANSWERS
#
# TEXT is the file ANSWERS in UTF-8. A link is relative to ANSWERS or to the current folder.
# Students also write links that are not valid Markdown, such as [a](my plot.png), so the
# patterns are lenient, and the file system decides between the readings of a target.
set -u
export LC_ALL=C
text=$1 answers=$2

matches() { grep -azoP "$1" | tr '\n\0' ' \n'; }

# Prints the targets in the text $1, with any titles.
targets() {
    {
        # [a](b.png), [a](<b (1.png>) and [a](b(1).png "title")
        printf %s "$1" | matches '\]\(\s*\K(<[^<>\n]*>|((?:\\.|[^()\n]|\((?2)?\))++))'
        # [a]: b.png
        printf %s "$1" | matches '(?m)^[ \t>*+\d.-]*\[[^]^\n][^]\n]*\]:[ \t]*\n?[ \t]*\K(<[^<>\n]*>|\S.*)'
        # ![[b.png|300]], [[b.pdf]] and <file:///b.png>
        printf %s "$1" | matches '!\[\[\K[^]|\n]+|\[\[\K[^]|\n]+\.[A-Za-z]\w*(?=[]|#])|<file:[^<>\n]+>'
        # <img src="b.png">, and other tags and attributes
        tags=$(printf %s "$1" | matches '<[A-Za-z]+\s(?:"[^"]*"|\x27[^\x27]*\x27|[^<>])*+>')
        value='\s*=\s*(?:"\K[^"]+|\x27\K[^\x27]+|\K[^\s"\x27>]+?(?=\s|/?>))'
        printf %s "$tags" | matches "(?i)\s(?:src|href|data|poster)$value"
        printf %s "$tags" | matches "(?i)\ssrcset$value" | tr , '\n' | sed -E 's/ +[0-9.]+[wx] *$//'
    } | sed -E 's/^\s+|\s+$//g; s/^<(.*)>$/\1/; /^$/d' | sort -u
}

# Prints the text without code blocks, code spans, comments and calls such as handlers[i](op).
prose() {
    code='(?ms)^[ \t>]*(```+|~~~+)[^`\n]*$.*?^[ \t>]*\1|(`++)(?:(?!\n\s*\n).)*?\2|<!--.*?-->|\w\[[^]\s]*\](?=\()'
    grep -azoP "(?:$code)(*SKIP)(*FAIL)|(?s:.)" "$text" | tr -d '\0'
}

# Prints the paths that the target $1 can stand for, the most literal one first.
readings() {
    printf '%s\n' "$1" | sed -E "p; h; s/\\s+(\".*\"|'.*')\$//p; g; s/\\s+[\"'].*//p; g; s/\\s+(\\([^()]*\\)|=[0-9]*x[0-9]*)\$//" |
        sed -E 'p; s/&amp;/\&/g; p; s/[#?].*|:[0-9]+$//' | sed -E 'p; h; s/\\([[:punct:] ])/\1/gp; g; s,\\,/,g' |
        sed -E 's,^file:(//(localhost)?)?,,' | uniq | while IFS= read -r path; do
        printf '%s\n' "$path"
        case $path in
        *%*) env printf '%b\n' "$(printf %s "$path" | sed -E 's/\\/\\\\/g; s/%([2-9A-Fa-f][0-9A-Fa-f])/\\x\1/g')" ;;
        \~/*) printf '%s\n' "${HOME:-}/${path#*/}" ;;
        esac
    done
}

# find_target TARGET TEST prints the first reading for which a file test such as -f succeeds.
find_target() {
    readings "$1" | while IFS= read -r reading; do
        for path in "${answers%/*}/$reading" "$reading" "./$reading"; do
            [ -n "$reading" ] && test "$2" "$path" && printf '%s\n' "$path" && exit
        done
    done | grep -a .
}

# Fails for URLs, anchors, and phrases such as that in "[1]: The Dynamo paper".
names_a_file() {
    printf '%s\n' "$1" | sed -E "p; s/\\s+([\"'(].*|=[0-9]*x[0-9]*)\$//" |
        grep -aviP '^(?!file:)([a-z][a-z0-9+-]+:|//|www\.|#)' | grep -aqP '^\S+$|[/\\]|\.[A-Za-z]\w*([#?].*)?$'
}

links=$(targets "$(prose)")
targets "$(cat "$text")" | grep -aviP '^(https?|data):' | while IFS= read -r target; do
    find_target "$target" -f && continue
    printf '%s\n' "$links" | grep -aqxF -e "$target" && names_a_file "$target" || continue
    if find_target "$target" -d >/dev/null; then
        problem='is a folder. Link to each of its files instead'
    else
        problem='does not exist'
    fi
    printf 'Warning: %s links to %s, which %s.\n' "$answers" "$target" "$problem" >&2
done
exit 0
