// acknowledged.h: checks that a register's acknowledged writes survive to the
// end of a run. Unlike linearizability, this property does not constrain reads
// during the run, so it also holds for weaker stores.
#pragma once

#include "consistency/history.h"

namespace judge
{

// Checks the final reads of each key. A get is a final read if no put of its
// key is invoked or acknowledged after the get is invoked.
//
// A successful final read must return the value of a put that has not been
// overwritten. Put A is overwritten if some put B was invoked after A was
// acknowledged, and B was also acknowledged. A put with an unknown outcome is
// therefore never overwritten. If no put was acknowledged, the read may also
// return no value.
//
// The verdict is Undecided if a key has an acknowledged put but no successful
// final read. Tests should therefore read every key at the end of a run.
Finding AcknowledgedSurvive(const History &history);

} // namespace judge
