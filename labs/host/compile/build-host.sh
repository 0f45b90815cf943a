#!/bin/sh
# build-host.sh: compiles a student's files and links them into a host.
#
#     sh build-host.sh KIT OUT LAB FILE...
#
# KIT   include/, obj/FOLDER/*.o, allowed-symbols.txt, heap.syms, *.awk, same-view.h
# OUT   gets the objects and the program OUT/host; is made if missing. OUT/sources and
#       OUT/objects name the files that the host was built from, and what was linked
# LAB   lab1, lab2 ...: which calls the host answers
# FILE  a student's file.c, or a file.o of ours that is only linked
#
# Students may split their files. For ring.c, files beside it that are called ring_*.c are
# linked if they define something that the other files lack, as members of a library are.
# So a forgotten ring_old.c harms nobody. All files may include headers called ring_*.h.
#
# BESIDE  in the environment: a folder of several OUTs. What another one has compiled of the
#         same files serves here too.
#
# With the address and undefined-behaviour sanitizers, and unoptimised: quick to
# build, and good to debug. A file is compiled again when it, or what it includes,
# is not what it was.
#
# Exit status: 0 built; 1 the compiler or linker refused; 2 a rule of the kit
# refused, with a sentence on standard error; 3 used wrongly.
set -u
export LC_ALL=C

