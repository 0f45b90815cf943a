// contract.h: includes the kit's C headers with C linkage, for use in the
// judge.
#pragma once

extern "C" {
#include "dynamo/env.h"
#include "dynamo/err.h"
#include "dynamo/message.h"
#include "dynamo/program.h"
#include "dynamo/ring.h"
}
