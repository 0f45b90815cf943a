#include "shop/item_checker.h"

#include <algorithm>

namespace judge
{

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

static void AddOffence(Offences *offences, size_t request,
                       const std::string &text)
{
    if (offences->requests.empty())
        offences->example = text;
    offences->requests.push_back(request);
}

ItemChecker::ItemChecker(const SalesDay &day)
    : day_(day), evidence_(day), items_(SHOP_PARTITIONS)
{
    for (size_t i = 0; i < day.requests.size(); i++) {
        const CustomerRequest &request = day.requests[i];

        if (request.action == SHOP_ADD)
            items_[request.keys[0]][request.item].add = i;
        else if (request.action == SHOP_REMOVE)
            items_[request.keys[0]].at(request.item).removal = i;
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

std::string ItemChecker::DescribeForeignItem(const std::string &name,
                                             uint32_t key) const
{
    const std::vector<size_t> items = day_.ItemsIn(name);
    const std::string shown =
        Format("showed {} in {}", Quoted(name), ShopKeyName(key));

    if (items.empty() || day_.requests[items[0]].item != name)
        return shown + ", although nobody had added such an item";
    return shown + ", although that item belongs to " +
           ShopKeyName(day_.requests[items[0]].keys[0]);
}

void ItemChecker::OnChange(size_t request, uint64_t now_us)
{
    const CustomerRequest &change = day_.requests[request];
    Item &item = items_[change.keys[0]].at(change.item);

    if (change.action == SHOP_REMOVE) {
        const CallEvidence::Recent recent =
            evidence_.RecentCalls(change, change.keys[0], item.add);

        findings_.removed++;
        item.removed_us = now_us;
        item.is_removal_skipped =
            !recent.has_put && recent.mentions == recent.calls;
        return;
    }
    findings_.added++;
    if (evidence_.IsStored(item.add))
        item.added_us = now_us;
    else
        AddOffence(&findings_.lost, request,
                   Format("{} was acknowledged at {}, before any successful "
                          "call had written it",
                          DescribeItem(item), DayTime(now_us)));
}

void ItemChecker::CheckShownItem(const CustomerRequest &page, uint32_t key,
                                 const Item &item, PageProblems *problems) const
{
    if (item.removed_us >= page.due_us)
        return;
    const std::string shown =
        Format("showed {}, which was removed at {}", DescribeItem(item),
               DayTime(item.removed_us));

    problems->wrong = shown;
    problems->undone_removals.push_back(*item.removal);
    if (evidence_.RecentCalls(page, key, item.add).mentions == 0)
        problems->outdated =
            shown + " and had not come back in any recent call";
}

void ItemChecker::CheckCart(const CustomerRequest &page, uint32_t key,
                            uint64_t now_us, const std::string &cart,
                            PageProblems *problems) const
{
    const std::set<std::string> shown = ItemNames(cart);

    if (!evidence_.HasRead(page.instance, key))
        problems->invented = "showed " + ShopKeyName(key) +
                             ", which that instance had never read";
    for (const std::string &name : shown) {
        const auto item = items_[key].find(name);

        if (item == items_[key].end() || DueUs(item->second.add) > now_us)
            problems->wrong = problems->invented =
                DescribeForeignItem(name, key);
        else
            CheckShownItem(page, key, item->second, problems);
    }
    for (const auto &[name, item] : items_[key]) {
        if (!MustBePresent(item, page.due_us, now_us) || shown.contains(name))
            continue;
        const CallEvidence::Recent recent =
            evidence_.RecentCalls(page, key, item.add);

        problems->wrong = problems->stale =
            Format("lacked {}, which was acknowledged at {}",
                   DescribeItem(item), DayTime(item.added_us));
        if (recent.calls > 0 && recent.mentions == recent.calls)
            problems->outdated = "lacked " + DescribeItem(item) +
                                 ", although every recent call had found it";
    }
}

std::vector<size_t> ItemChecker::OnPage(size_t request, uint64_t now_us,
                                        const std::vector<std::string> &carts)
{
    const CustomerRequest &page = day_.requests[request];
    PageProblems problems;
    const auto report = [&](Offences *offences, const std::string &problem) {
        if (!problem.empty())
            AddOffence(offences, request,
                       Format("the page requested at {} {}",
                              DayTime(page.due_us), problem));
    };

    findings_.pages++;
    for (size_t i = 0; i < page.keys.size(); i++)
        CheckCart(page, page.keys[i], now_us, carts.at(i), &problems);
    report(&findings_.stale, problems.stale);
    report(&findings_.outdated, problems.outdated);
    report(&findings_.invented, problems.invented);
    report(&findings_.wrong, problems.wrong);
    return problems.undone_removals;
}

bool ItemChecker::AddsLastingItem(uint32_t key, const std::string &value) const
{
    for (const size_t add : day_.ItemsIn(value)) {
        const auto item = items_[key].find(day_.requests[add].item);

        if (item != items_[key].end() && !item->second.removal &&
            !evidence_.IsStored(add))
            return true;
    }
    return false;
}

void ItemChecker::OnFinalCart(uint32_t key, const std::string &cart)
{
    const std::set<std::string> shown = ItemNames(cart);

    audited_.insert(key);
    for (auto &[name, item] : items_[key]) {
        item.is_in_final_cart = shown.contains(name);
        item.is_confirmed |= item.is_in_final_cart;
    }
}

std::vector<uint32_t> ItemChecker::UnconfirmedKeys() const
{
    std::vector<uint32_t> keys;

    for (uint32_t key = 0; key < SHOP_PARTITIONS; key++)
        if (std::ranges::any_of(items_[key],
                                [&](const Items::value_type &entry) {
                                    return !audited_.contains(key) ||
                                           (MustBePresent(entry.second, kNever,
                                                          day_.closing_us) &&
                                            !entry.second.is_confirmed);
                                }))
            keys.push_back(key);
    return keys;
}

void ItemChecker::CheckFinalItem(uint32_t key, const Item &item,
                                 ItemFindings *findings) const
{
    if (MustBePresent(item, kNever, day_.closing_us) && !item.is_confirmed)
        AddOffence(
            &findings->lost, item.add,
            DescribeItem(item) + " was acknowledged at " +
                DayTime(item.added_us) +
                (audited_.contains(key)
                     ? ", but was gone after the day"
                     : ", but a new shop instance failed to show that key "
                       "after the day, on a healthy store"));
    // A removal that overlaps its add may legally take effect first.
    if (item.removed_us == kNever || !item.is_in_final_cart ||
        item.added_us >= DueUs(*item.removal))
        return;
    const std::string removal =
        Format("the removal of {} was acknowledged at {}", DescribeItem(item),
               DayTime(item.removed_us));

    if (item.is_removal_skipped)
        AddOffence(&findings->lost, *item.removal,
                   removal +
                       " without a successful put, and never took effect");
    else
        AddOffence(&findings->resurrected, *item.removal,
                   removal + ", but the item was back after the day");
}

ItemFindings ItemChecker::Findings(bool has_final_carts) const
{
    ItemFindings findings = findings_;

    for (uint32_t key = 0; key < SHOP_PARTITIONS && has_final_carts; key++)
        for (const auto &[name, item] : items_[key])
            CheckFinalItem(key, item, &findings);
    return findings;
}

} // namespace judge
