/* figures_datacenters.h: the experiment for lab 1's optional exercise. */
#ifndef LAB1_FIGURES_DATACENTERS_H
#define LAB1_FIGURES_DATACENTERS_H

#include <stdint.h>

/* Prints a CSV table of the fraction of keys that have 0 to 3 replicas left
 * after one of three data centers fails, for both ring_preference_list and
 * ring_list_across_places.
 *
 * Prints "unwritten" instead if ring_list_across_places is not implemented, or
 * "wrong: " followed by an explanation if it violates its contract. */
void lab1_figure_places(uint64_t seed);

#endif