if [ $# -lt 4 ]; then
    echo "usage: build-host.sh KIT OUT LAB FILE..." >&2
    exit 3
fi
kit=$1 out=$2 lab=$3
shift 3

sanitize='-fsanitize=address,undefined -fno-sanitize-recover=all'
# DWARF 4: in 5, addr2line 2.40 takes a header's function to be the .c file's.
# A plain char is signed where submissions are graded, and would not be on Arm.
flags="-std=c11 -fsigned-char -D_DEFAULT_SOURCE= -gdwarf-4 -O0 -Wall -Wextra -Wpedantic -fno-omit-frame-pointer -fno-common $sanitize"
link="$sanitize -Wl,--build-id=none" # a checksum that nobody reads
own=$(echo "$kit/obj/$lab"-*)
if [ ! -d "$own" ]; then
    echo "build-host.sh: the kit has no lab '$lab'; run make kit" >&2
    exit 3
fi

# What objects were made from, a line each, "OBJECT SUM FILE SUM FILE ...": all that
# their compiler read but the system's headers, this script, and the rules. Contents, not
# times: a file that is copied back may be older. Few processes for all of them, for
# every save waits for this.
made_from() {
    lists=''
    for source in "$@"; do
        list=${source##*/}
        list=$out/compiled/${list%.c}.o.d
        [ ! -f "$list" ] || lists="$lists $list"
    done
    [ -n "$lists" ] || return 0
    # A list is "name.o: \", then one file or two a line, with "\" at the end.
    # shellcheck disable=SC2086
    files=$(awk '{ sub(/^[^ ]*: */, ""); sub(/\\$/, ""); for (i = 1; i <= NF; i++) if ($i !~ /^\/usr\// && !seen[$i]++) print $i }' $lists)
    # shellcheck disable=SC2086
    cksum "$0" "$kit/source-rules.awk" $files 2>/dev/null | awk '
        FNR == NR { sum[$3] = $1 "." $2; if (NR <= 2) script = script sum[$3]; next }
        FNR == 1 { line = substr(FILENAME, 1, length(FILENAME) - 2) " " script }
        { sub(/^[^ ]*: */, "")
          last = !sub(/\\$/, "")
          for (i = 1; i <= NF; i++) if ($i in sum) line = line " " sum[$i] " " $i
          if (last) print line }' - $lists
}

# The last line of what the rules say: by its beginning the grader knows them.
say_where_rules_are() {
    echo "${1##*/}: it is not built; the handout's rules of the house say more" >&2
}

# Whether a file is graded too if $file includes it. `stems` are the names of the lab's files.
is_graded() {
    case " $given " in *" $1 "*) return 0 ;; esac
    place=${1%"${1##*/}"}
    # The newest POSIX has -ef, as dash does.
    # shellcheck disable=SC3013
    [ "${place:-.}" -ef "${folder:-.}" ] || return 1
    for stem in $stems; do
        case ${1##*/} in "$stem"_*.[ch]) return 0 ;; esac
    done
    return 1
}

# Refuses a header that would be missing in grading, and names the way out.
refuse_header() {
    line=$(grep -nF -- "$1" "$file" | head -n 1 | cut -d : -f 1)
    for stem in $stems; do
        case ${file##*/} in "$stem".c | "$stem"_*) break ;; esac
    done
    better=${1##*/}
    better=${stem}_${better#"${stem}_"}
    echo "${file##*/}:${line:+$line:} it includes $1, but of your own headers only ${stem}_*.h next to $stem.c are graded; copy it to $better, and include that" >&2
    say_where_rules_are "$file"
}

# Takes the object that another lab's host has of the same contents. Its list of them is
# written last, so it is looked at before and after.
take_from_beside() {
    for list in "$BESIDE"/*/compiled/"${object##*/}.from"; do
        read -r from 2>/dev/null <"$list" || continue
        # Its ring.o may be the reference's, from a time when the student had no ring.c.
        case "$from " in *" $file "*) ;; *) continue ;; esac
        theirs=${list%.from}
        for end in '' .d .said .broken; do
            cp "$theirs$end" "$object$end" 2>/dev/null || continue 2
        done
        read -r mine <<END
$(made_from "$file")
END
        read -r after 2>/dev/null <"$list" || continue
        if [ "$after" = "$from" ] && [ "${mine#* }" = "${from#* }" ]; then
            printf '%s\n' "$mine" >"$object.from"
            return 0
        fi
    done
    return 1
}

# Compiles $1 to $object, unless that was made from the same. Ends with 1 if the compiler
# refuses, and with 2 if a rule does. Warnings wait in $object.said.
compile() {
    file=$1
    folder=${file%"${file##*/}"}
    object=${file##*/}
    object=$out/compiled/${object%.c}.o
    from=
    [ ! -f "$object.from" ] || read -r from <"$object.from"
    case $from in "$object "*" $file"*) ;; *) from= ;; esac
    case $made in *"$newline$from$newline"*) ;; *) from= ;; esac
    if [ -z "$from" ]; then
        rm -f "$object.from"
        [ -z "${BESIDE-}" ] || ! take_from_beside || return 0
        # At the same time the rules look for what an object no longer shows.
        # shellcheck disable=SC2086
        { gcc $flags -imacros "$kit/same-view.h" -I"$kit/include" -w -E "$file" 2>/dev/null && echo '# end'; } |
            awk -f "$kit/source-rules.awk" >"$object.broken" &
        rules=$!
        # shellcheck disable=SC2086
        if ! gcc $flags -imacros "$kit/same-view.h" -I"$kit/include" -MD -MF "$object.d" -c "$file" -o "$object" 2>"$object.said"; then
            kill "$rules" 2>/dev/null
            # In grading a header that lay beside the file is gone.
            absent=$(sed -n 's/^.* fatal error: \(.*\): No such file or directory$/\1/p' "$object.said")
            case $absent in '' | dynamo/*) ;; *)
                if grep -q "include[ \t]*\"$absent\"" "$file" && ! is_graded "$folder$absent"; then
                    refuse_header "$absent"
                    return 2
                fi
                ;;
            esac
            cat "$object.said" >&2
            return 1
        fi
        wait "$rules" || { echo "build-host.sh: ${file##*/} was compiled, but the rules could not read it" >&2; exit 3; }
        while read -r names; do
            blank=
            for name in $names; do
                # "a\ b.h" is one name, and "\" alone the end of a line.
                after_blank=$blank blank=
                case $name in \\) continue ;; *\\) blank=1; continue ;; esac
                [ -z "$after_blank" ] || continue
                case $name in "$file" | *:) continue ;; */../*) name=$(readlink -f "$name") ;; esac
                # Compilers keep their headers in many places, none of which changes.
                case $name in "$kit"/* | /usr/* | /opt/* | /nix/*) continue ;; esac
                is_graded "$name" && continue
                refuse_header "${name#"$folder"}"
                return 2
            done
        done <"$object.d"
        made_from "$file" >"$object.from"
    fi
}

newline='
'
mkdir -p "$out/compiled" || exit 3
rm -f "$out/host" "$out/unbuilt"

given="$*" stems='' ours='' split=''
beside=${1%"${1##*/}"}
for file in "$@"; do
    stem=${file##*/}
    stem=${stem%.?}
    stems="$stems $stem"
    # Of a file that is ours, too: others may need what the student's has beside it.
    case $file in
    *.o) ours="$ours $file" folder=$beside ;;
    *) folder=${file%"${file##*/}"} ;;
    esac
    for part in "$folder$stem"_*.c; do
        # No match is "ring_*.c" itself, and "ring_old (2).c" is a copy.
        case ${part##*/} in *[!A-Za-z0-9_.-]*) continue ;; esac
        case " $given$split " in *" $part "* | *"/${part##*/} "*) continue ;; esac
        [ ! -f "$part" ] || split="$split $part"
    done
done

