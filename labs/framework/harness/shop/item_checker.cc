#include "harness/shop/item_checker.h"

#include <algorithm>

namespace judge
{
namespace
{

// Returns the names of the items in an encoded cart (dynamo/cart.h).
std::set<std::string> ItemNames(const std::string &cart)
{
    std::set<std::string> names;

    for (size_t begin = 0; begin < cart.size();) {
        const size_t end = std::min(cart.find(' ', begin), cart.size());
        const std::string entry = cart.substr(begin, end - begin);

        names.insert(entry.substr(0, entry.find('=')));
        begin = end + 1;
    }
    return names;
}

void AddOffence(Offences *offences, size_t request, const std::string &text)
{
    if (offences->requests.empty())
        offences->example = text;
    offences->requests.push_back(request);
}

} // namespace

std::string DayTime(uint64_t us)
{
    const uint64_t ms = us / kUsPerMs;

    return std::to_string(ms / 1000) + "." +
           std::to_string(1000 + ms % 1000).substr(1) + " s";
}

ItemChecker::ItemChecker(const SalesDay &day)
    : day_(day), items_(SHOP_PARTITIONS), unstored_(SHOP_PARTITIONS)
{
    for (size_t i = 0; i < day.requests.size(); i++) {
        const CustomerRequest &request = day.requests[i];

        if (request.action == SHOP_ADD) {
            items_[request.keys[0]][request.item].add = i;
            unstored_[request.keys[0]].insert(request.item);
        } else if (request.action == SHOP_REMOVE) {
            items_[request.keys[0]].at(request.item).removal = i;
        }
    }
}

uint64_t ItemChecker::DueUs(size_t request) const
{
    return day_.requests[request].due_us;
}

bool ItemChecker::MustBePresent(const Item &item, uint64_t from_us,
                                uint64_t to_us) const
{
    return item.added_us < from_us &&
           (!item.removal || DueUs(*item.removal) > to_us);
}

std::string ItemChecker::DescribeItem(const Item &item) const
{
    const CustomerRequest &add = day_.requests[item.add];

    return add.item + " in " + ShopKeyName(add.keys[0]);
}

void ItemChecker::OnStored(const StoreCall &call,
                           const std::vector<std::string> &values)
{
    std::set<std::string> &unstored = unstored_[call.key];

    if (!call.is_put)
        read_.emplace(call.instance, call.key);
    for (const std::string &value : values)
        for (auto name = unstored.begin(); name != unstored.end();) {
            Item &item = items_[call.key].at(*name);

            item.is_stored = DueUs(item.add) <= call.done_us &&
                             value.find(*name) != std::string::npos;
            name = item.is_stored ? unstored.erase(name) : std::next(name);
        }
}

void ItemChecker::OnChange(size_t request, uint64_t now_us)
{
    const CustomerRequest &change = day_.requests[request];
    Item &item = items_[change.keys[0]].at(change.item);

    if (change.action == SHOP_REMOVE) {
        findings_.removed++;
        item.removed_us = now_us;
        return;
    }
    findings_.added++;
    if (item.is_stored)
        item.added_us = now_us;
    else
        AddOffence(&findings_.lost, request,
                   DescribeItem(item) + " was acknowledged at " +
                       DayTime(now_us) +
                       ", before any successful call had written it");
}

std::string ItemChecker::FindInvented(size_t request, uint32_t key,
                                      uint64_t now_us,
                                      const std::set<std::string> &shown) const
{
    if (read_.count({day_.requests[request].instance, key}) == 0)
        return "showed " + ShopKeyName(key) +
               ", which that instance had never read";
    for (const std::string &name : shown) {
        const auto item = items_[key].find(name);

        if (item == items_[key].end() || DueUs(item->second.add) > now_us)
            return "showed " + Quoted(name) + ", which nobody had added to " +
                   ShopKeyName(key);
    }
    return "";
}

std::string ItemChecker::FindMissing(size_t request, uint32_t key,
                                     uint64_t now_us,
                                     const std::set<std::string> &shown) const
{
    for (const auto &[name, item] : items_[key])
        if (MustBePresent(item, DueUs(request), now_us) &&
            shown.count(name) == 0)
            return "lacked " + DescribeItem(item) +
                   ", which was acknowledged at " + DayTime(item.added_us);
    return "";
}

void ItemChecker::OnPage(size_t request, uint64_t now_us,
                         const std::vector<std::string> &carts)
{
    const std::vector<uint32_t> &keys = day_.requests[request].keys;
    const std::string page = "the page requested at " + DayTime(DueUs(request));
    std::string invented, missing;

    findings_.pages++;
    for (size_t i = 0; i < keys.size(); i++) {
        const std::set<std::string> shown = ItemNames(carts.at(i));

        if (invented.empty())
            invented = FindInvented(request, keys[i], now_us, shown);
        if (missing.empty())
            missing = FindMissing(request, keys[i], now_us, shown);
    }
    if (!invented.empty())
        AddOffence(&findings_.invented, request, page + " " + invented);
    if (!missing.empty())
        AddOffence(&findings_.stale, request, page + " " + missing);
}

void ItemChecker::OnFinalCart(uint32_t key, const std::string &cart)
{
    const std::set<std::string> shown = ItemNames(cart);

    audited_.insert(key);
    for (auto &[name, item] : items_[key]) {
        item.is_in_final_cart = shown.count(name) > 0;
        item.is_confirmed |= item.is_in_final_cart;
    }
}

std::vector<uint32_t> ItemChecker::UnconfirmedKeys() const
{
    std::vector<uint32_t> keys;

    for (uint32_t key = 0; key < SHOP_PARTITIONS; key++)
        if (std::any_of(items_[key].begin(), items_[key].end(),
                        [&](const Items::value_type &entry) {
                            return audited_.count(key) == 0 ||
                                   (MustBePresent(entry.second, kNever,
                                                  day_.closing_us) &&
                                    !entry.second.is_confirmed);
                        }))
            keys.push_back(key);
    return keys;
}

ItemFindings ItemChecker::Findings(bool has_final_carts) const
{
    ItemFindings findings = findings_;

    for (uint32_t key = 0; key < SHOP_PARTITIONS && has_final_carts; key++)
        for (const auto &[name, item] : items_[key]) {
            if (MustBePresent(item, kNever, day_.closing_us) &&
                !item.is_confirmed)
                AddOffence(&findings.lost, item.add,
                           DescribeItem(item) + " was acknowledged at " +
                               DayTime(item.added_us) + ", but a new shop " +
                               (audited_.count(key) > 0
                                    ? "instance did not show it after the day"
                                    : "instance failed to show that key"));
            // A removal that overlaps its add may legally take effect first.
            if (item.removed_us != kNever && item.is_in_final_cart &&
                item.added_us < DueUs(*item.removal))
                AddOffence(&findings.resurrected, *item.removal,
                           DescribeItem(item) + " was removed at " +
                               DayTime(item.removed_us) +
                               ", but was back after the day");
        }
    return findings;
}

} // namespace judge
