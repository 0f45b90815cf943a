# slices.gdb: makes gdb print the contents of a struct slice. Clocks, contexts and sets
# of versions use the notation of the failure reports. `print/r` shows the raw fields.
python
import io

import gdb

MAX_READ, MAX_SHOWN = 1 << 20, 100  # in bytes


class Reader(io.BytesIO):
    """Reads the labs' encodings. Raises ValueError if the input is too short."""

    def take(self, size):
        data = self.read(size)
        if len(data) < size:
            raise ValueError
        return data

    def number(self, size):
        return int.from_bytes(self.take(size), "big")

    def sized(self):
        return self.take(self.number(4))

    def items(self, read_item):
        return [read_item(self) for _ in range(self.number(4))]


def decode(read, data):
    reader = Reader(data)
    text = read(reader)
    if reader.read(1):
        raise ValueError
    return text


def quoted(data):
    text = "".join(chr(b) if 32 <= b < 127 else "\\x%02x" % b for b in data[:MAX_SHOWN])
    return '"%s"%s' % (text, "..." if len(data) > MAX_SHOWN else "")


def read_actor(reader):
    actor = reader.number(4)
    if actor < 1 << 10 or gdb.lookup_global_symbol("handoff_name") is None:
        return str(actor)
    return "%d/disk%d/gen%d" % (actor & 0x3FF, (actor >> 24) + 1, actor >> 10 & 0x3FFF)


def read_clock(reader):
    entries = reader.items(lambda r: (read_actor(r), r.number(8), r.number(8)))
    return "<%s>" % " ".join("%s:%d" % entry[:2] for entry in entries)


def read_context(reader):
    clock = read_clock(reader)
    reader.take(16)
    return clock + " and a checksum"


def read_siblings(reader):
    versions = reader.items(lambda r: (decode(read_clock, r.sized()), quoted(r.sized())))
    return " | ".join("%s %s" % version for version in versions) or "no entries"


def read_dotted(reader):
    clock = decode(read_clock, reader.sized())
    versions = reader.items(lambda r: (read_actor(r), r.number(8), quoted(r.sized())))
    text = " | ".join("(%s, %d) %s" % version for version in versions)
    return "%s of %s" % (text or "nothing", clock)


class SlicePrinter:
    def __init__(self, value):
        self.value = value

    def to_string(self):
        address, size = int(self.value["data"]), int(self.value["size"])
        if size == 0:
            return "0 bytes"
        try:
            data = bytes(gdb.selected_inferior().read_memory(address, min(size, MAX_READ)))
        except gdb.error:
            return "%d bytes at the invalid address %#x" % (size, address)
        prefix = "1 byte: " if size == 1 else "%d bytes: " % size
        for read in (read_siblings, read_dotted, read_clock, read_context):
            try:
                return prefix + decode(read, data)
            except ValueError:
                continue
        return prefix + quoted(data)


def find_printer(value):
    if value.type.strip_typedefs().tag == "slice" and not value.is_optimized_out:
        return SlicePrinter(value)
    return None


gdb.pretty_printers.append(find_printer)
end
