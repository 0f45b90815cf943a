# blank-answers.awk: warns about the unanswered questions in an answers.md.
#
# The variable ANSWERS names the file in the warnings.
# labs/course/questions.py defines the format of that file.
function finish() {
    if (blank != "")
        print "Warning: " blank " has no answer in " ENVIRON["ANSWERS"] "."
    blank = ""
}
/^## Question [0-9]/ { finish(); number = $3 + 0; next }
sub(/^\*\*Hours spent[^*]*\*\*/, "") { blank = "the question about your hours" }
sub(/^\*\*Answer:\*\*/, "") { blank = "question " number }
/[^ \t\r]/ { blank = "" }
END { finish() }
