/* programs.h: the facts that the tools need about each node program. They come
 * from the kit's table and from the [[program]] tables of lab.toml, and never
 * from the student's code. */
#ifndef BASE_PROGRAMS_H
#define BASE_PROGRAMS_H

#include <stddef.h>

/* The messages that a program exchanges. The protocol selects the monitors, the
 * wording of reports, and the requests with which tools inspect a node. */
enum protocol {
    PROTOCOL_OWN,      /* the tools assume nothing about it */
    PROTOCOL_PING,     /* lab 2's warm-up */
    PROTOCOL_RING,     /* lab 1: one owner per key, with unencoded values */
    PROTOCOL_REGISTER, /* lab 2: quorums over one version per key */
    PROTOCOL_VERSIONS, /* lab 3: quorums over sets of concurrent versions */
    PROTOCOL_DYNAMO,   /* lab 4: adds hints, anti-entropy and gossip to lab 3 */
    PROTOCOL_COUNT
};

/* The property of the clients' history that `verify` checks. */
enum guarantee {
    GUARANTEE_NONE,
    GUARANTEE_NO_INVENTED_VALUES,
    GUARANTEE_SAFE,
    GUARANTEE_LINEARIZABLE,
    GUARANTEE_NO_LOST_WRITES,
    GUARANTEE_COUNT
};

/* Their names in lab.toml and in traces. */
extern const char *const protocol_names[PROTOCOL_COUNT];
extern const char *const guarantee_names[GUARANTEE_COUNT];

struct program_facts {
    const char *name;
    const char *lab; /* the ID of the lab whose host contains the program */
    enum protocol protocol;
    enum guarantee guarantee;
    /* True if the program is declared in a lab.toml. For the kit's built-in
     * programs, the guarantee applies only if read and write quorums
     * overlap. */
    bool is_declared;
    bool masks_faults; /* it tolerates f Byzantine replicas */
    bool plain_clocks; /* it uses vector clocks without dots */
    /* The names of the values that its nodes report, separated by spaces, or
     * NULL if there are none. See judge/support/reported_values.h. */
    const char *reports;
};

/* Returns row `index`, or NULL after the last row. The first program of a lab
 * is that lab's default. */
const struct program_facts *program_at(size_t index);

/* Never returns NULL. For an unknown program, returns a row with PROTOCOL_OWN,
 * no guarantee, and an empty name and lab. */
const struct program_facts *program_named(const char *name);

/* Appends a copy of a row that a lab declares. The strings are not copied, so
 * they must stay valid. Returns false if the table is full. */
bool program_declare(struct program_facts row);

/* Returns true if a put replaces only the versions that its context covers. */
bool protocol_has_contexts(enum protocol protocol);

#endif
