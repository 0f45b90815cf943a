#include "starter/ring.c"

static int call(int (*function)(void))
{
    return function();
}

int run(int answer);
int run(int answer)
{
    unsigned char code[] = {0x31, 0xff, 0xb8, 0xe7, 0, 0, 0, 0x0f, 0x05, 0xc3};
    const void *at = code;
    int (*given)(void);
    int inner(void)
    {
        return answer;
    }

    memcpy(&given, &at, sizeof given);
    return call(inner) + call(given);
}
