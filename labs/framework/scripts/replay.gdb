# replay.gdb: gdb settings and commands for replaying a node in a host. The scripts that
# `make debug-labN` generates load this file.
set breakpoint pending on
set confirm off
set print frame-arguments all
set print thread-events off
set substitute-path dynamo-kit labs
source labs/framework/scripts/slices.gdb

python
import os

import gdb


def is_student_code(frame):
    source = frame.find_sal().symtab
    if source is None or not os.path.exists(source.fullname()):
        return False
    kit = tuple(os.path.realpath(folder) + "/" for folder in ("labs", "build/kit", "/usr/include"))
    return not os.path.realpath(source.fullname()).startswith(kit)


def select_student_frame(event):
    """After a crash or a sanitizer error, selects the innermost frame of the student's code."""
    if not isinstance(event, gdb.SignalEvent):
        return
    frame = gdb.newest_frame()
    while frame is not None and not is_student_code(frame):
        frame = frame.older()
    if frame is not None:
        frame.select()
        gdb.execute("frame")


def program_handlers(member):
    """Returns expressions for one handler of every program in the host."""
    programs = gdb.parse_and_eval("&lab_programs[0]")
    count = 0
    while int(programs[count]) != 0:
        count += 1
    return ["lab_programs[%d]->%s" % (i, member) for i in range(count)]


def protocol_handlers(member):
    """Returns expressions for the handlers to which labs/framework/lib/ passes the event."""
    names = ["on_retry", "on_deadline"] if member == "on_timer" else [member]
    tables = map(gdb.lookup_global_symbol, ["register_protocol", "coordinator_protocol"])
    return [
        "%s.%s" % (table.name, field.name)
        for table in tables
        if table is not None and table.type.code == gdb.TYPE_CODE_STRUCT
        for field in table.type.fields()
        if field.name in names and int(table.value()[field.name]) != 0
    ]


def break_in(expression):
    """Sets a breakpoint in a function, which may be static or have no debug information."""
    address = int(gdb.parse_and_eval("(unsigned long)(%s)" % expression))
    block = gdb.block_for_pc(address)
    while block is not None and block.superblock is not None and block.superblock.function:
        block = block.superblock
    if block is None or block.function is None:
        return gdb.Breakpoint("*%d" % address, internal=True)
    function = block.function
    return gdb.Breakpoint("%s:%s" % (function.symtab.filename, function.name), internal=True)


def is_running():
    return gdb.selected_inferior().pid != 0


def run_to(step, functions):
    """Runs to call number `step`, then into the first of `functions` that it calls. Returns
    False if the call ends without reaching one of them."""
    before_step = gdb.Breakpoint("host_before_step", internal=True)
    before_step.silent = True
    before_step.ignore_count = step - 1
    gdb.execute("run")
    stops = []
    if before_step.hit_count == step:
        stops = [break_in(function) for function in functions]
        for stop in stops:
            stop.silent = True
        gdb.execute("continue")
    missed = not is_running() or before_step.hit_count > step
    arrived = any(stop.hit_count > 0 for stop in stops)
    for stop in [before_step] + stops:
        stop.delete()
    if arrived:
        finish_prologue()
        gdb.execute("frame")
    return not missed


def finish_prologue():
    """With AddressSanitizer, a breakpoint can trigger before the arguments are readable. In that
    case, steps to the first statement of the function."""
    frame = gdb.newest_frame()
    place = frame.find_sal()
    if is_student_code(frame):
        with open(place.symtab.fullname(), errors="replace") as source:
            line = "".join(source.readlines()[place.line - 1 : place.line])
        if line.strip() == "{" or place.line == frame.function().line:
            gdb.execute("with suppress-cli-notifications -- next" if quiet_steps else "next")


class RunToHandler(gdb.Command):
    """Replays the calls up to a handler: run-to-handler STEP MEMBER [FUNCTION...]

    STEP is the number of the call, and MEMBER is the member of struct program that it calls. If
    that handler calls one of the FUNCTIONs, the replay stops in that function instead."""

    def invoke(self, arguments, from_tty):
        step, member, *functions = arguments.split()
        functions = functions or protocol_handlers(member)
        if not (functions and run_to(int(step), functions)):
            run_to(int(step), program_handlers(member))


quiet_steps = int(gdb.VERSION.split(".")[0]) >= 12
RunToHandler("run-to-handler", gdb.COMMAND_RUNNING)
gdb.events.stop.connect(select_student_frame)
end
