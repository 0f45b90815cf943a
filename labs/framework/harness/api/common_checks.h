// common_checks.h: includes all checks that apply to every student function.
#pragma once

#include "harness/api/contract_checks.h"
#include "harness/api/null_calls.h"
