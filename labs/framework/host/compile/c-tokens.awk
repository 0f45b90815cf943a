# c-tokens.awk: splits preprocessed C into tokens for source-rules.awk, and for
# list-symbols.awk and stubs.awk in labs/framework/scripts/.
#
#   token[1..count]   Words, literals and punctuation. Digraphs are replaced by the
#                     brackets that they stand for. A number may be several tokens.
#   place[i]          The location of token i, such as "ring.c:12".
#   partner[i]        For a bracket, the index of the matching bracket.
#   path              The file that the current line comes from.
#   is_system         Whether a line marker attributes that line to a system header.
#                     Student code can forge line markers, so no rule may depend on this.
#
# The main script defines two functions. directive() receives every directive other than
# a line marker. can_skip() returns whether the current line needs no tokens, which saves
# most of the running time.

function add_words(set, words,    list, i) {
    for (i = split(words, list, " "); i > 0; i--)
        set[list[i]] = 1
}

# Returns the index of the token that follows token i, skipping any brackets it opens.
function after(i) {
    return (i in partner && partner[i] > i ? partner[i] : i) + 1
}

# Appends the tokens in `text`, and returns the number of characters consumed. Stops after
# a digit separator and, unless the line ends with `text`, before any token that might continue.
function add_tokens(text, ends_line,    used, size, piece, pieces, k, continues_number) {
    used = 0
    size = length(text)
    # The preprocessor writes a letter outside ASCII as \U and eight hex digits. Do not add
    # an alternative for numbers, because Debian 12's mawk then drops tokens.
    gsub(/"([^"\\]|\\.)*"|'([^'\\]|\\.)*'|([A-Za-z0-9_$\200-\377]|\\[uU])+|<[<:%]|[:%][:>]|\/[*\/]|[^ \t\f\v]/,
        "\n&\n", text)
    pieces = split(text, piece, "\n") # alternately white space and a token
    for (k = 2; k < pieces; k += 2) {
        text = piece[k]
        continues_number = in_number && piece[k - 1] == ""
        # The pattern takes a digit separator for a quote, so the rest must be split again.
        if (continues_number && (text piece[k + 1] piece[k + 2]) ~ /^'[A-Za-z0-9_]/)
            return used + 1
        if (!ends_line && (k == pieces - 1 || text == "\"" || text == "'"))
            return used
        used += length(piece[k - 1]) + length(text)
        in_number = text ~ /^[0-9]/ || (continues_number && text ~ /^[.A-Za-z]/)
        place[++count] = here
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
    return size
}

BEGIN {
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
    next
}

{ here = file ":" (++line) }

/^[ \t\f\v]*(#|%:)/ {
    directive($0)
    next
}

NF == 0 || can_skip() { next }

# gsub takes quadratic time on long lines, so they are split in chunks.
{
    size = 1000
    in_number = 0
    for (start = 1; start <= length($0); start += used) {
        used = add_tokens(substr($0, start, size), start + size > length($0))
        size = used == 0 ? 2 * size : 1000
    }
}
