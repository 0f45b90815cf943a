/* call_sites.h: records the handler of an event and the call stacks of its
 * effects. Recording is off until the judge replays a failure for its
 * report. */
#ifndef HOST_CALL_SITES_H
#define HOST_CALL_SITES_H

#include "calls.h"
#include "env/observer.h"

extern const struct env_observer call_site_observer;
extern const struct call call_site_calls[];

#endif
