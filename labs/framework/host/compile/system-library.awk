# system-library.awk: looks up symbols for object-rules.awk and split-candidates.awk.

# Returns whether a system library defines `name`. The libraries are read on first use.
function is_in_library(name,    command, text) {
    if (!libraries_read++) {
        command = "for name in libc.so.6 libm.so.6 libpthread.so.0 librt.so.1 libdl.so.2 " \
            "libcrypto.so; do nm -DP --defined-only \"$(gcc -print-file-name=$name)\"; done " \
            "2>/dev/null; nm -gP --defined-only \"$(gcc -print-file-name=libc_nonshared.a)\" " \
            "2>/dev/null"
        while ((command | getline text) > 0) {
            sub(/[@ ].*/, "", text)
            in_library[text] = 1
        }
        close(command)
        if (!("malloc" in in_library)) {
            print "build-host.sh: nm failed to list the C library" >"/dev/stderr"
            exit 3
        }
    }
    return name in in_library
}
