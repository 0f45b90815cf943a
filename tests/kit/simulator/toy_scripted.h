/* toy_scripted.h: the "scripted" program, a node that executes small scripts.
 * The simulator's tests use it to produce any sequence of effects.
 *
 * A script is a sequence of steps separated by ';'. Braces enclose a nested
 * script. The steps are:
 *
 *     put K V                 stores V under K
 *     del K                   deletes K
 *     reply [TEXT]            replies to the client
 *     note TEXT               logs TEXT
 *     send N {...}            sends the script to node N, which runs it
 *     back {...}              sends the script back to the sender
 *     say N KIND VERSION [V]  sends a message of any kind to node N
 *     timer MS {...}          runs the script after MS milliseconds
 *     every MS {...}          runs the script every MS milliseconds
 *     cancel T                cancels timer T
 *     times N {...}           runs the script N times immediately
 *     count                   logs how often this step has run since open
 *     now, random             logs the result of env_now_ms or env_random
 *     dump                    logs the contents of the store as "K=V K=V"
 *     garble                  sends a reply that cannot be decoded
 *     forget                  leaks a block of memory
 *
 * A put runs its value as a script, and open runs the script stored under
 * "boot". Scripts travel between nodes in "store" messages, which carry the ID
 * of the original request. A script can therefore return to the first node and
 * use `reply` there. A get returns the value stored under its key. open rejects
 * a configuration with f > 0. */
#ifndef WORLD_TOY_SCRIPTED_H
#define WORLD_TOY_SCRIPTED_H

#include "dynamo/program.h"

extern const struct program scripted_program;

/* Like "scripted", but reports the value stored under "role". After each reply
 * to "status?", it runs the script stored under "status". */
extern const struct program reporter_program;

#endif
