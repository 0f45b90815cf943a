# package-versions.sh: functions that compare and describe the packages in a student's folder.
# They need those of student-files.sh.
# shellcheck shell=sh

# Prints the path of the manifest of the package that was added last. A manifest has the
# checksum of the framework, followed by those of the other shared sources. They ignore
# comments.
latest_manifest() {
    grep '/framework-version$' labs/packed
}

# Succeeds unless the manifest $2 changes code that the manifest $1 lists as used.
# handouts/tools/compatibility.py calls this function too.
is_compatible() {
    [ -f "$1" ] && [ "$(head -n 1 "$1")" = "$(head -n 1 "$2")" ] || return
    changed=$(grep -v ' unused$' "$1" | cat - "$2" | cut -d ' ' -f 1,3 | sort -u | cut -d ' ' -f 2 | sort | uniq -d)
    [ -z "$changed" ]
}

# A disabled lab keeps its manifest, but has no lab.toml.
disabled_labs() {
    for manifest in labs/*/framework-version; do
        [ ! -f "$manifest" ] || [ -f "${manifest%/*}/lab.toml" ] || lab_in "$manifest"
    done
}

# Says how to restore any disabled labs. The folder cannot tell which of two packages is
# out of date, so the advice covers both.
print_advice() {
    disabled=$(disabled_labs | xargs)
    [ -n "$disabled" ] || return 0
    enabled=$(for toml in labs/*/lab.toml; do lab_in "$toml"; done | xargs)
    echo "These labs are disabled, because their packages are from another version of the course: $disabled."
    echo "Your files in starter/ are safe. Download those packages again from the course's website,"
    echo "and add each one with: make add-lab PACKAGE=file"
    echo "Do the same for these labs, unless you have just downloaded them: $enabled."
}

# Prints the advice and fails if the words in $1, such as test-lab1, name a disabled lab.
check_enabled() {
    for lab in $(disabled_labs); do
        case " $1 " in *[-\ ]"$lab "*) print_advice && return 1 ;; esac
    done
    return 0
}

print_versions() {
    for sums in labs/*/checksums; do
        echo "$(lab_in "$sums"): package $(sha256sum <"$sums" | cut -c 1-8)"
    done
    print_advice
}