# shellcheck disable=SC2086
made=$newline$(made_from "$@" $split)$newline
objects='' used=''
for file in "$@"; do
    case $file in *.o) continue ;; esac
    compile "$file" || exit
    objects="$objects $object"
    [ ! -s "$object.said" ] || cat "$object.said" >&2
done

# Writes to OUT/needed which of the objects $* the others need, and to OUT/lacking which
# names stay undefined.
choose_from() {
    : >"$out/lacking"
    # shellcheck disable=SC2086
    readelf -sW $objects $ours "$own"/*.o "$@" | awk -v objects="$objects" -v further="$*" -v lacking="$out/lacking" \
        -f "$kit/split-files.awk" "$kit/allowed-symbols.txt" "$kit"/include/dynamo/*.h - >"$out/needed" || exit 3
}

if [ -n "$split" ]; then
    choose_from
    if [ -s "$out/lacking" ]; then
        compiled=''
        for part in $split; do
            if compile "$part" 2>"$out/refused"; then
                compiled="$compiled $object"
            else
                [ $? = 1 ] && refusal=1
                cat "$out/refused" >>"$out/unbuilt"
            fi
        done
        # shellcheck disable=SC2086
        choose_from $compiled
        for part in $split; do
            object=${part##*/}
            object=$out/compiled/${object%.c}.o
            grep -qxF "$object" "$out/needed" || continue
            objects="$objects $object" used="$used $part"
            [ ! -s "$object.said" ] || cat "$object.said" >&2
        done
        # What is wrong with a file matters only if it may have what the others lack.
        if [ -s "$out/unbuilt" ] && grep -v '^-' "$out/lacking" >"$out/refused"; then
            sed "s/\(.*\) \(.*\)/\1: it uses '\2', which is in no file that compiles/" "$out/refused" >&2
            cat "$out/unbuilt" >&2
            exit "${refusal:-2}"
        fi
    fi
fi

# All broken rules are shown at once, each in a sentence.
for object in $objects; do
    [ ! -s "$object.broken" ] || cat "$object.broken"
done >"$out/refused"
others=
for file in "$beside"*.c; do
    [ ! -f "$file" ] || others=$others$file$newline
done
: >"$out/names" # it stays empty if all files are precompiled
# shellcheck disable=SC2086
readelf -SsW $objects $ours | BESIDE_C=$others awk -v objects="${objects# }" -v names="$out/names" \
    -f "$kit/object-rules.awk" "$kit/allowed-symbols.txt" "$kit/heap.syms" "$kit"/include/dynamo/*.h - >>"$out/refused" || exit 3
if [ -s "$out/refused" ]; then
    cat "$out/refused" >&2
    for object in $objects; do
        name=${object##*/}
        name=${name%.o}.c
        if [ -s "$object.broken" ] || grep -q "^$name:" "$out/refused"; then
            say_where_rules_are "$name"
        fi
    done
    exit 2
fi
# Other names: those of the heap that the host counts, and what object-rules.awk says.
linked=
while read -r object options; do
    place=$out/${object##*/}
    linked="$linked $place"
    before=
    [ ! -f "$object.names" ] || read -r before <"$object.names"
    # The newest POSIX has -nt, as dash does.
    # shellcheck disable=SC3013
    if [ "$before" != "$options" ] || [ ! "$place" -nt "$object" ] || [ ! "$place" -nt "$kit/heap.syms" ]; then
        # shellcheck disable=SC2086
        objcopy $options --redefine-syms="$kit/heap.syms" "$object" "$place" || exit 1
        printf '%s\n' "$options" >"$object.names"
    fi
done <"$out/names"

# gold, where it is there, links four times as fast: every save waits for this.
# Unlike ld it would let constants be executed.
command -v ld.gold >/dev/null && link="$link -fuse-ld=gold -Wl,--rosegment"
# Hosts begin and die by the hundred: a quarter of their time to begin would be spent
# on loading shared libraries.
# A host lies at a fixed place: at random ones, of which Ubuntu has more than Debian, it
# may lie where gcc 12's address sanitizer keeps its memory, and does not begin.
link="$link -static-libasan -static-libubsan -no-pie"
# shellcheck disable=SC2086
gcc $link -o "$out/host.part" "$kit"/obj/[!l]*/*.o "$own"/*.o $linked $ours \
    -l:libcrypto.a -l:libseccomp.a -lmsgpuck -lm || { cat "$out/unbuilt" 2>/dev/null; exit 1; } >&2
# shellcheck disable=SC2086
printf '%s\n' "$@" $used >"$out/sources"
# shellcheck disable=SC2086
printf '%s\n' $linked $ours >"$out/objects"
mv "$out/host.part" "$out/host"
