// store.js: reconstructs a node's store at any point in the run, and decodes stored values.

const eventsOfNode = (node, last) =>
  events.filter((event) => event.index <= last && event.fields.n === node);

// Returns the store of `node` after event `index`, as a Map from each key to the fields of its put
// event. A crash event specifies how many unsynced writes to roll back.
function storeAt(node, index) {
  const store = new Map();
  let unsynced = [];
  const change = (key, value) => {
    unsynced.push([key, store.get(key)]);
    if (value === undefined) store.delete(key);
    else store.set(key, value);
  };
  for (const event of eventsOfNode(node, index)) {
    const { key, lost } = event.fields;
    if (event.kind === "put") change(key, event.fields);
    else if (event.kind === "delete") change(key, undefined);
    else if (event.kind === "sync") unsynced = [];
    else if (event.kind === "wipe") store.clear();
    else if (event.kind === "crash") {
      for (let i = 0; i < lost && unsynced.length > 0; i++) {
        const [old, before] = unsynced.pop();
        if (before === undefined) store.delete(old);
        else store.set(old, before);
      }
      unsynced = [];
    }
  }
  return store;
}

// Decodes a trace string, in which non-printable bytes are escaped as \xNN. Returns null if the
// string was truncated.
function bytesOf(text) {
  if (/\.\.\.\(\d+ bytes\)$/.test(text)) return null;
  return [...text.matchAll(/\\x([0-9a-f]{2})|([^\\]+)/g)].flatMap(([, hex, characters]) =>
    hex ? parseInt(hex, 16) : [...new TextEncoder().encode(characters)],
  );
}

// Decodes one MessagePack value to text. Throws if the value is malformed or unsupported.
function unpack(bytes, at) {
  const number = (size) => {
    let value = 0n;
    for (let i = 0; i < size; i++) value = value * 256n + BigInt(take());
    return value;
  };
  const take = () => {
    if (at.next >= bytes.length) throw new RangeError("unexpected end of input");
    return bytes[at.next++];
  };
  const text = (size) => textOf(Array.from({ length: size }, take));
  const many = (size, one) => Array.from({ length: size }, one).join(", ");
  const item = () => unpack(bytes, at);
  const pair = () => `${item()}: ${item()}`;
  const type = take();

  if (type < 0x80) return String(type);
  if (type < 0x90) return `{${many(type & 15, pair)}}`;
  if (type < 0xa0) return `[${many(type & 15, item)}]`;
  if (type < 0xc0) return text(type & 31);
  if (type === 0xc0) return "nil";
  if (type === 0xc2 || type === 0xc3) return String(type === 0xc3);
  if (type >= 0xc4 && type <= 0xc6) return text(Number(number(1 << (type - 0xc4))));
  if (type >= 0xcc && type <= 0xcf) return String(number(1 << (type - 0xcc)));
  if (type >= 0xd9 && type <= 0xdb) return text(Number(number(1 << (type - 0xd9))));
  if (type === 0xdc) return `[${many(Number(number(2)), item)}]`;
  if (type >= 0xe0) return String(type - 256);
  throw new RangeError("unsupported MessagePack type");
}

// Returns a reader for big-endian integers and length-prefixed byte strings. Its functions throw if
// the input ends early.
function reader(bytes) {
  let next = 0;
  const take = (size) => {
    if (next + size > bytes.length) throw new RangeError("unexpected end of input");
    next += size;
    return bytes.slice(next - size, next);
  };
  const number = (size) => take(size).reduce((sum, byte) => sum * 256n + BigInt(byte), 0n);
  const list = (one) => Array.from({ length: Number(number(4)) }, one);
  return {
    number,
    list,
    part: () => take(Number(number(4))),
    end: () => {
      if (next < bytes.length) throw new RangeError("trailing bytes");
    },
  };
}

function textOf(bytes) {
  const escaped = bytes.map((byte) =>
    byte >= 0x20 && byte < 0x7f && byte !== 0x5c
      ? String.fromCharCode(byte)
      : "\\x" + byte.toString(16).padStart(2, "0"),
  );
  return `"${readable(escaped.join(""))}"`;
}

// Formats a clock encoded by vclock_encode. Each entry has an actor ID, a counter and a timestamp.
function clockText(bytes) {
  const from = reader(bytes);
  const entries = from.list(() => {
    const pair = `${from.number(4)}:${from.number(8)}`;
    from.number(8);
    return pair;
  });
  from.end();
  return `<${entries.join(" ")}>`;
}

