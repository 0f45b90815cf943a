#!/bin/sh
# build-host.sh: compiles a student's files and links them into a host.
#
#     sh build-host.sh KIT OUT LAB FILE...
#
#   KIT   The kit's build folder, with include/, obj/FOLDER/*.o, allowed-symbols.txt,
#         heap.syms, *.awk and same-view.h.
#   OUT   The folder for the objects and the executable OUT/host, created if necessary.
#         OUT/sources and OUT/objects list the files that were compiled and linked.
#   LAB   The lab whose calls the host supports: lab1, lab2, and so on.
#   FILE  A student's .c file, or a precompiled reference .o file, which is only linked.
#
# Students may split their code across files. A file named ring_*.c next to ring.c is
# linked only if it defines a symbol that the other files need, like a member of a
# static library. A leftover ring_old.c is therefore harmless. Any file may include
# headers named ring_*.h.
#
# The code is built with AddressSanitizer and UndefinedBehaviorSanitizer. It is not
# optimised, so that it builds quickly and is easy to debug. A file is recompiled when
# its contents or the contents of its headers change.
#
# Exit status: 0 on success, 1 for a compiler or linker error, 2 for a violation of the
# coding rules (explained on stderr), and 3 for a usage or internal error.
set -u
export LC_ALL=C

if [ $# -lt 4 ]; then
    echo "usage: build-host.sh KIT OUT LAB FILE..." >&2
    exit 3
fi
kit=$1 out=$2 lab=$3
shift 3

sanitize='-fsanitize=address,undefined -fno-sanitize-recover=all'
# Use DWARF 4, because with DWARF 5, addr2line 2.40 attributes a function in a header to
# the .c file. Use -fsigned-char so that Arm machines match the grading machines.
flags="-std=c11 -fsigned-char -D_DEFAULT_SOURCE= -gdwarf-4 -O0 -Wall -Wextra -Wpedantic -fno-omit-frame-pointer -fno-common -fdata-sections $sanitize"
link="$sanitize -Wl,--build-id=none" # the build ID is never used
own=$(echo "$kit/obj/$lab"-*)
if [ ! -d "$own" ]; then
    echo "build-host.sh: the kit has no lab '$lab'; run make kit" >&2
    exit 3
fi

# Prints one line per object, "OBJECT SUM FILE SUM FILE ...", with the checksums of its
# inputs. The inputs are this script, source-rules.awk, and every file that the compiler
# read except for system headers. Checksums are used instead of timestamps because a
# restored file can be older than its object. This runs on every save, so it handles all
# the objects with only a few processes.
input_checksums() {
    lists=''
    for source in "$@"; do
        list=${source##*/}
        list=$out/compiled/${list%.c}.o.d
        [ ! -f "$list" ] || lists="$lists $list"
    done
    [ -n "$lists" ] || return 0
    # A dependency file starts with "name.o:", followed by one or two files per line.
    # Continued lines end with a backslash.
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

# Prints the closing line of a rejection. The grader recognises rule violations by the
# "FILE: " or "FILE:LINE: " prefix.
print_rules_hint() {
    echo "${1##*/}: not built; see \"Coding rules\" in the handout" >&2
}

# Succeeds if the file $1, which $file includes, will also be present in grading.
# `stems` holds the names of the lab's files without their extensions.
is_graded() {
    case " $given " in *" $1 "*) return 0 ;; esac
    place=${1%"${1##*/}"}
    # -ef is in POSIX.1-2024, and dash supports it.
    # shellcheck disable=SC3013
    [ "${place:-.}" -ef "${folder:-.}" ] || return 1
    for stem in $stems; do
        case ${1##*/} in "$stem"_*.[ch]) return 0 ;; esac
    done
    return 1
}

# Rejects a header that would be missing in grading, and suggests a valid name.
reject_header() {
    line=$(grep -nF -- "$1" "$file" | head -n 1 | cut -d : -f 1)
    for stem in $stems; do
        case ${file##*/} in "$stem".c | "$stem"_*) break ;; esac
    done
    better=${1##*/}
    better=${stem}_${better#"${stem}_"}
    echo "${file##*/}:${line:+$line:} $1 would be missing in grading, where your headers must" \
        "be named ${stem}_*.h and be in the same folder as $stem.c; copy it to $better and" \
        "include that file" >&2
    print_rules_hint "$file"
}

# Compiles $1 to $object, unless the object is up to date. Returns 1 for a compiler
# error and 2 for a rule violation. Warnings are saved in $object.said.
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
        # Check the source rules in parallel with the compilation.
        # shellcheck disable=SC2086
        { gcc $flags -imacros "$kit/same-view.h" -I"$kit/include" -w -E "$file" 2>/dev/null && echo '# end'; } |
            awk -f "$kit/source-rules.awk" >"$object.broken" &
        rules=$!
        # shellcheck disable=SC2086
        if ! gcc $flags -imacros "$kit/same-view.h" -I"$kit/include" -MD -MF "$object.d" -c "$file" -o "$object" 2>"$object.said"; then
            kill "$rules" 2>/dev/null
            # In grading, a header with an invalid name has been removed, so explain the
            # rule instead of showing the compiler's error.
            absent=$(sed -n 's/^.* fatal error: \(.*\): No such file or directory$/\1/p' "$object.said")
            case $absent in '' | dynamo/*) ;; *)
                if grep -q "include[ \t]*\"$absent\"" "$file" && ! is_graded "$folder$absent"; then
                    reject_header "$absent"
                    return 2
                fi
                ;;
            esac
            cat "$object.said" >&2
            return 1
        fi
        wait "$rules" || { echo "build-host.sh: cannot check ${file##*/} against the coding rules" >&2; exit 3; }
        while read -r names; do
            blank=
            for name in $names; do
                # "a\ b.h" is a single name, and a lone "\" continues the line.
                after_blank=$blank blank=
                case $name in \\) continue ;; *\\) blank=1; continue ;; esac
                [ -z "$after_blank" ] || continue
                case $name in "$file" | *:) continue ;; */../*) name=$(readlink -f "$name") ;; esac
                # Allow the kit's headers and the usual locations of system headers.
                case $name in "$kit"/* | /usr/* | /opt/* | /nix/*) continue ;; esac
                is_graded "$name" && continue
                reject_header "${name#"$folder"}"
                return 2
            done
        done <"$object.d"
        input_checksums "$file" >"$object.from"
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
    # Look for split files of precompiled objects too, because the student's other files
    # may depend on them.
    case $file in
    *.o) ours="$ours $file" folder=$beside ;;
    *) folder=${file%"${file##*/}"} ;;
    esac
    for part in "$folder$stem"_*.c; do
        # Skip the unexpanded pattern "ring_*.c", and copies such as "ring_old (2).c".
        case ${part##*/} in *[!A-Za-z0-9_.-]*) continue ;; esac
        case " $given$split " in *" $part "* | *"/${part##*/} "*) continue ;; esac
        [ ! -f "$part" ] || split="$split $part"
    done
done

# shellcheck disable=SC2086
made=$newline$(input_checksums "$@" $split)$newline
objects='' used=''
for file in "$@"; do
    case $file in *.o) continue ;; esac
    compile "$file" || exit
    objects="$objects $object"
    [ ! -s "$object.said" ] || cat "$object.said" >&2
