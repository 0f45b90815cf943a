# help.awk: implements `make help` by listing the makefile lines of the form `target:
# ... ## text`.
#
#     awk -v labs='lab1 lab2' -v nodes=lab2 -v hunts= -v drawn=lab1 \
#         -f labs/framework/scripts/help.awk Makefile
#
# A description may start with a group name in brackets: [course], [store], [check],
# [change] or [measure]. Targets without a group are the lab commands, which students
# also have. The last three groups are listed only with -v all=1. A per-lab target such
# as $(nodes:%=trace-%) is listed once, under the name of the first lab.
BEGIN {
    list["labs"] = labs
    list["nodes"] = nodes
    list["hunts"] = hunts
    list["drawn"] = drawn
    list["stressed"] = stressed
    of_all = split(labs, unused, " ")
    groups = split("lab course store check change measure", group, " ")
    title["lab"] = "Labs: " labs
    title["course"] = "Course"
    title["store"] = "The store"
    title["check"] = "Check the kit"
    title["change"] = "Change and install the kit"
    title["measure"] = "Measure"
    self_study = (getline unused_line <".self-study") >= 0
    if (!all)
        groups = 3
}
!/^[$a-z][^=]*:.*## / && !/^\$\([a-z]*:%=[a-z]*-%\):.*## / { next }
# The full repository defines its own `test` target, so skip the one from the student
# package.
project && FILENAME == "Makefile" && /^test:/ { next }
self_study && /^(handin|add-lab):/ { next }
{
    target = $0
    text = $0
    sub(/.*## /, "", text)
    of = "lab"
    if (text ~ /^\[[a-z]+\] /) {
        of = substr(text, 2, index(text, "]") - 2)
        sub(/^\[[a-z]+\] /, "", text)
    }
    if (target ~ /^\$\(/) {
        name = target
        sub(/^\$\([a-z]*:%=/, "", name)
        sub(/-%\).*/, "", name)
        which = substr(target, 3)
        sub(/:.*/, "", which)
        count = split(list[which], found, " ")
        if (count == 0)
            next
        target = name "-" found[1]
        if (count > 1 && count < of_all) {
            text = text " (" found[1]
            for (i = 2; i <= count; i++)
                text = text ", " found[i]
            text = text ")"
        }
    } else {
        sub(/:.*/, "", target)
    }
    lines[of] = lines[of] wrapped(sprintf("  make %-16s ", target), text)
}
END {
    for (i = 1; i <= groups; i++) {
        if (lines[group[i]] == "")
            continue
        if (project)
            print (i > 1 ? "\n" : "") title[group[i]]
        printf "%s", lines[group[i]]
        if (i == 1 && project && "SHOWN" in ENVIRON)
            options()
    }
    if (!project && "SHOWN" in ENVIRON)
        options()
    if (project && !all)
        print "\nmake help ALL=1 also lists the commands for maintaining the kit."
}
# Appends `text` to `line`, wrapping at 100 columns and indenting the continuation
# lines.
function wrapped(line, text,    count, word, i, made) {
    count = split(text, word, " ")
    line = line word[1]
    for (i = 2; i <= count; i++) {
        if (length(line " " word[i]) > 100) {
            made = made line "\n"
            line = sprintf("%23s", "")
        }
        line = line " " word[i]
    }
    return made line "\n"
}
function options() {
    print ""
    print "  T=Suite.Test SEED=0x1 CASE=7   run a single test, with the given seed and case"
    print "  CASES=1000                     run this many random cases of each test"
    print "  PART=name                      run the tests of one part"
    print "  SRC=folder                     test the files in this folder (currently " \
        ENVIRON["SHOWN"] ")"
    print "  JOBS=1                         limit the number of cores used"
    if (nodes != "")
        print "  NEMESIS=file                   apply a fault script to the cluster (tests/nemesis)"
}
