// item_checker.h: checks the shop's replies against the rules on items and
// pages.
#pragma once

#include "shop/call_evidence.h"

namespace judge
{

// Returns the names of the items in an encoded cart (dynamo/cart.h).
std::set<std::string> ItemNames(const std::string &cart);

// Report the events in the order in which they happen.
class ItemChecker
{
  public:
    explicit ItemChecker(const SalesDay &day);

    // See CallEvidence::Add.
    void OnStored(const StoreCall &call, const std::vector<std::string> &values)
    {
        evidence_.Add(call, values);
    }
    // The shop has replied DYN_OK to a change, or to a page. OnPage returns the
    // removal requests whose items still appear on the page.
    void OnChange(size_t request, uint64_t now_us);
    std::vector<size_t> OnPage(size_t request, uint64_t now_us,
                               const std::vector<std::string> &carts);

    // Returns whether a put would be the first to store an item that no
    // customer ever removes.
    bool AddsLastingItem(uint32_t key, const std::string &value) const;

    // Reports a key's contents after the day, as a new shop instance shows it.
    void OnFinalCart(uint32_t key, const std::string &cart);
    // Returns the keys that have not been shown yet, or lacked an item.
    std::vector<uint32_t> UnconfirmedKeys() const;

    // `has_final_carts` is false if the day was cut short, in which case the
    // contents of the store are not judged.
    ItemFindings Findings(bool has_final_carts) const;

  private:
    struct Item {
        size_t add;                    // the index of its request
        std::optional<size_t> removal; // likewise
        // The times of the acknowledgements.
        uint64_t added_us = kNever, removed_us = kNever;
        // Set if the removal was acknowledged although the item was stored, and
        // without a put.
        bool is_removal_skipped = false;
        // Whether it appeared in any final cart, and in the latest one.
        bool is_confirmed = false, is_in_final_cart = false;
    };
    using Items = std::map<std::string, Item>; // by name

    // Descriptions of a page's first problem of each kind, or empty strings.
    struct PageProblems {
        std::string wrong, stale, outdated, invented;
        std::vector<size_t> undone_removals;
    };

    uint64_t DueUs(size_t request) const;
    // Returns whether the item must be in its cart throughout this period.
    bool MustBePresent(const Item &item, uint64_t from_us,
                       uint64_t to_us) const;
    std::string DescribeItem(const Item &item) const;
    std::string DescribeForeignItem(const std::string &name,
                                    uint32_t key) const;
    void CheckShownItem(const CustomerRequest &page, uint32_t key,
                        const Item &item, PageProblems *problems) const;
    void CheckCart(const CustomerRequest &page, uint32_t key, uint64_t now_us,
                   const std::string &cart, PageProblems *problems) const;
    void CheckFinalItem(uint32_t key, const Item &item,
                        ItemFindings *findings) const;

    const SalesDay &day_;
    CallEvidence evidence_;
    std::vector<Items> items_;   // by key
    std::set<uint32_t> audited_; // keys
    ItemFindings findings_;
};

} // namespace judge
