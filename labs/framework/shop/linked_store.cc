// linked_store.cc: runs the store that is linked into this executable, instead
// of starting hosts for its nodes. This applies to real nodes too, because they
// re-execute this program.
//
// This is safe in lab 5's judge, which links the trusted reference store. `make
// shop` links the student's store, but is never used for grading.
// dynamo-cluster runs its nodes in hosts, so it must not link this file.
#include "shop/counted_node.h"

// A package has no store for an architecture that it was not built for. Only
// the shop's tests fail in that case.
extern "C" [[gnu::weak]] const program *const lab_programs[] = {nullptr};

namespace judge
{

[[maybe_unused]] static const bool uses_linked_store =
    (SetCountedNodeFactory(MakeDirectNode), true);

} // namespace judge