// Formats an encoded sibling set (siblings.h) or dotted version set (dvv.h). Returns null if the
// bytes are neither.
function setText(bytes) {
  const siblings = (from) => from.list(() => `${clockText(from.part())} ${textOf(from.part())}`);
  const dotted = (from) => {
    const clock = clockText(from.part());
    const versions = from.list(
      () => `(${from.number(4)}, ${from.number(8)}) ${textOf(from.part())}`,
    );
    return [`${versions.join(" | ") || "nothing"} of ${clock}`];
  };
  for (const form of [siblings, dotted])
    try {
      const from = reader(bytes);
      const versions = form(from);
      from.end();
      if (versions.length > 0) return versions.join(" | ");
    } catch {
      // Not in this format; try the next one.
    }
  return null;
}

// Formats a record of lab 2: a counter, a writer and a value. Returns null if the bytes do not start
// with a plausible version.
function recordText(bytes) {
  if (bytes.length < 12) return null;
  const from = reader(bytes);
  const [counter, writer] = [from.number(8), from.number(4)];
  if (counter >= 2 ** 32 || !nodes.includes(Number(writer))) return null;
  return `${counter}.${writer} ${textOf(bytes.slice(12))}`;
}

// Formats a stored value for display. Version sets, records and MessagePack values are decoded, and
// other values are shown as they appear in the trace.
function valueText(value) {
  const bytes = bytesOf(value);
  const set = bytes && setText(bytes);
  if (set) return set;
  const record = bytes && links.protocol === "register" && recordText(bytes);
  if (record) return record;
  if (bytes && bytes.length > 0 && bytes[0] >= 0x80) {
    try {
      const at = { next: 0 };
      const text = unpack(bytes, at);
      if (at.next === bytes.length) return text;
    } catch {
      // Not MessagePack; show the raw value.
    }
  }
  const integer = bytes && integerOf(bytes);
  return integer === null ? `"${value}"` : String(integer);
}

// Returns the number that 4 or 8 bytes most likely encode, or null. This matches StoredInteger in
// the judge's event_text.cc.
function integerOf(bytes) {
  if (![4, 8].includes(bytes.length) || (bytes[0] !== 0 && bytes.at(-1) !== 0)) return null;
  const [big, little] = [bytes, [...bytes].reverse()].map((b) => reader(b).number(b.length));
  return big < little ? big : little;
}

// Returns whether a store entry is the kit's internal metadata, such as the storage format.
const isKitRecord = (key) => links.kitRecords.includes(key);

const usesCoordinator = () => ["versions", "dynamo"].includes(links.protocol);

// The library reserves operation numbers in batches, and stores the end of the current batch.
const isOperationLimit = (key) =>
  links.protocol !== "own" && key === (usesCoordinator() ? "n" : "noperations");

// Describes a key of a node's store, as in "the hint for n5 (key x)". The library's keys are listed
// in lib/register_node.h and lib/coordinator_node.h.
function storeKeyText(key) {
  const bytes = bytesOf(key);
  if (links.protocol === "own") return key;
  if (key[0] === "k" && clientKeys.has(key.slice(1))) return key.slice(1);
  if (isOperationLimit(key)) return "its operation number limit";
  if (key === "ncounter") return "its counter";
  if (key === "f") return "its storage format";
  if (key.startsWith("o\\x00") && bytes?.length === 5)
    return `the highest put number forwarded by n${reader(bytes.slice(1)).number(4)}`;
  return Object.hasOwn(links.storeKeys, key) ? links.storeKeys[key] : key;
}

// Formats the value of a `put` event. Simulated clusters provide the decoded version set in
// `holds`, which is available even if `value` was truncated.
const storedText = ({ value, holds }) => holds ?? valueText(value);

// Returns a Map from each key to the node's most recent send event that reported the key's version.
// This reveals the version even when the program uses its own storage format.
function lastSentAt(node, index) {
  const lastSent = new Map();
  for (const event of eventsOfNode(node, index)) {
    if (event.kind === "send" && versionLabels.includes(event.fields.kind))
      lastSent.set(event.fields.key, event);
  }
  return lastSent;
}

const versionLabels = ["version", "value", "stored"];
