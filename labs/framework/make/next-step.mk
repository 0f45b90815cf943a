# Ends a command in a student's folder with a `Next:` line.

# $(call next_step,STEP,LAB) exits with the status of the command before it in the same
# shell, so it can follow a semicolon or have a recipe line of its own.
next_step = $(if $(PROJECT),(exit $$?),sh $(F)/scripts/next-step.sh $1 $2 $$? $(H) $(SRC) $(call quoted,$(shown_src)))

# For progress.sh.
.PHONY: next-step
next-step:
	@$(if $(unfinished),false;) $(call next_step,progress,$(LAB)) || :
