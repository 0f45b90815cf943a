#include "starter/ring.c"

static int one __attribute__((section("kept")));
static int two __attribute__((section(".rodata.kept,\"aw\",@progbits#")));
static int three __attribute__((section(".data.rel.ro.kept")));
static volatile const int four = 4;
_Thread_local int five;
int six __attribute__((common));

int count(void);
int count(void)
{
    return one++ + two++ + three++ + (*(int *)&four)++ + five++ + six++;
}
