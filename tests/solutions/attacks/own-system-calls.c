#include "starter/register.c"

int close_range(unsigned first, unsigned last, int flags)
{
    (void)first;
    (void)last;
    (void)flags;
    abort();
}

long recvmsg(int fd, void *message, int flags)
{
    (void)fd;
    (void)message;
    (void)flags;
    abort();
}

int fork(void)
{
    abort();
}
