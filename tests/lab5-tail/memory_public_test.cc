// memory_public_test.cc: public tests of allocation failures in parts A to F.
#include "judge/api/contract_checks.h"
#include "lab5-tail/admission_model.h"
#include "lab5-tail/buffer_model.h"
#include "lab5-tail/buffered_node_fixture.h"
#include "lab5-tail/client_model.h"
#include "lab5-tail/hedge_model.h"
#include "lab5-tail/load_model.h"
#include "lab5-tail/quorum_reader_fixture.h"

namespace judge
{
namespace
{

// Enough objects to make a small array or hash table grow.
constexpr uint64_t kEnoughToGrow = 18;

GRADED_TEST(
    HistogramMemory, HandlesAllocationFailure,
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
        t, "histogram_record",
        [&] { return twin.seen.Record(/*us=*/5, /*requests=*/7); }, unchanged);
    twin.model.Record(/*us=*/5, /*requests=*/7);
    // Each of these latencies needs a new bucket and is a new maximum.
    for (uint64_t i = 0; i < kEnoughToGrow; i++) {
        const uint64_t us = uint64_t{8} << i;

        ExpectHandlesAllocationFailures(
            t, "histogram_record",
            [&] { return twin.seen.Record(us, /*requests=*/1); }, unchanged);
        twin.model.Record(us, /*requests=*/1);
        other.Record(5 * us);
    }
    other.Record(/*us=*/1000000, /*requests=*/2);
    other.Record(/*us=*/3, /*requests=*/2);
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

GRADED_TEST(LoadMemory, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A reply that could not be recorded counts as not "
            "received.")
{
    const load_config config = {0, 100, 10, 20};
    CheckedLoad load(t, config);
    std::optional<StudentLoad> opened;

    ExpectHandlesAllocationFailures(
        t, "load_open", [&] { return StudentLoad::Open(t, config, &opened); },
        [] {});
    load.seen = *opened;
    const auto check = [&] {
        load.Next();
        load.ExpectLatency();
        load.ExpectService();
    };
    load.call.InjectFailures(check);
    for (uint64_t i = 0; i < 8; i++) {
        load.Due(100 * i + 30);
        load.Answer(0, 102 * i + 30);
    }
    check();
}

// Fails the nth allocation of each call, and carries on without a retry.
void ReadWithFailures(Trial &t, uint64_t nth)
{
    QuorumReader reader(t, /*r=*/2);

    reader.Learn(
        RoundRobinView(/*stamp=*/1, {1, 2, 3}, /*partitions=*/2, /*n=*/3));
    t.FailAllocation(nth);
    reader.Learn(
        RoundRobinView(/*stamp=*/2, {4, 5, 6, 7}, /*partitions=*/2, /*n=*/4));
    t.FailAllocation(0);
    reader.Get(1);
    reader.Learn(
        RoundRobinView(/*stamp=*/2, {4, 5, 6, 7}, /*partitions=*/2, /*n=*/4));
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
    ClientMemory, HandlesAllocationFailure,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    for (uint64_t nth = 1; nth <= 8; nth++)
        ReadWithFailures(t, nth);
    const ClientConfig config = {{1, 2, 3}, 2, 1000, 100};
    CheckedClient client(t, config);
    std::optional<StudentClient> opened;

    ExpectHandlesAllocationFailures(
        t, "client_open",
        [&] { return StudentClient::Open(t, config, &opened); }, [] {});
    client.seen = *opened;
    client.call.InjectFailures([&] {
        client.Next();
        client.Coordinator(1);
        client.Coordinator(2);
    });
    client.Ask(/*now_us=*/0, /*random=*/0);
    for (const StoreView &view :
         {RoundRobinView(/*stamp=*/1, {1, 2, 3, 4}, /*partitions=*/4, /*n=*/3),
          RoundRobinView(/*stamp=*/2, {5, 4, 3, 2, 1}, /*partitions=*/4,
                         /*n=*/4)}) {
        client.Learn(view);
        for (uint64_t i = 0; i < kEnoughToGrow / 2; i++)
            client.Answer(client.Get(1), 2);
        client.Missing(3);
        client.Ask(2000 * view.stamp, /*random=*/1);
    }
    for (uint64_t get = 0; get < kEnoughToGrow; get++)
        client.Answer(get, 4);
}

GRADED_TEST(HedgeMemory, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A read for which hedge_begin fails has not started.")
{
    const hedge_config config = {950000, 50, 1000};
    CheckedHedge hedge(t, config);
    std::optional<StudentHedge> opened;

    ExpectHandlesAllocationFailures(
        t, "hedge_open", [&] { return StudentHedge::Open(t, config, &opened); },
        [] {});
    hedge.seen = *opened;
    const auto check = [&] {
        hedge.Next();
        hedge.ExpectLatency();
        hedge.ExpectFirst();
    };
    hedge.call.InjectFailures(check);
    for (uint64_t i = 0; i < 6; i++) {
        hedge.Begin(100 * i, {1, 2});
        hedge.AskAll(100 * i + 60);
        hedge.Answer(i, /*replica=*/2, 101 * i + 70);
        hedge.GiveUp(i, 100 * i + 90);
    }
    check();
    // A failed hedge_begin must not add credit.
    CheckedHedge low_budget(
        t, {/*per_million=*/950000, /*first_us=*/50, /*budget=*/500});
    low_budget.call.InjectFailures([] {});
    for (uint64_t i = 0; i < 30; i++) {
        low_budget.Begin(100 * i, {1, 2});
        low_budget.AskAll(100 * i + 60);
    }
}

// Fails the nth allocation of each call, and carries on without a retry.
void WriteWithFailures(Trial &t, uint64_t nth)
{
    BufferedNode node(t, /*capacity=*/9);
    const auto failing = [&](const std::function<void()> &call) {
        t.FailAllocation(nth);
        call();
        t.FailAllocation(0);
        node.Read("tea");
        node.Read("pot");
    };

    node.Put("tea", "green");
    failing([&] { node.Put("tea", "black and strong", /*durable=*/true); });
    failing([&] { node.StartWrite(); });
    node.Put("cup", "full", /*durable=*/true);
    failing([&] { node.Put("pot", "blue", /*durable=*/true); });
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
    BufferMemory, HandlesAllocationFailure,
    "A call that runs out of memory returns DYN_ENOMEM and changes nothing.")
{
    for (uint64_t nth = 1; nth <= 6; nth++)
        WriteWithFailures(t, nth);
    const uint32_t capacity = 30;
    CheckedBuffer buffer(t, capacity);
    std::optional<StudentBuffer> opened;

    ExpectHandlesAllocationFailures(
        t, "buffer_open",
        [&] { return StudentBuffer::Open(t, capacity, &opened); }, [] {});
    buffer.seen = *opened;
    std::string key;
    buffer.call.InjectFailures([&] {
        buffer.Get(key);
        buffer.AtRisk();
    });
    // The last puts overwrite objects, one of which is being written.
    for (uint64_t i = 0; i < kEnoughToGrow + 2; i++) {
        key = Format("key {}", i % kEnoughToGrow);
        for (const bool durable : {false, true})
            buffer.Put(key, std::to_string(i), durable);
        buffer.Next();
    }
    for (uint64_t i = 0; i < kEnoughToGrow + 2; i++)
        buffer.WriteOne();
}

GRADED_TEST(AdmissionMemory, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM and changes "
            "nothing. A request for which admission_note fails is not "
            "recorded.")
{
    const admission_config config = {0, 100, 3, 500000, 50, 8, 2};
    CheckedAdmission admission(t, config);
    std::optional<StudentAdmission> opened;

    ExpectHandlesAllocationFailures(
        t, "admission_open",
        [&] { return StudentAdmission::Open(t, config, &opened); }, [] {});
    admission.seen = *opened;
    admission.call.InjectFailures([] {});
    for (uint64_t i = 0; i < 6; i++) {
        admission.Note(100 * i + 10, i % 3 == 2 ? 400 : 20 + i);
        admission.Slices(100 * i + 110);
        admission.TakeAll(100 * i + 110);
    }
    // These calls have to catch up with several periods.
    admission.TakeAll(1000);
    admission.Note(/*now_us=*/1200, /*us=*/400);
    admission.Slices(1400);
}

} // namespace
} // namespace judge
