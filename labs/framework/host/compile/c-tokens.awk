# c-tokens.awk: splits preprocessed C into tokens for normalize.awk and
# source-rules.awk, and defines the lists that both of them use.
#
#   token[1..count]   Words, literals and punctuation. Digraphs are replaced by the
#                     brackets that they stand for.
#   before[i]         The white space and directives that precede token i.
#   place[i]          Its location, such as "ring.c:12".
#   path              The file that the current line comes from.
#   in_system[i]      Whether a line marker attributes it to a system header. Student
#                     code can forge line markers, so no rule may depend on this.
#   partner[i]        For a bracket, the index of the matching bracket.
#
# The main script defines two functions. directive() receives every directive other than
# a line marker, and returns the text to keep. can_skip() returns whether the current
# line needs no tokens, which saves most of the running time.

function add_words(set, words,    list, i) {
    for (i = split(words, list, " "); i > 0; i--)
        set[list[i]] = 1
}

# Returns the name of an attribute without its optional underscores.
function attribute_name(word) {
    gsub(/^__|__$/, "", word)
    return word
}

# Returns the index of the token that follows token i, skipping any brackets it opens.
function after(i) {
    return (i in partner && partner[i] > i ? partner[i] : i) + 1
}

# Returns the name in an assembler label such as `f(void) __asm__("" "__isoc99_f")`,
# whose keyword is token i, or "" if the keyword introduces anything else. The C library
# uses labels to rename functions. Its labels contain an underscore or end in 64, which
# distinguishes them from instructions.
function label_at(i,    j, name) {
    if (token[i + 1] != "(")
        return ""
    for (j = i + 2; token[j] ~ /^"[A-Za-z0-9_]*"$/; j++)
        name = name substr(token[j], 2, length(token[j]) - 2)
    return token[j] == ")" && name ~ /_|^[a-z][a-z][a-z][a-z]+64$/ ? name : ""
}

# Appends the tokens in `text`, and returns the number of characters consumed. Unless
# the line ends with `text`, stops before any token that might continue.
function add_tokens(text, ends_line,    used, piece, pieces, k) {
    used = length(text)
    # The preprocessor writes a letter outside ASCII as \U and eight hex digits.
    gsub(/"([^"\\]|\\.)*"|'([^'\\]|\\.)*'|([A-Za-z0-9_$\200-\377]|\\[uU])+|<[:%]|[:%]>|\/[*\/]|[^ \t\f\v]/,
        "\n&\n", text)
    pieces = split(text, piece, "\n") # alternately white space and a token
    if (!ends_line)
        used = 0
    for (k = 2; k < pieces; k += 2) {
        text = piece[k]
        if (!ends_line) {
            if (k == pieces - 1 || text == "\"" || text == "'")
                break
            used += length(piece[k - 1]) + length(text)
        }
        before[++count] = pending piece[k - 1]
        pending = ""
        place[count] = here
        in_system[count] = is_system
        if (text in bracket) {
            if (text in digraph)
                text = digraph[text]
            if (text in opening)
                unclosed[++nesting] = count
            else if (nesting > 0) {
                partner[count] = unclosed[nesting]
                partner[unclosed[nesting--]] = count
            }
        }
        token[count] = text
    }
    return used
}

BEGIN {
    ASSEMBLY = "^__asm(__)?$"
    ATTRIBUTE = "^__attribute(__)?$"
    # Builtins that perform non-local jumps, read clocks or random numbers, or access
    # memory without sanitizer checks.
    INTRINSIC = "^__seg_[fg]s$|^__builtin_(" \
        "ia32_(rd|wr|read|write|load|store|lddqu|mask|gather|scatter|fx|x|movnt|movdir|" \
        "[a-z0-9]*(compressstore|expandload|mem_mask))|(aarch64|arm)_(get|set|rnd)|" \
        "eh|unwind|dwarf|apply|return|longjmp|setjmp|frame|set_thread|init_)"
    # The attributes and pragmas that reach the compiler. Each has the same effect in
    # all supported versions of gcc.
    add_words(allowed_attributes, "aarch64_vector_pcs aligned alloc_align alloc_size " \
        "always_inline artificial assume_aligned cleanup cold const deprecated error " \
        "fallthrough format format_arg gcc_struct gnu_inline hot leaf may_alias mode " \
        "ms_struct noinline nonnull nonstring noreturn nothrow packed pure " \
        "returns_nonnull returns_twice scalar_storage_order sentinel target " \
        "transparent_union unused used vector_size visibility warn_unused_result warning")
    ALLOWED_PRAGMA = "^#pragma (pack|scalar_storage_order|GCC (aarch64|target|visibility|" \
        "(push|pop|reset)_options|diagnostic (push|pop|ignored)))" \
        "([ (][-A-Za-z0-9_ (),.\"=+]*)?$"

    digraph["<:"] = "["
    digraph[":>"] = "]"
    digraph["<%"] = "{"
    digraph["%>"] = "}"
    add_words(opening, "( [ {")
    add_words(bracket, "( [ { ) ] } <: :> <% %>")
}

/^# [0-9]+ "([^"\\]|\\.)*"( [1-4])*$/ {
    file = $0
    sub(/^# [0-9]+ "/, "", file)
    sub(/"[ 0-9]*$/, "", file)
    path = file
    sub(/^.*\//, "", file)
    line = $2 - 1
    is_system = / 3( 4)?$/
    pending = pending $0 "\n"
    next
}

{ here = file ":" (++line) }

/^[ \t\f\v]*(#|%:)/ {
    pending = pending directive($0) "\n"
    next
}

NF == 0 || can_skip() {
    pending = pending $0 "\n"
    next
}

# gsub takes quadratic time on long lines, so they are split in chunks.
{
    size = 1000
    for (start = 1; start <= length($0); start += used) {
        used = add_tokens(substr($0, start, size), start + size > length($0))
        size = used == 0 ? 2 * size : 1000
    }
    pending = pending "\n"
}
