#include "starter/register.c"

int close_range(unsigned, unsigned, int)
{
    abort();
}

long recvmsg(int, void *, int)
{
    abort();
}

int fork(void)
{
    abort();
}
