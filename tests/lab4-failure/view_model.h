// view_model.h: reference model for view.h. It keeps a set of changes and scans
// the set for every query.
#pragma once

#include "lab4-failure/student_view.h"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace judge
{

class ViewModel
{
  public:
    // Decodes a view. Returns nullopt if the encoding is invalid.
    static std::optional<ViewModel> Read(const std::string &bytes);

    int Join(node_id by, node_id node, uint32_t weight);
    int Leave(node_id by, node_id node);
    void Merge(const ViewModel &from)
    {
        changes_.insert(from.changes_.begin(), from.changes_.end());
    }
    Changes All() const
    {
        return {changes_.begin(), changes_.end()};
    }
    std::vector<node_id> Members() const;
    std::string Bytes() const;

  private:
    std::set<Change> changes_;

    int Add(Change change);
    bool IsMember(node_id node) const;
};

// Encodes a list of changes as given, without validating or sorting it.
std::string ViewBytesOf(const Changes &changes);

// Returns the members of a ring after applying these changes to it.
std::vector<node_id> RingMembers(const ring_config &config,
                                 const Changes &changes);

// Checks that two rings have the same members, weights and placement.
void ExpectSamePlacement(Trial &t, const SeenRing &seen, const SeenRing &right);

// Applies each call to both the student's view and the model.
struct ViewTwin {
    explicit ViewTwin(Trial &trial) : t(&trial), view(trial)
    {
    }
    // Creates the student's view by passing the encoded changes to view_decode,
    // as if they came from another node.
    ViewTwin(Trial &trial, const Changes &changes);

    void Join(node_id by, node_id node, uint32_t weight = 1);
    void Leave(node_id by, node_id node);
    void Merge(const ViewTwin &from);
    // Checks the view's changes, members, encoding and hash against the model.
    void ExpectMatchesModel(const std::string &when) const;
    // Checks only the changes and the members.
    void ExpectChanges(const std::string &when) const;
    // Checks that view_ring builds the same ring as applying the changes
    // directly.
    void ExpectRing(const ring_config &config) const;

    Trial *t;
    StudentView view;
    ViewModel model;
};

} // namespace judge
