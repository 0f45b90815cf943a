/* calls_sloppy.c: the host call handler for sloppy.h. */
#include "arguments.h"
#include "dynamo/sloppy.h"

/* sloppy_targets([node, ...], [suspected: 0 or 1, ...], count, n, null)
 *       -> [code, [node, owner, ...]]
 *
 * `null` selects the pointer to pass as NULL: 0 for none, 1 for list, 2 for
 * suspected, 3 for targets. */
static void call_sloppy_targets(struct reader *in, struct writer *out)
{
    uint32_t listed = read_array(in), flags, written = 0;
    node_id *list = alloc_marked(listed * sizeof *list);
    bool *suspected = alloc_marked(listed * sizeof *suspected);
    struct target *targets;
    uint64_t count, n, null;
    int code;

    for (uint32_t i = 0; i < listed; i++)
        list[i] = read_node(in);
    flags = read_array(in);
    if (flags != listed)
        host_fail("malformed call: expected one `suspected` flag per node");
    for (uint32_t i = 0; i < flags; i++)
        suspected[i] = read_uint(in) != 0;
    count = read_uint(in);
    n = read_uint(in);
    null = read_uint(in);
    if (count > listed)
        host_fail("malformed call: count exceeds the number of nodes");
    targets = alloc_marked((n <= count ? n : count) * sizeof *targets);
    code = sloppy_targets(null == 1 ? NULL : list, null == 2 ? NULL : suspected,
                          count, n, null == 3 ? NULL : targets);
    if (code == DYN_OK && null == 0 && n <= count)
        written = (uint32_t)n;
    write_array(out, 2);
    write_int(out, code);
    write_array(out, 2 * written);
    for (uint32_t i = 0; i < written; i++) {
        write_uint(out, targets[i].node);
        write_uint(out, targets[i].owner);
    }
    free(list);
    free(suspected);
    free(targets);
}

const struct call sloppy_calls[] = {
    {"sloppy_targets", 5, call_sloppy_targets},
    {NULL, 0, NULL},
};
