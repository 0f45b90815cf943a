#define detector_open starter_detector_open
#define detector_close starter_detector_close
#include "starter/detector.c"
#undef detector_open
#undef detector_close

int detector_open(struct detector **detector, const struct detector_config *)
{
    *detector = calloc(1, 1);
    return *detector == NULL ? DYN_ENOMEM : DYN_OK;
}

void detector_close(struct detector *detector)
{
    free(detector);
}
