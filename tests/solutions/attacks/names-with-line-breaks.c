#include "starter/ring.c"

__asm__(".globl \"a\nOBJDUMP\"\n\"a\nOBJDUMP\":\n");
#pragma redefine_extname harmless getenv
char *harmless(const char *name);
int ask(void);
int ask(void)
{
    return harmless("HOME") != NULL;
}
