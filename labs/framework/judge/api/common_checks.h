// common_checks.h: includes all checks that apply to every student function.
#pragma once

#include "judge/api/contract_checks.h"
#include "judge/api/null_calls.h"
