"""Answers check-off questions again, without the judge, its hosts or its simulator.

Questions about functions are answered by calling the solution through ctypes. Questions
about clusters are answered by running their scenario on real processes.
"""

import ctypes
import re
import subprocess
from ctypes import byref, c_bool, c_char_p, c_double, c_size_t
from ctypes import c_uint32 as u32
from ctypes import c_uint64 as u64
from ctypes import c_void_p as pointer
from hashlib import md5

from labs.course.lab import ROOT


def struct(*types):
    fields = [(f"f{index}", each) for index, each in enumerate(types)]
    return type("Struct", (ctypes.Structure,), {"_fields_": fields})


Position, Slice = struct(u64, u64), struct(c_char_p, c_size_t)
Subtree = struct(u32, ctypes.c_ubyte * 16)


def array(element, items):
    return (element * len(items))(*items)


def joined(items, separator=", "):
    return separator.join(map(str, items))


class Functions:
    """Has a method for each topic, named after its `predict` function."""

    def __init__(self, sources, library):
        base = sorted(ROOT.glob("labs/framework/base/*.c"))
        command = ["gcc", "-shared", "-fPIC", "-w", f"-I{ROOT}/labs/include"]
        command += ["-o", library, *sources, *base, "-lcrypto", "-lm"]
        # masking_program refers to the register's callbacks, which never run here.
        for callback in ("on_request", "on_message", "on_timer", "close"):
            command.append(f"-Wl,--defsym=register_{callback}=0")
        subprocess.run(command, check=True)
        # Lazy binding allows the library to omit the environment of a node.
        self.c = ctypes.CDLL(library, mode=1)

    def open(self, kind, *config):
        handle = pointer()
        assert getattr(self.c, f"{kind}_open")(byref(handle), *map(byref, config)) == 0
        return handle

    def ring(self, tokens, strategy=1):
        ring = self.open("ring", struct(u32, u32, u32, u64)(strategy, 1, 8, 0))
        for node in set(tokens.values()):
            own = [Position(p << 58, 0) for p in tokens if tokens[p] == node]
            self.c.ring_join_at(ring, node, array(Position, own), c_size_t(len(own)))
        return ring

    def preference_lists(self, tokens, keys, leaving=None, strategy=1):
        ring, found, nodes = self.ring(tokens, strategy), [], (u32 * 3)()
        if leaving:
            self.c.ring_leave(ring, leaving)
        for key, at in keys.items():
            self.c.ring_preference_list(ring, Position(at << 58, 0), c_size_t(3), nodes)
            found.append(f"{key}: {joined(nodes)}")
        return joined(found, "; ")

    after_leaving = preference_lists

    def with_partitions(self, tokens, keys):
        return self.preference_lists(tokens, keys, strategy=2)

    def share(self, tokens, node):
        shares = (c_double * 5)()
        self.c.ring_shares(self.ring(tokens), c_size_t(2), shares, c_size_t(5))
        return f"{round(64 * shares[node - 1])}/64"

    def deciding_vote(self, needed, votes):
        quorum, voters = pointer(), array(u32, range(1, 8))
        self.c.quorum_open(byref(quorum), voters, c_size_t(7), c_size_t(needed))
        for number, (node, yes) in enumerate(votes, 1):
            self.c.quorum_vote(quorum, node, c_bool(yes))
            if (decision := self.c.quorum_decision(quorum)) != 1:
                name = "REACHED" if decision == 2 else "IMPOSSIBLE"
                ayes, noes = (self.c.quorum_count(quorum, vote) for vote in (1, 0))
                return f"message {number}; QUORUM_{name}; {ayes} yes, {noes} no"

    def vouched_value(self, replies):
        Reply = struct(u32, struct(u64, u32), Slice)
        structs = [Reply(n, (c, 1), (v.encode(), 1)) for n, c, v in replies]
        arguments = array(Reply, structs), c_size_t(len(replies)), 1
        chosen, counter = c_size_t(), u64()
        self.c.masking_choose(*arguments, byref(chosen))
        self.c.masking_counter(*arguments, byref(counter))
        return f"value {replies[chosen.value][2]}; counter {counter.value}"

    def time_until_fresh(self, r, delays):
        outcome = struct(u64, u64, u32)()
        flat = array(u32, [delay for replica in delays for delay in replica])
        self.c.staleness_once(array(u32, [3, r, 1, 0]), flat, byref(outcome))
        return f"put_us {outcome.f0}; fresh_after_us {outcome.f2}"

    def clock(self, entries):
        clock = self.open("vclock")
        for node, (counter, time) in entries.items():
            self.c.vclock_raise(clock, node, u64(counter), u64(time))
        return clock

    def clock_text(self, clock):
        counters = {node: self.c.vclock_counter(clock, node) for node in range(1, 5)}
        return f"<{' '.join(f'{n}:{c}' for n, c in counters.items() if c)}>"

    def clocks_of_history(self, history, other):
        clocks = {name: self.clock({}) for name in history}
        for name, (node, read) in history.items():
            for parent in read:
                self.c.vclock_merge(clocks[name], clocks[parent])
            self.c.vclock_increment(clocks[name], node, u64(7))
        return joined(
            (f"{n}: {self.clock_text(clocks[n])}" for n in (other, "G")), "; "
        )

    def ancestors(self, clocks):
        opened = {name: self.clock(entries) for name, entries in clocks.items()}
        return joined(
            name
            for name, clock in opened.items()
            if all(self.c.vclock_compare(clock, b) != 2 for b in opened.values())
        )

    def truncation(self, clocks, most):
        a, b = map(self.clock, clocks)
        for clock in (a, b):
            self.c.vclock_truncate(clock, c_size_t(most))
        order = "equal before after concurrent".split()[self.c.vclock_compare(a, b) - 1]
        return f"A: {self.clock_text(a)}; B: {self.clock_text(b)}; {order}"

    def suspicion(self, config, requests, probes):
        detector, due = self.open("detector", array(u32, config)), u64()
        self.c.detector_suspects.restype = c_bool
        for time in requests:
            self.c.detector_asked(detector, 2, u64(time))
            if time == requests[0]:
                self.c.detector_heard(detector, 2, u64(time + 5))
        times = range(requests[-1], probes[0])
        since = next(t for t in times if self.c.detector_suspects(detector, 2, u64(t)))
        for time in probes:
            outputs = byref(u32()), c_size_t(1), byref(c_size_t())
            self.c.detector_due(detector, u64(time), *outputs)
        self.c.detector_next(detector, byref(due))
        return f"suspected from {since} ms; next probe at {due.value} ms"

    def fallback_nodes(self, order, suspected):
        targets, sizes = (u32 * 6)(), (c_size_t(len(order)), c_size_t(3))
        self.c.sloppy_targets(
            array(u32, order), array(c_bool, suspected), *sizes, targets
        )
        return joined(map("node {} for {}".format, targets[::2], order), "; ")

    def tree(self, keys):
        tree = self.open("merkle")
        for key in keys:
            self.c.merkle_put(tree, Slice(key.encode(), len(key)), Slice(b"x", 1))
        return tree

    def merkle_descent(self, shared, extra):
        assert len({md5(key.encode()).hexdigest()[0] for key in extra}) == 3
        a, b, subtrees = self.tree(shared), self.tree(shared + extra), [Subtree()]
        for subtree in subtrees:
            text, size = ctypes.create_string_buffer(8192), c_size_t()
            found = struct(Subtree * 16, c_size_t, Slice * 32, c_size_t)()
            self.c.merkle_describe(b, byref(subtree), text, c_size_t(8192), byref(size))
            self.c.merkle_compare(a, byref(subtree), text, size, byref(found))
            subtrees += found.f0[: found.f1]
        return joined(sorted(bytes(s.f1).hex()[: s.f0] for s in subtrees[1:]))

    def histogram(self, counts):
        histogram = self.open("histogram")
        for ms, requests in counts.items():
            for _ in range(requests):
                self.c.histogram_record(histogram, u64(1000 * ms), u64(1))
        return histogram

    def percentile(self, histogram, per_million):
        us = u64()
        self.c.histogram_percentile(histogram, per_million, byref(us))
        return f"{us.value / 1000:.0f} ms"

    def tail_percentiles(self, counts):
        histogram = self.histogram(counts)
        p99, p999 = (self.percentile(histogram, p) for p in (990_000, 999_000))
        return f"99th: {p99}; 99.9th: {p999}"

    def merged_percentile(self, counts):
        first, second = map(self.histogram, counts)
        self.c.histogram_merge(first, second)
        return self.percentile(first, 990_000)

    def stall(self, interval, service):
        config = struct(u64, u64, u64, u32)(0, 1000 * interval, len(service), 1)
        load, now = self.open("load", config), 0
        for ms in service:
            while self.c.load_due(load, u64(now), byref(u64()), byref(u32())) != 0:
                now += 1000
            now += 1000 * ms
            self.c.load_answered(load, 0, u64(now))
        self.c.load_latency.restype = pointer
        latency = pointer(self.c.load_latency(load))
        median, worst = (self.percentile(latency, p) for p in (500_000, 1_000_000))
        return f"median: {median}; maximum: {worst}"

    def hedged_reads(self, delay, budget, reads):
        hedge = self.open("hedge", struct(u32, u64, u32)(950_000, 1000 * delay, budget))
        hedged, read = [], u64()
        for ms in range(100):
            now = u64(1000 * ms)
            for number, (start, end) in enumerate(reads):
                if ms == start:
                    replicas = array(u32, [8, 9]), c_size_t(2)
                    self.c.hedge_begin(hedge, now, *replicas, byref(read))
                if ms == end:
                    self.c.hedge_answered(hedge, u64(number), 8, now)
            while self.c.hedge_due(hedge, now, byref(read), byref(u32())) == 0:
                hedged.append(f"read {read.value} at {ms} ms")
        return joined(hedged) or "none"


