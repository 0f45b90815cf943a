/* calls_detector.c: host call handlers for detector.h. */
#include "dynamo/detector.h"
#include "handles.h"
#include "out_parameters.h"

DEFINE_HANDLES(static, detector)

/* detector_open(detector, config: nil or 0, patience_ms, probe_ms,
 *               probe_most_ms) -> [code, created] */
static void call_detector_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct detector_config config;
    struct detector *created = NULL;
    bool null_config = read_null_request(in);
    int code;

    config.patience_ms = (uint32_t)read_uint(in);
    config.probe_ms = (uint32_t)read_uint(in);
    config.probe_most_ms = (uint32_t)read_uint(in);
    code = detector_open(place.nowhere ? NULL : &created,
                         null_config ? NULL : &config);
    answer_detector(out, place, code, created);
}

/* detector_asked(detector, node, now) -> [code] */
static void call_detector_asked(struct reader *in, struct writer *out)
{
    struct detector *detector = read_detector(in);
    node_id node = read_node(in);

    answer_code(out, detector_asked(detector, node, read_uint(in)));
}

/* detector_asked_many(detector, node, now, count) -> [code]
 *
 * Stops at the first error. */
static void call_detector_asked_many(struct reader *in, struct writer *out)
{
    struct detector *detector = read_detector(in);
    node_id node = read_node(in);
    uint64_t now = read_uint(in), count = read_uint(in);
    int code = DYN_OK;

    for (; count > 0 && code == DYN_OK; count--)
        code = detector_asked(detector, node, now);
    answer_code(out, code);
}

/* detector_heard(detector, node, now) -> [code] */
static void call_detector_heard(struct reader *in, struct writer *out)
{
    struct detector *detector = read_detector(in);
    node_id node = read_node(in);

    answer_code(out, detector_heard(detector, node, read_uint(in)));
}

/* detector_suspects(detector, node, now) -> [suspected] */
static void call_detector_suspects(struct reader *in, struct writer *out)
{
    struct detector *detector = read_detector(in);
    node_id node = read_node(in);

    write_array(out, 1);
    write_bool(out, detector_suspects(detector, node, read_uint(in)));
}

/* detector_due(detector, now, capacity, null)
 *     -> [code, count, [node, ...], count untouched]
 *
 * `null` selects the pointer to pass as NULL: 0 for none, 1 for nodes, 2 for
 * count. */
static void call_detector_due(struct reader *in, struct writer *out)
{
    struct detector *detector = read_detector(in);
    uint64_t now = read_uint(in);
    size_t capacity = read_uint(in), listed = 0;
    uint64_t null = read_uint(in);
    node_id *nodes = alloc_marked(capacity * sizeof *nodes);
    size_t *count = alloc_marked(sizeof *count);
    int code = detector_due(detector, now, null == 1 ? NULL : nodes, capacity,
                            null == 2 ? NULL : count);
    bool counted = !is_still_marked(count, sizeof *count);

    if (code == DYN_OK && counted)
        listed = *count < capacity ? *count : capacity;
    write_array(out, 4);
    write_int(out, code);
    write_uint(out, counted ? *count : 0);
    write_nodes(out, nodes, listed);
    write_bool(out, !counted);
    free(count);
    free(nodes);
}

/* detector_next(detector, time: nil or 0) -> [code, time, untouched] */
static void call_detector_next(struct reader *in, struct writer *out)
{
    struct detector *detector = read_detector(in);
    struct result at = read_result(in, sizeof(uint64_t));
    int code = detector_next(detector, place_of(at));

    answer_one(out, code, at, answer_us);
}

const struct call detector_calls[] = {
    {"detector_open", 5, call_detector_open},
    {"detector_close", 1, call_detector_close},
    {"detector_asked", 3, call_detector_asked},
    {"detector_asked_many", 4, call_detector_asked_many},
    {"detector_heard", 3, call_detector_heard},
    {"detector_suspects", 3, call_detector_suspects},
    {"detector_due", 4, call_detector_due},
    {"detector_next", 2, call_detector_next},
    {NULL, 0, NULL},
};
