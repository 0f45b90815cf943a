// wire_test.cc: tests the encoding of messages, requests and replies
// (labs/framework/wire).
#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "kit/slices.h"

extern "C" {
#include "wire/cursor.h"
#include "wire/wire.h"
}

#include <algorithm>
#include <climits>
#include <cstring>
#include <gtest/gtest.h>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace
{

using Bytes = std::string;

// A copy of some bytes in an exactly sized heap block, so that the sanitizer
// catches overreads.
class Exact
{
  public:
    explicit Exact(const Bytes &bytes)
        : size_(bytes.size()), block_(new uint8_t[bytes.size()])
    {
        std::ranges::copy(bytes, block_.get());
    }
    slice Get() const
    {
        return {block_.get(), size_};
    }

  private:
    size_t size_;
    std::unique_ptr<uint8_t[]> block_;
};

template <typename T, typename Encode>
Bytes Encoded(const T &value, Encode encode)
{
    const size_t size = encode(&value, nullptr, 0);
    Bytes bytes(size, '\0');
    auto *buffer = reinterpret_cast<uint8_t *>(bytes.data());

    if (size > 0) {
        EXPECT_EQ(encode(&value, buffer, size - 1), size);
        EXPECT_EQ(bytes, Bytes(size, '\0'))
            << "the encoder wrote to a buffer that is too small";
    }
    EXPECT_EQ(encode(&value, buffer, size), size);
    return bytes;
}

Bytes Encoded(const message &value)
{
    return Encoded(value, message_encode);
}
Bytes Encoded(const request &value)
{
    return Encoded(value, request_encode);
}
Bytes Encoded(const reply &value)
{
    return Encoded(value, reply_encode);
}

// ---- Decoders that check that a failure leaves the output unchanged ----

struct Reply {
    reply value;
    std::vector<slice> values = std::vector<slice>(REPLY_VALUES_MAX);
};

bool IsUntouched(const void *buffer, size_t size)
{
    const auto *byte = static_cast<const uint8_t *>(buffer);

    for (size_t i = 0; i < size; i++)
        if (byte[i] != 0xee)
            return false;
    return true;
}

int Decode(slice bytes, message *value)
{
    memset(value, 0xee, sizeof *value);
    const int code = message_decode(value, bytes);
    EXPECT_TRUE(code == DYN_OK || IsUntouched(value, sizeof *value));
    return code;
}

int Decode(slice bytes, request *value)
{
    memset(value, 0xee, sizeof *value);
    const int code = request_decode(value, bytes);
    EXPECT_TRUE(code == DYN_OK || IsUntouched(value, sizeof *value));
    return code;
}

int Decode(slice bytes, Reply *reply)
{
    memset(&reply->value, 0xee, sizeof reply->value);
    memset(reply->values.data(), 0xee, REPLY_VALUES_MAX * sizeof(slice));
    const int code = reply_decode(&reply->value, reply->values.data(), bytes);
    EXPECT_TRUE(
        code == DYN_OK ||
        (IsUntouched(&reply->value, sizeof reply->value) &&
         IsUntouched(reply->values.data(), REPLY_VALUES_MAX * sizeof(slice))));
    return code;
}

const message &Value(const message &value)
{
    return value;
}
const request &Value(const request &value)
{
    return value;
}
const reply &Value(const Reply &value)
{
    return value.value;
}

// Decodes arbitrary bytes. The decoder must either return an error or produce a
// value that survives another round trip.
template <typename T>
int DecodeAnything(const Bytes &bytes)
{
    const Exact exact(bytes);
    T value, again;
    const int code = Decode(exact.Get(), &value);

    EXPECT_TRUE(code == DYN_OK || code == DYN_ECORRUPT || code == DYN_EUNKNOWN)
        << code;
    if (code == DYN_OK) {
        const Bytes canonical = Encoded(Value(value));
        EXPECT_EQ(Decode(Slice(canonical), &again), DYN_OK);
        EXPECT_EQ(Encoded(Value(again)), canonical);
    }
    return code;
}

// Decodes every prefix and every single-byte corruption of `valid`.
template <typename T>
void DamageEverywhere(const Bytes &valid)
{
    ASSERT_EQ(DecodeAnything<T>(valid), DYN_OK);
    for (size_t size = 0; size < valid.size(); size++)
        EXPECT_EQ(DecodeAnything<T>(valid.substr(0, size)), DYN_ECORRUPT);
    EXPECT_EQ(DecodeAnything<T>(valid + '\0'), DYN_ECORRUPT);
    for (size_t at = 0; at < valid.size(); at++) {
        for (int byte = 0; byte < 256; byte++) {
            Bytes damaged = valid;
            damaged[at] = static_cast<char>(byte);
            DecodeAnything<T>(damaged);
        }
    }
}

// ---- Examples ----

const std::vector<message_kind> kKinds = {
#define MESSAGE_KIND(number, name, label, fields, text) name,
#include "dynamo/message.def"
};

// Returns the names of the fields that message.def lists for `kind`.
std::set<std::string> FieldsOf(message_kind kind)
{
    switch (kind) {
#define HAS(field) #field,
#define MAY(field) #field,
#define MESSAGE_KIND(number, name, label, fields, text)                        \
    case name:                                                                 \
        return {fields};
#include "dynamo/message.def"
#undef HAS
    default:
        return {};
    }
}

// Returns a message with all fields of its kind set and the other fields
// zeroed. Each field has a different value. The slices point to static data.
message Example(message_kind kind)
{
    static const Bytes data = Raw("\0\xff") + Bytes(64, 'x');
    const auto a_bytes = [](size_t n) { return slice{Slice(data).data, n}; };
    const auto a_set = a_bytes;
    const auto a_uint = [](uint64_t n) { return 0x123456789a + n; };
    const auto a_int = [](int n) { return -n; };
    const auto a_node = [](node_id n) { return 4000000000u + n; };
    const auto a_version = [&](node_id n) { return version{300, a_node(n)}; };
    message result = {};

    result.kind = kind;
#define MESSAGE_FIELD(number, type, name, text)                                \
    if (FieldsOf(kind).contains(#name))                                        \
        result.name = a_##type(number);
#include "dynamo/message.def"
    return result;
}

template <class T>
auto Comparable(T field)
{
    if constexpr (std::is_same_v<T, slice>)
        return Text(field);
    else if constexpr (std::is_same_v<T, version>)
        return std::pair(field.counter, field.writer);
    else
        return field;
}

void ExpectSame(const message &a, const message &b)
{
    EXPECT_EQ(a.kind, b.kind);
#define MESSAGE_FIELD(number, type, name, text)                                \
    EXPECT_EQ(Comparable(a.name), Comparable(b.name));
#include "dynamo/message.def"
}

// ---- Messages ----

TEST(Wire, EveryKindOfMessageRoundTrips)
{
    for (const message_kind kind : kKinds) {
        const message sent = Example(kind);
        const Bytes bytes = Encoded(sent);
        message got;

        ASSERT_EQ(Decode(Slice(bytes), &got), DYN_OK);
        ExpectSame(got, sent);
        EXPECT_STRNE(message_label(kind), "?");
    }
    EXPECT_STREQ(message_label(MESSAGE_STORE), "store");
    EXPECT_STREQ(message_label(static_cast<message_kind>(0)), "?");
    EXPECT_STREQ(message_label(static_cast<message_kind>(INT_MAX)), "?");
}

std::string Problem(const message &sent)
{
    char text[MESSAGE_PROBLEM_SIZE];

    return message_problem(Slice(Encoded(sent)), text) ? text : "none";
}

TEST(Wire, AReservedKindIsDroppedUnlessTheLabDeclaresIt)
{
    message sent = Example(MESSAGE_READ), got;
    const uint64_t fields = message_fields(&sent);

    sent.kind = MESSAGE_119;
    EXPECT_EQ(Decode(Slice(Encoded(sent)), &got), DYN_EUNKNOWN);
    EXPECT_EQ(Problem(sent), "a message of the undeclared kind 119");
    lab_kinds[LAB_KIND_COUNT - 1] = {"grant", fields, 0};
    EXPECT_EQ(Decode(Slice(Encoded(sent)), &got), DYN_OK);
    EXPECT_STREQ(message_label(MESSAGE_119), "grant");
    ExpectSame(got, sent);
    lab_kinds[LAB_KIND_COUNT - 1] = {};
}

TEST(Wire, ALabsNumbersRoundTripAndAreShownByName)
{
    char text[MESSAGE_NUMBERS_SIZE];
    message sent = {}, got;

    sent.kind = MESSAGE_100;
    sent.number1 = UINT64_MAX;
    lab_kinds[0] = {"append", 1 << 16, 1 << 23};
    lab_number_names[0] = "term";
    lab_number_names[1] = "unused";
    lab_number_names[7] = "commit";
    for (const uint64_t commit : {0, 3}) {
        sent.number8 = commit;
        EXPECT_EQ(Decode(Slice(Encoded(sent)), &got), DYN_OK);
        ExpectSame(got, sent);
        EXPECT_TRUE(message_numbers(&got, text));
        EXPECT_EQ(text,
                  judge::Format("term=18446744073709551615 commit={}", commit));
    }
    lab_kinds[0] = {};
    EXPECT_FALSE(message_numbers(&sent, text));
    std::fill_n(lab_number_names, LAB_NUMBER_COUNT, nullptr);
}

TEST(Wire, TheProblemOfAnInvalidMessageNamesItsField)
{
    const Bytes huge(VALUE_SIZE_MAX + 1, 'v');
    message sent = Example(MESSAGE_VALUE);

    EXPECT_EQ(Problem(sent), "none");
    sent.value = Slice(huge);
    EXPECT_EQ(Problem(sent), "a \"value\" message whose value is too long");
    sent.key = {};
    EXPECT_EQ(Problem(sent), "a \"value\" message whose key is empty");
    EXPECT_EQ(Problem({}), "a message whose kind is not set");
}

// The exact bytes are checked, because other implementations depend on the wire
// format.
TEST(Wire, AMessageIsAMapOfItsFieldsInAscendingOrder)
{
    static const Bytes key = "k", value = "vw";
    message sent = {};

    sent.kind = MESSAGE_STORE;
    sent.operation = 5;
    sent.key = Slice(key);
    sent.version = {1, 200};
    sent.value = Slice(value);

    EXPECT_EQ(Encoded(sent), Raw("\x85\x00\x03\x01\x05\x02\xc4\x01k"
                                 "\x03\x92\x01\xcc\xc8\x04\xc4\x02vw"));
    sent.kind = MESSAGE_READ; // has neither a version nor a value
    EXPECT_EQ(Encoded(sent), Raw("\x83\x00\x05\x01\x05\x02\xc4\x01k"));
}

// Omitting unset optional fields keeps the format compatible with nodes that
// were built before those fields existed.
TEST(Wire, OptionalFieldsAreOmittedWhenZero)
{
    static const Bytes key = "k", value = "vw";
    message sent = {}, got;

    sent.kind = MESSAGE_VERSIONS;
    sent.operation = 5;
    sent.key = Slice(key);
    sent.versions = Slice(value);

    EXPECT_EQ(Encoded(sent),
              Raw("\x84\x00\x08\x01\x05\x02\xc4\x01k\x05\xc4\x02vw"));
    ASSERT_EQ(Decode(Slice(Encoded(sent)), &got), DYN_OK);
    EXPECT_EQ(got.disk, 0u);
    sent.disk = 2;
    EXPECT_EQ(Encoded(sent), Raw("\x85\x00\x08\x01\x05\x02\xc4\x01k"
                                 "\x05\xc4\x02vw\x0d\x02"));
    sent.kind = MESSAGE_MERGE; // has no `disk` field
    EXPECT_EQ(Encoded(sent),
              Raw("\x84\x00\x09\x01\x05\x02\xc4\x01k\x05\xc4\x02vw"));
}

TEST(Wire, CorruptMessagesAreHandledSafely)
{
    for (const message_kind kind : kKinds)
        DamageEverywhere<message>(Encoded(Example(kind)));
}

// Nodes that run different versions of the protocol must be able to
// communicate.
TEST(Wire, UnexpectedFieldsAreSkipped)
{
    const Bytes version_request("\x83\x00\x01\x01\x05\x02\xc4\x01k", 9);
    const std::vector<Bytes> extra = {
        Raw("\x63\xc0"),                  // 99: nil
        Raw("\x63\x92\x81\x01\x02\xa1x"), // 99: [{1: 2}, "x"]
        Raw("\x63\xd4\x01\x02"),          // 99: an extension
        Raw("\x63\xc7\x02\x01zz"),        // 99: a variable-length extension
        Raw("\xcf\xff\xff\xff\xff\xff\xff\xff\xff\xcb"
            "12345678"),         // 2^64 - 1: a double
        Raw("\x03\x92\x01\x02"), // 3: a version
        Raw("\x03\xa1x"),        // 3: a value of the wrong type
        Raw("\x40\xc3"),         // 64: true
    };

    for (const Bytes &field : extra) {
        Bytes bytes = version_request + field;
        message got;

        bytes[0] = '\x84';
        ASSERT_EQ(Decode(Slice(bytes), &got), DYN_OK) << field;
        EXPECT_EQ(got.kind, MESSAGE_ASK_VERSION);
        EXPECT_EQ(Text(got.key), "k");
        EXPECT_EQ(got.version.counter, 0u);
        EXPECT_EQ(got.version.writer, 0u);
        DecodeAnything<message>(bytes);
        for (size_t size = 0; size < bytes.size(); size++)
            EXPECT_EQ(DecodeAnything<message>(bytes.substr(0, size)),
                      DYN_ECORRUPT);
    }
}

// The decoder rejects ambiguous encodings, so that two nodes never interpret
// the same message differently.
TEST(Wire, MalformedMessagesAreRejected)
{
    const std::vector<std::pair<const char *, Bytes>> cases = {
        {"empty input", Bytes()},
        {"an empty map", Raw("\x80")},
        {"a missing kind", Raw("\x82\x01\x05\x02\xc4\x01k")},
        {"the kind as the last field",
         Raw("\x83\x01\x05\x02\xc4\x01k\x00\x01")},
        {"a duplicate field", Raw("\x84\x00\x01\x01\x05\x01\x05\x02\xc4\x01k")},
        {"fields in descending order",
         Raw("\x83\x00\x01\x02\xc4\x01k\x01\x05")},
        {"a duplicate unknown field",
         Raw("\x85\x00\x01\x01\x05\x02\xc4\x01k\x09\xc0\x09\xc0")},
        {"a missing key", Raw("\x82\x00\x01\x01\x05")},
        {"an empty key", Raw("\x83\x00\x01\x01\x05\x02\xc4\x00")},
        {"a key encoded as a string", Raw("\x83\x00\x01\x01\x05\x02\xa1k")},
        {"a negative operation number",
         Raw("\x83\x00\x01\x01\xff\x02\xc4\x01k")},
        {"a field tag encoded as a string",
         Raw("\x83\x00\x01\xa1k\x05\x02\xc4\x01k")},
        {"0xc1, which MessagePack never uses",
         Raw("\x84\x00\x01\x01\x05\x02\xc4\x01k\x09\xc1")},
        {"a truncated array of 2^32 - 1 elements",
         Raw("\x84\x00\x01\x01\x05\x02\xc4\x01k\x09\xdd\xff\xff\xff\xff")},
        {"a truncated map of 2^31 entries",
         Raw("\x84\x00\x01\x01\x05\x02\xc4\x01k\x09\xdf\x80\x00\x00\x00")},
        {"a version with only one element",
         Raw("\x84\x00\x02\x01\x05\x02\xc4\x01k\x03\x91\x01")},
        {"a writer ID that does not fit in 32 bits",
         Raw("\x84\x00\x02\x01\x05\x02\xc4\x01k\x03\x92\x01"
             "\xcf\x00\x00\x00\x01\x00\x00\x00\x00")},
    };

    for (const auto &[what, bytes] : cases)
        EXPECT_EQ(DecodeAnything<message>(bytes), DYN_ECORRUPT) << what;
}

TEST(Wire, UnknownKindsAreDistinguishedFromCorruption)
{
    message got;

    for (const Bytes &kind : {Raw("\x00"), Raw("\x7f"),
                              Raw("\xcf\xff\xff\xff\xff\xff\xff\xff\xff")})
        EXPECT_EQ(Decode(Slice(Raw("\x82\x00") + kind + "\x01\xc0"), &got),
                  DYN_EUNKNOWN);
    EXPECT_EQ(Decode(Slice(Raw("\x82\x00\x7f\x01")), &got), DYN_ECORRUPT);
    // An invalid kind can be encoded, and the receiver reports it as unknown.
    message sent = Example(MESSAGE_STORE);
    sent.kind = static_cast<message_kind>(-1);
    EXPECT_EQ(Decode(Slice(Encoded(sent)), &got), DYN_EUNKNOWN);
}

TEST(Wire, SizesAreBoundedAtTheLimitsOfTheContract)
{
    const Bytes large(VALUE_SIZE_MAX + 1, 'v');
    message sent = Example(MESSAGE_STORE), got;
    const auto code = [&](size_t key, size_t value) {
        sent.key = {Slice(large).data, key};
        sent.value = {Slice(large).data, value};
        return Decode(Slice(Encoded(sent)), &got);
    };

    EXPECT_EQ(code(1, 0), DYN_OK);
    EXPECT_EQ(code(KEY_SIZE_MAX, VALUE_SIZE_MAX), DYN_OK);
    EXPECT_EQ(got.value.size, size_t(VALUE_SIZE_MAX));
    EXPECT_EQ(code(0, 0), DYN_ECORRUPT);
    EXPECT_EQ(code(KEY_SIZE_MAX + 1, 0), DYN_ECORRUPT);
    EXPECT_EQ(code(1, VALUE_SIZE_MAX + 1), DYN_ECORRUPT);
    // A bogus size must not make the encoder produce a message of 2^40 bytes.
    sent.key = {Slice(large).data, 1};
    sent.value = {Slice(large).data, size_t(1) << 40};
    EXPECT_EQ(Decode(Slice(Encoded(sent)), &got), DYN_ECORRUPT);
}

// ---- Requests ----

TEST(Wire, RequestsRoundTrip)
{
    static const Bytes key = "k", value = "vw", context("\0c", 2);
    const request get = {REQUEST_GET, Slice(key), {}, {}, 0, 0};
    const request put = {REQUEST_PUT,    Slice(key), Slice(value),
                         Slice(context), 0,          0};
    request got;

    const Bytes put_bytes = Encoded(put);
    EXPECT_EQ(put_bytes, Raw("\x84\x00\x02\x01\xc4\x01k\x02\xc4\x02vw"
                             "\x03\xc4\x02\0c"));
    ASSERT_EQ(Decode(Slice(put_bytes), &got), DYN_OK);
    EXPECT_EQ(got.kind, REQUEST_PUT);
    EXPECT_EQ(Text(got.key) + Text(got.value) + Text(got.context),
              key + value + context);

    // A get's value is not encoded, even if the struct has one.
    request odd = put;
    odd.kind = REQUEST_GET;
    EXPECT_EQ(Encoded(odd), Encoded(get));
    const Bytes read = Encoded(get);
    EXPECT_EQ(read, Raw("\x82\x00\x01\x01\xc4\x01k"));
    ASSERT_EQ(Decode(Slice(read), &got), DYN_OK);
    EXPECT_EQ(got.kind, REQUEST_GET);
    EXPECT_EQ(got.value.size, 0u);
}

TEST(Wire, AdminRequestsRoundTrip)
{
    static const Bytes key = "k";
    request join = {REQUEST_JOIN, Slice(key), {}, {}, 4000000000, 3};
    request got;

    const Bytes joins = Encoded(join);
    EXPECT_EQ(joins, Raw("\x83\x00\x03\x04\xce\xee\x6b\x28\x00\x05\x03"));
    ASSERT_EQ(Decode(Slice(joins), &got), DYN_OK);
    EXPECT_EQ(got.kind, REQUEST_JOIN);
    EXPECT_EQ(got.node, 4000000000u);
    EXPECT_EQ(got.weight, 3u);
    EXPECT_EQ(got.key.size, 0u) << "a join's key must not be encoded";

    join.kind = REQUEST_LEAVE;
    const Bytes leaves = Encoded(join);
    EXPECT_EQ(leaves, Raw("\x82\x00\x04\x04\xce\xee\x6b\x28\x00"));
    ASSERT_EQ(Decode(Slice(leaves), &got), DYN_OK);
    EXPECT_EQ(got.kind, REQUEST_LEAVE);
    EXPECT_EQ(got.node, 4000000000u);
    EXPECT_EQ(got.weight, 0u);
    DamageEverywhere<request>(joins);
    DamageEverywhere<request>(leaves);
    EXPECT_EQ(DecodeAnything<request>(
                  Raw("\x82\x00\x04\x04\xcf\x00\x00\x00\x01\x00\x00\x00\x00")),
              DYN_ECORRUPT)
        << "a node ID that does not fit in 32 bits";
}

TEST(Wire, CorruptRequestsAreHandledSafely)
{
    static const Bytes key = "key", value = "value";
    request sent = {REQUEST_PUT, Slice(key), Slice(value), Slice(key), 0, 0};

    DamageEverywhere<request>(Encoded(sent));
    sent.kind = REQUEST_GET;
    DamageEverywhere<request>(Encoded(sent));
    sent.key.size = 0;
    EXPECT_EQ(DecodeAnything<request>(Encoded(sent)), DYN_ECORRUPT);
    sent.kind = static_cast<request_kind>(5);
    EXPECT_EQ(DecodeAnything<request>(Encoded(sent)), DYN_EUNKNOWN);
    EXPECT_EQ(
        DecodeAnything<request>(Raw("\x83\x00\x02\x01\xc4\x01k\x02\xc4\x01v")),
        DYN_ECORRUPT)
        << "a put without a context";
}

// ---- Replies ----

TEST(Wire, RepliesRoundTrip)
{
    static const Bytes one = "1", two, context = "c";
    const slice values[] = {Slice(one), Slice(two)};

    for (const int code : {0, int(DYN_EUNAVAILABLE), INT_MIN, INT_MAX}) {
        for (size_t count = 0; count <= 2; count++) {
            const reply sent = {code, values, count, Slice(context)};
            const Bytes bytes = Encoded(sent);
            Reply got;

            ASSERT_EQ(Decode(Slice(bytes), &got), DYN_OK);
            EXPECT_EQ(got.value.code, code);
            ASSERT_EQ(got.value.count, count);
            EXPECT_EQ(got.value.values, got.values.data());
            for (size_t i = 0; i < count; i++)
                EXPECT_EQ(Text(got.value.values[i]), Text(values[i]));
            EXPECT_EQ(Text(got.value.context), "c");
        }
    }
    EXPECT_EQ(Encoded(reply{-8, values, 2, Slice(context)}),
              Raw("\x83\x00\xf8\x01\x92\xc4\x01"
                  "1\xc4\x00\x02\xc4\x01"
                  "c"));
}

TEST(Wire, CorruptRepliesAreHandledSafely)
{
    static const Bytes one = "one", two = "two";
    const slice values[] = {Slice(one), Slice(two)};

    DamageEverywhere<Reply>(Encoded(reply{DYN_EIO, values, 2, Slice(one)}));
    DamageEverywhere<Reply>(Encoded(reply{DYN_OK, nullptr, 0, {}}));
    EXPECT_EQ(DecodeAnything<Reply>(Raw("\x83\x00\xce\x80\x00\x00\x00\x01\x90"
                                        "\x02\xc4\x00")),
              DYN_ECORRUPT)
        << "a code of 2^31";
}

TEST(Wire, TheNumberOfValuesInAReplyIsBounded)
{
    static const Bytes one = "v";
    const std::vector<slice> values(REPLY_VALUES_MAX + 1, Slice(one));
    Reply got;

    EXPECT_EQ(
        Decode(Slice(Encoded(reply{0, values.data(), REPLY_VALUES_MAX, {}})),
               &got),
        DYN_OK);
    EXPECT_EQ(got.value.count, size_t(REPLY_VALUES_MAX));
    EXPECT_EQ(Decode(Slice(Encoded(
                         reply{0, values.data(), REPLY_VALUES_MAX + 1, {}})),
                     &got),
              DYN_ECORRUPT);
}

TEST(Wire, AReplyHasValuesAndAContextThoughBothMayBeEmpty)
{
    EXPECT_EQ(DecodeAnything<Reply>(Raw("\x83\x00\x00\x01\x90\x02\xc4\x00")),
              DYN_OK);
    EXPECT_EQ(DecodeAnything<Reply>(Raw("\x82\x00\x00\x02\xc4\x00")),
              DYN_ECORRUPT);
    EXPECT_EQ(DecodeAnything<Reply>(Raw("\x82\x00\x00\x01\x90")), DYN_ECORRUPT);
    EXPECT_EQ(DecodeAnything<Reply>(Raw("\x81\x00\x00")), DYN_ECORRUPT);
}

// ---- The cursor ----

TEST(Wire, ACursorDoesNotAdvanceOverATruncatedValue)
{
    const std::vector<Bytes> truncated = {Raw("\xc4\x05"
                                              "1234"),
                                          Raw("\xc5\x00\x01"),
                                          Raw("\xc6\xff\xff\xff\xff"),
                                          Raw("\xcd\x01"),
                                          Raw("\xd1\x01"),
                                          Raw("\xdc\x00"),
                                          Raw("\x92\xc0"),
                                          Raw("\x82\xc0\xc0\xc0"),
                                          Raw("")};

    for (const Bytes &bytes : truncated) {
        const Exact exact(bytes);
        cursor in = cursor_begin(exact.Get());
        uint64_t positive;
        int64_t number;
        uint32_t count;
        slice read;
        const char *begin = in.at;

        EXPECT_FALSE(cursor_bytes(&in, &read));
        EXPECT_FALSE(cursor_uint(&in, &positive));
        EXPECT_FALSE(cursor_int(&in, &number));
        EXPECT_FALSE(cursor_array(&in, &count));
        EXPECT_FALSE(cursor_map(&in, &count));
        EXPECT_FALSE(cursor_skip(&in));
        EXPECT_EQ(in.at, begin);
    }
}

// Deep nesting must not overflow the stack, and bogus element counts must not
// slow down skipping.
TEST(Wire, SkippingIsLinearHoweverDeepTheNesting)
{
    const size_t depth = 1 << 20;
    Bytes deep(depth, '\x91'); // nested one-element arrays
    cursor in = cursor_begin(Slice(deep));

    EXPECT_FALSE(cursor_skip(&in))
        << "the innermost array's element is missing";
    EXPECT_EQ(in.at, deep.data());
    deep += '\xc0';
    in = cursor_begin(Slice(deep));
    EXPECT_TRUE(cursor_skip(&in));
    EXPECT_TRUE(cursor_at_end(&in));

    Bytes wide; // nested arrays that each claim 65,535 elements
    for (int i = 0; i < 10000; i++)
        wide += Raw("\xdc\xff\xff");
    in = cursor_begin(Slice(wide));
    EXPECT_FALSE(cursor_skip(&in));
    in = cursor_begin({nullptr, 0});
    EXPECT_FALSE(cursor_skip(&in));
}

} // namespace