done

# Writes the objects in $* that the other files need to OUT/needed, and the symbols that
# remain undefined to OUT/lacking.
select_split_files() {
    : >"$out/lacking"
    # shellcheck disable=SC2086
    readelf -sW $objects $ours "$own"/*.o "$@" | awk -v objects="$objects" -v further="$*" -v lacking="$out/lacking" \
        -f "$kit/split-files.awk" "$kit/allowed-symbols.txt" "$kit"/include/dynamo/*.h - >"$out/needed" || exit 3
}

if [ -n "$split" ]; then
    select_split_files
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
        select_split_files $compiled
        for part in $split; do
            object=${part##*/}
            object=$out/compiled/${object%.c}.o
            grep -qxF "$object" "$out/needed" || continue
            objects="$objects $object" used="$used $part"
            [ ! -s "$object.said" ] || cat "$object.said" >&2
        done
        # Report errors in a split file only if it might define a missing symbol.
        if [ -s "$out/unbuilt" ] && grep -v '^-' "$out/lacking" >"$out/refused"; then
            sed "s/\(.*\) \(.*\)/\1: '\2' is not defined in any file that compiles/" "$out/refused" >&2
            cat "$out/unbuilt" >&2
            exit "${refusal:-2}"
        fi
    fi
fi

# Collect all rule violations, one per line, so that they are reported together.
for object in $objects; do
    [ ! -s "$object.broken" ] || cat "$object.broken"
done >"$out/refused"
others=
for file in "$beside"*.c; do
    [ ! -f "$file" ] || others=$others$file$newline
done
: >"$out/names" # remains empty if all files are precompiled
# shellcheck disable=SC2086
readelf -SsW $objects $ours | BESIDE_C=$others awk -v objects="${objects# }" -v names="$out/names" \
    -f "$kit/object-rules.awk" "$kit/allowed-symbols.txt" "$kit/heap.syms" "$kit"/include/dynamo/*.h - >>"$out/refused" || exit 3
if [ -s "$out/refused" ]; then
    cat "$out/refused" >&2
    for object in $objects; do
        name=${object##*/}
        name=${name%.o}.c
        if [ -s "$object.broken" ] || grep -q "^$name:" "$out/refused"; then
            print_rules_hint "$name"
        fi
    done
    exit 2
fi
# Rename symbols: the functions in heap.syms, and those that object-rules.awk chose.
linked=
while read -r object options; do
    place=$out/${object##*/}
    linked="$linked $place"
    before=
    [ ! -f "$object.names" ] || read -r before <"$object.names"
    # -nt is in POSIX.1-2024, and dash supports it.
    # shellcheck disable=SC3013
    if [ "$before" != "$options" ] || [ ! "$place" -nt "$object" ] || [ ! "$place" -nt "$kit/heap.syms" ]; then
        # shellcheck disable=SC2086
        objcopy $options --redefine-syms="$kit/heap.syms" "$object" "$place" || exit 1
        printf '%s\n' "$options" >"$object.names"
    fi
done <"$out/names"

# Use gold if it is available, because it links four times as fast and this runs on
# every save. Unlike ld, gold needs --rosegment to make constant data non-executable.
command -v ld.gold >/dev/null && link="$link -fuse-ld=gold -Wl,--rosegment"
# Link the sanitizers statically, because loading shared libraries would take a quarter
# of a host's startup time. Use a fixed load address, because a randomised one can
# collide with the memory that gcc 12's AddressSanitizer reserves, which prevents the
# host from starting. Ubuntu randomises more address bits than Debian does.
link="$link -static-libasan -static-libubsan -no-pie"
# shellcheck disable=SC2086
gcc $link -o "$out/host.part" "$kit"/obj/[!l]*/*.o "$own"/*.o $linked $ours \
    -l:libcrypto.a -l:libseccomp.a -lmsgpuck -lm || { cat "$out/unbuilt" 2>/dev/null; exit 1; } >&2
# shellcheck disable=SC2086
printf '%s\n' "$@" $used >"$out/sources"
# shellcheck disable=SC2086
printf '%s\n' $linked $ours >"$out/objects"
mv "$out/host.part" "$out/host"
