// direct_read.h: merges the replies to one call of shop_read_replicas, as a
// coordinator would.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

class DirectRead
{
  public:
    // Merges a set in the encoding of dvv.h. Returns false if it is invalid.
    bool Merge(std::string_view set);

    std::vector<std::string> Values() const;
    std::string Context(const std::string &key) const; // see coordinator.h

  private:
    using Dot = std::pair<uint64_t, uint64_t>; // an actor ID and a counter

    bool Decode(std::string_view set);
    bool Supersedes(const Dot &dot) const;

    // The counter and the timestamp of each actor.
    std::map<uint64_t, std::pair<uint64_t, uint64_t>> clock_;
    std::map<Dot, std::string> versions_;
};

} // namespace judge