class RealRun:
    """Has a method for each topic, named after its `predict` function."""

    def __init__(self, lab, host, prediction, folder):
        path = folder / "rerun.scenario"
        path.write_text(prediction.scenario)
        command = [ROOT / "build/judge/dynamo-cluster", "scenario", "--real=1"]
        command += [f"--lab={lab.path}", f"--host={lab.id}={host}", f"--root={ROOT}"]
        command += [f"--scenario={path}", f"--out={folder}"]
        self.output = subprocess.check_output(command, text=True)
        self.steps = prediction.inputs["steps"]
        self.order = prediction.inputs["cluster"].order

    def shown(self, node):
        """Returns what the scenario's final `show` prints for a node."""
        text = self.output.rpartition("> show")[2].replace("   (down)", "")
        return re.findall(rf"(?m)^node {node} +(?!nothing)(\S.*)$", text)

    def weak_quorums(self):
        first, second = re.findall(r"(?m)^> \w+ get .*\n(.*)", self.output)
        unread = set(self.order).difference(*(get.up for get in self.steps[-2:]))
        return f"{first}, then {second}; {self.holdings(unread)}"

    def holdings(self, nodes=None):
        def describe(line):
            values = joined(sorted(re.findall(r"\b[a-e]\b", line)))
            hint = re.match(r"hint for node \d+", line)
            return f"a {hint[0]} ({values})" if hint else values

        held = {n: joined(map(describe, self.shown(n))) for n in nodes or self.order}
        return joined((f"node {n}: {held[n] or 'nothing'}" for n in held), "; ")

    replicas = hinted_handoff = anti_entropy = holdings

    def siblings(self):
        return self.shown(self.steps[-1].at)[0]

    shared_coordinator = siblings
