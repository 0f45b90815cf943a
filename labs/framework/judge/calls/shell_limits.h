// shell_limits.h: keeps the shell's resource limits from changing a verdict.
#pragma once

namespace judge
{

// Sets this process's soft limits to values that hosts can run with. Throws an
// InfraError that names any hard limit that is too low.
void NormalizeShellLimits();

} // namespace judge
