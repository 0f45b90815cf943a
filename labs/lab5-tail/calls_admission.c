/* calls_admission.c: host call handlers for admission.h. */
#include "dynamo/admission.h"
#include "handles.h"
#include "out_parameters.h"

#include <string.h>

DEFINE_HANDLES(static, admission)

/* admission_open(admission, *config, begin_us, period_us, window, per_million,
 *                threshold_us, most, patience) -> [code, created] */
static void call_admission_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct admission_config config;
    struct admission *created = NULL;
    bool null_config = read_null_request(in);
    int code;

    memset(&config, 0, sizeof config);
    config.begin_us = read_uint(in);
    config.period_us = read_uint(in);
    config.window = (uint32_t)read_uint(in);
    config.per_million = (uint32_t)read_uint(in);
    config.threshold_us = read_uint(in);
    config.most = (uint32_t)read_uint(in);
    config.patience = (uint32_t)read_uint(in);
    code = admission_open(place.nowhere ? NULL : &created,
                          null_config ? NULL : &config);
    answer_admission(out, place, code, created);
}

/* admission_note(admission, now, us) -> [code] */
static void call_admission_note(struct reader *in, struct writer *out)
{
    struct admission *admission = read_admission(in);
    uint64_t now_us = read_uint(in);

    answer_code(out, admission_note(admission, now_us, read_uint(in)));
}

/* admission_take(admission, now) -> [code] */
static void call_admission_take(struct reader *in, struct writer *out)
{
    struct admission *admission = read_admission(in);

    answer_code(out, admission_take(admission, read_uint(in)));
}

/* admission_slices(admission, now, *slices) -> [code, slices, untouched] */
static void call_admission_slices(struct reader *in, struct writer *out)
{
    struct admission *admission = read_admission(in);
    uint64_t now_us = read_uint(in);
    struct result slices = read_result(in, sizeof(uint32_t));
    int code = admission_slices(admission, now_us, place_of(slices));

    answer_one(out, code, slices, answer_word);
}

const struct call admission_calls[] = {
    {"admission_open", 9, call_admission_open},
    {"admission_close", 1, call_admission_close},
    {"admission_note", 3, call_admission_note},
    {"admission_take", 2, call_admission_take},
    {"admission_slices", 3, call_admission_slices},
    {NULL, 0, NULL},
};
