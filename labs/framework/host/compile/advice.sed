# advice.sed: prints "FILE:LINE: FIX" for each gcc error that is caused by a pre-C23 idiom,
# or whose message does not suggest a fix. Run it with sed -nE.

/^[^ ]+:[0-9]+:[0-9]+: error: /!d
s,^([^ ]*/)?([^ /]+:[0-9]+):[0-9]+: error: ,\2 ,

/keyword '(bool|true|false)'|'bool' cannot be defined|before 'bool'/ {
    s/ .*/: bool, true and false are built into C23; delete your own definitions/p; d
}
s/ keyword ('\w+') .* macro.*/: \1 is a keyword in C23; delete this line/p
s/ expected .* before ('(alignas|alignof|constexpr|false|nullptr|static_assert|true|typeof|typeof_unqual)').*/: \1 is a keyword in C23; rename any identifier with that name/p
s/ macro 'unreachable' .*/: unreachable() is a macro in C23; rename your function/p
s/ too many arguments to function ('\w+'); expected 0,.*/: () means no parameters in C23; list the parameters wherever \1 is declared/p
s/ too many arguments to function '__assert_one_condition'.*/: assert takes one condition; write assert(condition \&\& "message")/p
s/ .*('(free_sized|free_aligned_sized|memset_explicit|f(max|min)imum\w*)')(;| is unavailable| \[).*/: \1 is missing on some machines; use free, memset, fmax or fmin instead/p
s/ implicit declaration of function ('\w+').*/: \1 is not declared; check its spelling, include its header, or add a prototype above/p
s/ .*\[-Wimplicit-int\]$/: the type is missing; write it out, even if it is int/p
s/ passing argument (4 of 'qsort|5 of 'bsearch)' from incompatible .*/: declare the comparator's two parameters as const void *, and convert them in its body/p
s/ .*\[-Werror=return-type\]$/: add the missing return, or call abort() if this line cannot be reached/p
s/ .*(C2Y|'_M(ax|in)of').*/: this syntax is newer than C23; rewrite it in C23/p
