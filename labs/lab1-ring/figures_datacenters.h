/* figures_datacenters.h: the voluntary part of lab 1's figures. */
#ifndef LAB1_FIGURES_DATACENTERS_H
#define LAB1_FIGURES_DATACENTERS_H

#include <stdint.h>

/* Prints, as CSV, of how many keys how many replicas are left when one of three data
 * centres is lost: by ring_preference_list, and by ring_list_across_places. Prints
 * "unwritten" instead where the ring lacks the latter, and "wrong: " with a sentence
 * where it breaks its contract. */
void lab1_figure_places(uint64_t seed);

#endif
