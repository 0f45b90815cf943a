# probe-packages.sh: checks for the tools and libraries that Debian packages provide,
# however they were installed. Sourced by install-packages.sh, which sets `python`.
# shellcheck shell=sh disable=SC2154

has_header() { echo "#include <$2>" | "$1" -x "${3:-c}" -M -; }
has_module() { "$python" -c "import importlib.util as u; exit(not u.find_spec('$1'))"; }

# Some distributions package the sanitizers separately from gcc.
has_sanitizers() {
    echo 'int main(void) { return 0; }' | gcc -fsanitize=address,undefined -x c - -o /dev/null
}

# Returns 0 if this system has the equivalent of the package $1, 1 if it does not, and 2
# if there is no check for that package.
probe() {
    case $1 in
    gcc) has_sanitizers ;;
    g++ | make | gdb | pandoc | weasyprint | redis-server | ruff | shellcheck) command -v "$1" ;;
    binutils) command -v objcopy ;;
    bubblewrap) command -v bwrap ;;
    redis-tools) command -v redis-cli ;;
    python3) "$python" -c '' ;;
    python3-libarchive-c) has_module libarchive ;;
    python3-markdown-it) has_module markdown_it ;;
    python3-clang-*) return 2 ;; # every version has the same module name
    python3-*) has_module "${1##*-}" ;;
    tzdata) "$python" -c 'import zoneinfo; zoneinfo.ZoneInfo("Europe/Paris")' ;;
    libc6-dev) has_header gcc gnu/libc-version.h ;;
    libssl-dev) has_header gcc openssl/md5.h ;;
    libmsgpuck-dev) has_header gcc msgpuck.h ;;
    uthash-dev) has_header gcc uthash.h ;;
    libseccomp-dev) has_header gcc seccomp.h ;;
    liblmdb-dev) has_header gcc lmdb.h ;;
    libuv1-dev) has_header gcc uv.h ;;
    libhiredis-dev) has_header gcc hiredis/hiredis.h ;;
    libedit-dev) has_header gcc histedit.h ;;
    libgtest-dev) has_header g++ gtest/gtest.h c++ ;;
    libgmock-dev) has_header g++ gmock/gmock.h c++ ;;
    nlohmann-json3-dev) has_header g++ nlohmann/json_fwd.hpp c++ ;;
    libtomlplusplus-dev) has_header g++ toml++/toml.h c++ ;;
    *) return 2 ;;
    esac >/dev/null 2>&1 || return 1
}
