# Uses a dry run to determine what a command will build. The dry run happens at most
# once, and only if there are packages to check or C++ files to compile.

in_dry_run = $(findstring n,$(firstword -$(MAKEFLAGS)))
dry_run = $(if $(in_dry_run),,$(shell MAKEFLAGS= make -n $(command_line) 2>/dev/null | grep -oE 'deps-[a-z]+$$|c[+][+] -c'))
plan = $(eval plan := $(dry_run))$(plan)

# The sections of labs/packages.txt that the command needs.
planned_sections = $(patsubst deps-%,%,$(filter deps-%,$(plan)))
# Expands to [1/20], then to [2/20], and so on.
started :=
progress = $(eval started += 1)[$(words $(started))/$(words $(filter c++,$(plan)))]
