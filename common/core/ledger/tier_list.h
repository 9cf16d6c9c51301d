/* A set of tiers' names, in the order in which they were added. */
#ifndef TRIB_CORE_TIER_LIST_H
#define TRIB_CORE_TIER_LIST_H

#include <stdbool.h>
#include <stddef.h>

#define TIER_LIST_MAX 64 /* also the most tiers of a rule set */
#define TIER_NAME_BYTES 32 /* with NUL */
#define TIER_LIST_TEXT_BYTES (TIER_LIST_MAX * TIER_NAME_BYTES)

struct tier_list {
	size_t n;
	char names[TIER_LIST_MAX][TIER_NAME_BYTES];
};

/* Add a name, unless it is NULL, empty, too long or in the list already, or the list is full. */
void tier_list_add(struct tier_list *l, const char *name);

/* Make the list of these n names. */
void tier_list_init(struct tier_list *l, char *const *names, size_t n);

/* Point to each name, as a repeated field of protobuf does. Returns their number. */
size_t tier_list_borrow(struct tier_list *l, char *ret[TIER_LIST_MAX]);

/* True if both have the same names, in any order. */
bool tier_list_is_same(const struct tier_list *x, const struct tier_list *y);

/* The form in which SQL gets and returns a list: the names with a line feed between them. */
void tier_list_format(const struct tier_list *l, char ret[TIER_LIST_TEXT_BYTES]);
void tier_list_parse(const char *text, struct tier_list *ret);

/* True if a peer's names are valid text, and fit into a list. */
bool tier_names_are_valid(char *const *names, size_t n);

#endif
