// memory_public_test.cc: public tests of allocation failures in parts A to F.
#include "harness/api/contract_checks.h"
#include "lab5-tail/admission_model.h"
#include "lab5-tail/buffer_model.h"
#include "lab5-tail/buffered_node_model.h"
#include "lab5-tail/client_model.h"
#include "lab5-tail/hedge_model.h"
#include "lab5-tail/load_model.h"
#include "lab5-tail/quorum_reader_model.h"

namespace judge
{
namespace
{

// Enough objects to make a small array or hash table grow.
constexpr uint64_t kEnoughToGrow = 18;

GRADED_TEST(
    HistogramMemory, ChangesNothingWhereThereIsNone,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    HistogramTwin twin(t), other(t);
    std::optional<StudentHistogram> decoded;
    const auto unchanged = [&] {
        twin.ExpectMatchesModel("after a failed allocation");
    };

    ExpectHandlesAllocationFailures(
        t, "histogram_open", [&] { return StudentHistogram::Open(t); },
        unchanged);
    ExpectHandlesAllocationFailures(
        t, "histogram_record", [&] { return twin.seen.Record(5, 7); },
        unchanged);
    twin.model.Record(5, 7);
    // Each of these latencies needs a new bucket and is a new maximum.
    for (uint64_t i = 0; i < kEnoughToGrow; i++) {
        const uint64_t us = uint64_t{8} << i;

        ExpectHandlesAllocationFailures(
            t, "histogram_record", [&] { return twin.seen.Record(us, 1); },
            unchanged);
        twin.model.Record(us, 1);
        other.Record(5 * us);
    }
    other.Record(1000000, 2);
    other.Record(3, 2);
    ExpectHandlesAllocationFailures(
        t, "histogram_merge", [&] { return twin.seen.Merge(other.seen); },
        unchanged);
    twin.model.Merge(other.model);
    unchanged();
    Encoded encoded;
    ExpectQueryHandlesAllocationFailures(
        t, "histogram_encode",
        [&] { return (encoded = twin.seen.Encode(4096)).code; }, unchanged,
        [&] { return ShowExactly(encoded.bytes); });
    ExpectHandlesAllocationFailures(
        t, "histogram_decode",
        [&] {
            return StudentHistogram::Decode(t, twin.model.Bytes(), &decoded);
        },
        unchanged);
    ExpectEncoding(t, decoded->Bytes(), twin.model.Bytes(),
                   "histogram_encode reproduces the decoded input");
    twin.seen = *decoded;
    twin.Merge(other);
    twin.ExpectMatchesModel("after a merge into the decoded histogram");
}

GRADED_TEST(LoadMemory, ChangesNothingWhereThereIsNone,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A reply that could not be recorded counts as not "
            "received.")
{
    LoadTwin load(t, {0, 100, 10, 2});
    std::optional<StudentLoad> opened;

    ExpectHandlesAllocationFailures(
        t, "load_open",
        [&] {
            return StudentLoad::Open(t, {0, 100, 10, 20}, &opened);
        },
        [] {});
    // The generator that the successful load_open returned must be fully
    // functional.
    t.Expect(opened->Due(0).has_value(), "request 0 is sent at 0 us",
             "nothing to send (DYN_ENOENT)");
    t.ExpectCode(DYN_OK, opened->Answered(0, 50), "load_answered");
    t.Expect(opened->Latency().Count() == 1 && opened->Service().Count() == 1,
             "load_latency and load_service each contain one request",
             "at least one of them has a different count");
    for (uint64_t i = 0; i < 8; i++) {
        const uint64_t sent = 100 * i + 30, now = sent + 2 * i;
        Departure departure = {};

        ExpectHandlesAllocationFailures(
            t, "load_due", [&] { return load.seen.Due(sent, &departure); },
            [&] { load.Late(sent); });
        t.Expect(departure.request == load.model.Due(sent)->request,
                 "request " + std::to_string(i),
                 "request " + std::to_string(departure.request));
        ExpectHandlesAllocationFailures(
            t, "load_answered", [&] { return load.seen.Answered(0, now); },
            [&] {
                load.ExpectLatency();
                load.ExpectService();
            });
        load.model.Answered(0, now);
    }
    load.ExpectLatency();
    load.ExpectService();
}

// Fails the nth allocation of each call, and carries on without a retry.
void ReadWithFailures(Trial &t, uint64_t nth)
{
    QuorumReader reader(t, 2);

    reader.Learn(RoundRobinView(1, {1, 2, 3}, 2, 3));
    t.FailAllocation(nth);
    reader.Learn(RoundRobinView(2, {4, 5, 6, 7}, 2, 4));
    t.FailAllocation(0);
    reader.Get(1);
    reader.Learn(RoundRobinView(2, {4, 5, 6, 7}, 2, 4));
    t.FailAllocation(nth);
    const std::optional<StartedGet> get = reader.Get(0);
    for (int i = 0; get && i < 2; i++) {
        t.FailAllocation(i == 0 ? nth : 0);
        reader.Answer(get->get, get->nodes[0]);
    }
    t.FailAllocation(0);
    reader.Get(0);
}

GRADED_TEST(
    ClientMemory, ChangesNothingWhereThereIsNone,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    const ClientConfig config = {{1, 2, 3}, 2, 1000, 100};
    std::optional<StudentClient> opened;
    StartedGet begun = {}, right = {};
    bool over = false;

    for (uint64_t nth = 1; nth <= 8; nth++)
        ReadWithFailures(t, nth);
    ExpectHandlesAllocationFailures(
        t, "client_open",
        [&] { return StudentClient::Open(t, config, &opened); }, [] {});
    ClientTwin client(t, config);
    client.seen = *opened;
    client.Ask(0, 0);
    for (uint64_t stamp = 1; stamp < 3; stamp++) {
        const StoreView view =
            stamp == 1 ? RoundRobinView(stamp, {1, 2, 3, 4}, 4, 3)
                       : RoundRobinView(stamp, {5, 4, 3, 2, 1}, 4, 4);
        const auto unchanged = [&] {
            client.Next();
            client.Coordinator(1);
            client.Coordinator(2);
        };

        ExpectHandlesAllocationFailures(
            t, "client_learn", [&] { return client.seen.Learn(view); },
            unchanged);
        client.model.Learn(view);
        for (uint64_t i = 0; i < kEnoughToGrow / 2; i++) {
            ExpectHandlesAllocationFailures(
                t, "client_get", [&] { return client.seen.Get(1, &begun); },
                unchanged);
            t.ExpectCode(DYN_OK, client.model.Get(1, &right), "client_get");
            t.Expect(begun.get == right.get, "get " + std::to_string(right.get),
                     "get " + std::to_string(begun.get));
        }
        ExpectHandlesAllocationFailures(
            t, "client_answered",
            [&] { return client.seen.Answered(right.get, 2, &over); },
            unchanged);
        client.model.Answered(right.get, 2, &over);
        ExpectHandlesAllocationFailures(
            t, "client_missing", [&] { return client.seen.Missing(3); },
            unchanged);
        client.model.Missing(3);
        unchanged();
        client.Ask(1000 * stamp, 1);
    }
    for (uint64_t get = 0; get <= right.get; get++)
        client.Answer(get, 4);
}

GRADED_TEST(HedgeMemory, ChangesNothingWhereThereIsNone,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A read for which hedge_begin fails has not started.")
{
    HedgeTwin hedge(t, {950000, 50, 1000});
    std::optional<StudentHedge> opened;

    ExpectHandlesAllocationFailures(
        t, "hedge_open",
        [&] {
            return StudentHedge::Open(t, {950000, 50, 1000}, &opened);
        },
        [] {});
    hedge.seen = *opened;
    for (uint64_t i = 0; i < 6; i++) {
        uint64_t read = 0;
        HedgedRequest request = {};

        ExpectHandlesAllocationFailures(
            t, "hedge_begin",
            [&] {
                return hedge.seen.Begin(100 * i, {1, 2}, &read);
            },
            [&] { hedge.Next(); });
        t.Expect(read == hedge.model.Begin(100 * i, {1, 2}, 50),
                 "read " + std::to_string(i), "read " + std::to_string(read));
        ExpectHandlesAllocationFailures(
            t, "hedge_due",
            [&] { return hedge.seen.Due(100 * i + 60, &request); },
            [&] { hedge.Next(); });
        hedge.model.Due(100 * i + 60);
        hedge.AskAll(100 * i + 60);
        ExpectHandlesAllocationFailures(
            t, "hedge_answered",
            [&] { return hedge.seen.Answered(i, 2, 100 * i + 70 + i); },
            [&] {
                hedge.ExpectLatency();
                hedge.Coordinator();
            });
        hedge.model.Answered(i, 2, 100 * i + 70 + i);
        ExpectHandlesAllocationFailures(
            t, "hedge_give_up",
            [&] { return hedge.seen.GiveUp(i, 100 * i + 90); },
            [&] { hedge.ExpectFirst(); });
        hedge.model.GiveUp(i, 100 * i + 90);
    }
    hedge.Next();
    hedge.ExpectLatency();
    hedge.ExpectFirst();
    // A failed hedge_begin must not add credit. With a budget of 600, counting
    // this read twice would add enough credit for a hedged request.
    HedgeTwin low_budget(t, {950000, 50, 600});
    for (uint64_t i = 0; i < kEnoughToGrow; i++) {
        uint64_t read = 0;

        ExpectHandlesAllocationFailures(
            t, "hedge_begin",
            [&] {
                return low_budget.seen.Begin(i, {1, 2}, &read);
            },
            [] {});
        low_budget.model.Begin(i, {1, 2}, 50);
        low_budget.Next();
    }
    low_budget.AskAll(100);
}

// Fails the nth allocation of each call, and carries on without a retry.
void WriteWithFailures(Trial &t, uint64_t nth)
{
    BufferedNode node(t, 9);
    const auto failing = [&](const std::function<void()> &call) {
        t.FailAllocation(nth);
        call();
        t.FailAllocation(0);
        node.Read("tea");
        node.Read("pot");
    };

    node.Put("tea", "green");
    failing([&] { node.Put("tea", "black and strong", true); });
    failing([&] { node.StartWrite(); });
    node.Put("cup", "full", true);
    failing([&] { node.Put("pot", "blue", true); });
    failing([&] { node.FinishWrite(); });
    node.Drain();
    node.Put("tea", "white");
    node.StartWrite();
    failing([&] { node.Put("tea", "red and sweet"); });
    failing([&] { node.Put("pot", "brown"); });
    failing([&] { node.FinishWrite(); });
    node.Drain();
}

GRADED_TEST(
    BufferMemory, ChangesNothingWhereThereIsNone,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    std::optional<StudentBuffer> opened;

    for (uint64_t nth = 1; nth <= 6; nth++)
        WriteWithFailures(t, nth);
    ExpectHandlesAllocationFailures(
        t, "buffer_open", [&] { return StudentBuffer::Open(t, 30, &opened); },
        [] {});
    BufferTwin buffer(t, 30);
    buffer.seen = *opened;
    std::vector<std::string> keys = {"tea", "pot", "tea"};
    for (uint64_t i = 0; i < kEnoughToGrow; i++)
        keys.push_back("key " + std::to_string(i));
    uint64_t put = 0, right = 0;
    for (const std::string &key : keys) {
        const Stored object = {key, std::to_string(right)};

        for (const bool durable : {false, true}) {
            ExpectHandlesAllocationFailures(
                t, "buffer_put",
                [&] { return buffer.seen.Put(object, durable, &put); },
                [&] {
                    buffer.Get(key);
                    buffer.AtRisk();
                });
            t.ExpectCode(DYN_OK, buffer.model.Put(object, durable, &right),
                         "buffer_put");
            t.Expect(put == right, "put " + std::to_string(right),
                     "put " + std::to_string(put));
        }
        buffer.Next();
    }
    for (size_t i = 0; i < keys.size(); i++) {
        Stored object;

        ExpectHandlesAllocationFailures(
            t, "buffer_written", [&] { return buffer.seen.Written(); },
            [&] { buffer.AtRisk(); });
        buffer.model.Written();
        while (buffer.Answer())
            continue;
        const std::optional<Stored> next = buffer.model.Next();
        if (!next)
            break;
        ExpectHandlesAllocationFailures(
            t, "buffer_next", [&] { return buffer.seen.Next(&object); }, [] {});
        t.Expect(object.key == next->key && object.value == next->value,
                 "write " + ShowValue(next->key) + " = " +
                     ShowValue(next->value),
                 ShowValue(object.key) + " = " + ShowValue(object.value));
    }
    buffer.Next();
}

GRADED_TEST(AdmissionMemory, ChangesNothingWhereThereIsNone,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A request for which admission_note fails is not "
            "recorded.")
{
    AdmissionTwin admission(t, {0, 100, 3, 500000, 50, 8, 2});
    std::optional<StudentAdmission> opened;
    uint32_t slices = 0;

    ExpectHandlesAllocationFailures(
        t, "admission_open",
        [&] {
            return StudentAdmission::Open(t, {0, 100, 3, 500000, 50, 8, 2},
                                          &opened);
        },
        [] {});
    admission.seen = *opened;
    for (uint64_t i = 0; i < 6; i++) {
        const uint64_t now = 100 * i + 10, us = i % 3 == 2 ? 400 : 20 + i;

        ExpectHandlesAllocationFailures(
            t, "admission_note", [&] { return admission.seen.Note(now, us); },
            [] {});
        admission.model.Note(now, us);
        ExpectHandlesAllocationFailures(
            t, "admission_slices",
            [&] { return admission.seen.Slices(now + 100, &slices); }, [] {});
        t.Expect(slices == admission.model.Slices(now + 100),
                 std::to_string(admission.model.Slices(now + 100)) +
                     " slices " + admission.model.Why(now + 100),
                 std::to_string(slices));
        admission.TakeAll(now + 100);
    }
    // These calls have to catch up with several periods.
    ExpectHandlesAllocationFailures(
        t, "admission_take", [&] { return admission.seen.Take(1000); }, [] {});
    admission.model.Take(1000);
    admission.TakeAll(1000);
    ExpectHandlesAllocationFailures(
        t, "admission_note", [&] { return admission.seen.Note(1200, 400); },
        [] {});
    admission.model.Note(1200, 400);
    admission.Slices(1400);
}

} // namespace
} // namespace judge
