// actor_text.h: formats the actor IDs in clocks and dots.
#pragma once

#include "judge/support/lab_file.h"

#include <cstdint>
#include <string>

namespace judge
{

// Lab 4 packs a node, a disk and a generation into an actor ID (handoff.h),
// which is shown as in "6/disk1/gen2". A node's first actor ID is its node ID.
// Lab 3's tests use large node IDs, which have no such fields.
inline std::string ActorText(uint64_t actor)
{
    constexpr uint64_t kNodes = 1 << 10, kGenerations = 1 << 14;

    if (actor < kNodes || TheLab().id == "lab3")
        return std::to_string(actor);
    return std::to_string(actor % kNodes) + "/disk" +
           std::to_string(actor / kNodes / kGenerations + 1) + "/gen" +
           std::to_string(actor / kNodes % kGenerations);
}

} // namespace judge
