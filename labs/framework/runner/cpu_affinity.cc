#include "runner/cpu_affinity.h"

#include "judge/support/format.h"

#include <cstddef>
#include <cstring>
#include <sched.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

namespace judge
{
namespace
{

// Tries to claim `name` by binding an abstract socket to it. On success, the
// socket stays open until the process exits.
bool ClaimSocketName(const std::string &name)
{
    sockaddr_un address = {};
    const int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

    address.sun_family = AF_UNIX;
    std::memcpy(address.sun_path + 1, name.data(), name.size());
    const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) +
                                             1 + name.size());
    if (fd >= 0 && bind(fd, reinterpret_cast<sockaddr *>(&address), size) == 0)
        return true;
    close(fd);
    return false;
}

} // namespace

void PinToOneCore(const std::string &name)
{
    cpu_set_t allowed, core;
    const int current = sched_getcpu();

    if (current < 0 || sched_getaffinity(0, sizeof allowed, &allowed) != 0)
        return;
    for (int i = 0; i < CPU_SETSIZE; i++) {
        const int next = (current + i) % CPU_SETSIZE;

        if (!CPU_ISSET(next, &allowed) ||
            !ClaimSocketName(Format("{}-core-{}", name, next)))
            continue;
        CPU_ZERO(&core);
        CPU_SET(next, &core);
        sched_setaffinity(0, sizeof core, &core);
        return;
    }
}

} // namespace judge
