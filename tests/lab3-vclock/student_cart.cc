#include "lab3-vclock/student_cart.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

namespace
{

std::string ShowText(const std::string &text)
{
    const bool plain = std::ranges::all_of(
        text, [](char c) { return c >= ' ' && c <= '~' && c != '\''; });

    return plain && text.size() <= 80 ? "'" + text + "'" : ShowBytes(text);
}

} // namespace

std::string Show(const Cart &cart)
{
    std::string text;
    size_t shown = 0;

    for (const auto &[item, count] : cart) {
        if (shown++ == 12 && cart.size() > 16)
            return Format("{}, ... {} items", text, cart.size());
        text += Format("{}{} of {}", text.empty() ? "" : ", ", count,
                       ShowText(item));
    }
    return cart.empty() ? "an empty cart" : text;
}

StudentCart::StudentCart(Trial &t, const Cart &cart)
    : StudentCart(t, Unopened{})
{
    CreateOrFail("cart_open({})", {*this});
    for (const auto &[item, count] : cart)
        t.ExpectCode(DYN_OK, Add(item, count), "cart_add");
}

int StudentCart::Decode(Trial &t, const std::string &bytes,
                        std::optional<StudentCart> *cart)
{
    StudentCart created(t, Unopened{});
    const int code = created.Make("cart_decode({}, {})",
                                  {created, {ShowText(bytes), Binary(bytes)}});

    if (code == DYN_OK)
        *cart = created;
    return code;
}

int StudentCart::Reconcile(Trial &t, const std::vector<std::string> &values,
                           std::optional<StudentCart> *cart)
{
    StudentCart created(t, Unopened{});
    std::string text;
    json given = json::array();

    for (const std::string &value : values) {
        text += (text.empty() ? "" : ", ") + ShowText(value);
        given.push_back(Binary(value));
    }
    const int code = created.Make("cart_reconcile({}, {})",
                                  {created, {"{" + text + "}", given}});

    if (code == DYN_OK)
        *cart = created;
    return code;
}

int StudentCart::Add(const std::string &item, uint64_t count)
{
    return Code("cart_add({}, {}, {})",
                {*this, {ShowText(item), Binary(item)}, count});
}

int StudentCart::Remove(const std::string &item)
{
    return Code("cart_remove({}, {})", {*this, {ShowText(item), Binary(item)}});
}

uint64_t StudentCart::Count() const
{
    return Number("cart_count({})", {*this});
}

int StudentCart::At(uint64_t index, std::string *item, uint64_t *count) const
{
    const json &answer =
        Call("cart_at({}, {})", {*this, index, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);

    *item = AnswerText(answer, 1);
    *count = AnswerUint(answer, 2);
    t_->Host().Answered(code == DYN_OK ? Show(Cart{{*item, *count}})
                                       : CodeText(code));
    ExpectUntouched(*t_, code, AnswerBool(answer, 3), "cart_at");
    return code;
}

Cart StudentCart::All() const
{
    const uint64_t count = std::min<uint64_t>(Count(), 2000);
    Cart all;

    for (uint64_t i = 0; i < count; i++) {
        std::string item;
        uint64_t many;

        t_->ExpectCode(DYN_OK, At(i, &item, &many),
                       "cart_at with an index below cart_count");
        t_->Expect(all.emplace(item, many).second,
                   "each item appears in the cart only once",
                   ShowText(item) + " appears twice");
    }
    return all;
}

int StudentCart::Merge(const StudentCart &from)
{
    return Code("cart_merge({}, {})", {*this, from});
}

std::string StudentCart::Bytes() const
{
    const uint64_t length = Encode(0).length;

    t_->Expect(length < 1 << 20,
               "*length is set to the length of the encoding, even if the "
               "buffer is too small",
               std::to_string(length));
    const Encoded encoded = Encode(length);
    t_->ExpectCode(DYN_OK, encoded.code,
                   "cart_encode with a large enough buffer");
    return encoded.bytes;
}

int StudentResurfacing(Trial &t, cart_history *history)
{
    const json &answer = CallStudent(t, "cart_resurfacing()", {kNotNull});
    const int code = AnswerCode(answer, 0);
    const json &numbers = AnswerArray(answer, 4);
    std::string text;

    *history = {};
    if (code != DYN_OK) {
        t.Host().Answered(CodeText(code));
        ExpectUntouched(t, code, AnswerBool(answer, 1), "cart_resurfacing");
        return code;
    }
    history->count = AnswerUint(answer, 2);
    history->removal = AnswerUint(answer, 3);
    for (size_t i = 0;
         i < std::min<size_t>(numbers.size() / 3, CART_WRITES_MAX); i++) {
        cart_write &write = history->writes[i];

        write.read = static_cast<uint32_t>(AnswerUint(numbers, 3 * i));
        write.change = static_cast<uint32_t>(AnswerUint(numbers, 3 * i + 1));
        write.item = static_cast<uint32_t>(AnswerUint(numbers, 3 * i + 2));
        std::string read;
        for (size_t k = 0; k < CART_WRITES_MAX; k++)
            if ((write.read >> k & 1) != 0)
                read += (read.empty() ? "" : ", ") + std::to_string(k);
        text += Format("\nwrite {} has read {}, {} item {}", i,
                       read.empty() ? "nothing" : read,
                       write.change == CART_ADDS ? "adds"
                       : write.change == CART_REMOVES
                           ? "removes"
                           : Format("changes ({})", write.change),
                       write.item);
    }
    t.Host().Answered(Format("{} writes, removal {}{}", history->count,
                             history->removal, text));
    ExpectUntouched(t, code, AnswerBool(answer, 1), "cart_resurfacing");
    return code;
}

void ExpectCartNullsRefused(Trial &t)
{
    const StudentCart cart(t, {{"pen", 1}});
    const int c = cart.Handle();

    CloseNull(t, "cart");
    ExpectNullsRefused(
        t, {{"cart_open(NULL)", {nullptr}},
            {"cart_add(NULL, 'pen', 1)", {nullptr, Binary("pen"), 1}},
            {"cart_add(cart, 1 byte at NULL, 1)", {c, nullptr, 1}},
            {"cart_remove(NULL, 'pen')", {nullptr, Binary("pen")}},
            {"cart_remove(cart, 1 byte at NULL)", {c, nullptr}},
            {"cart_count(NULL)", {nullptr}, NullCall::kCount},
            {"cart_at(NULL, 0, ...)", {nullptr, 0, 0, 0}},
            {"cart_at(cart, 0, NULL, &count)", {c, 0, 1, 0}},
            {"cart_at(cart, 0, &item, NULL)", {c, 0, 0, 1}},
            {"cart_merge(NULL, cart)", {nullptr, c}},
            {"cart_merge(cart, NULL)", {c, nullptr}},
            {"cart_reconcile(NULL, values, 1)",
             {nullptr, json::array({Binary("pen=1")})}},
            {"cart_reconcile(&cart, NULL, 1)", {t.NextHandle(), nullptr}},
            {"cart_encode(NULL, ...)", {nullptr, 100, 0}},
            {"cart_encode(cart, NULL, 1, &length)", {c, nullptr, 0}},
            {"cart_encode(cart, bytes, 100, NULL)", {c, 100, 1}},
            {"cart_decode(NULL, ...)", {nullptr, Binary("pen=1")}},
            {"cart_decode(&cart, NULL, 1)", {t.NextHandle(), nullptr}},
            {"cart_resurfacing(NULL)", {nullptr}}});
}

} // namespace judge
