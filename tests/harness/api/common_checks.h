// common_checks.h: all checks that hold for every function of the contracts.
#pragma once

#include "harness/api/contract_checks.h"
#include "harness/api/null_calls.h"
