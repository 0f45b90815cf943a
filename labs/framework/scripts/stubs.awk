# stubs.awk: finds the stubs in preprocessed C for used-stubs.sh. Runs after c-tokens.awk.
#
# Prints "NAME used" if the input refers to the stub, and otherwise "NAME exported" unless
# the stub is static. The first definition of a name wins, so a backup such as ring_old.c
# has no effect.

function directive(text) {}
function can_skip() { return is_system && nesting == 0 }

function is_stub(first, last,    i, text) {
    for (i = first; i <= last; i++)
        text = text " " token[i]
    return sub(/[;{}] (return DYN_ETODO|env_reply [^;]*= DYN_ETODO [^;]*) ; [}]$/, "", text) &&
        text !~ / return /
}

END {
    for (i = 1; i <= count; i = after(i)) {
        if (token[i] == "static" || token[i] == ";")
            is_static = token[i] == "static"
        if (token[i] != "{")
            continue
        name = token[i - 1] == ")" ? token[partner[i - 1] - 1] : ""
        if (name == "" || !defined[name]++) {
            if (name != "" && is_stub(i, partner[i])) {
                stubs[++stub_count] = name
                exported[name] = !is_static
            } else
                for (j = i; j < partner[i]; j++)
                    if (token[j - 1] != "." && token[j - 2] token[j - 1] != "void)")
                        referenced[token[j]] = 1
        }
        is_static = 0
    }
    for (i = 1; i <= stub_count; i++)
        if (stubs[i] in referenced || exported[stubs[i]])
            print stubs[i], (stubs[i] in referenced ? "used" : "exported")
}
