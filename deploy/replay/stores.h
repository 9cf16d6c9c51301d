/* Reads the stores of a running chain from its `chain.json`.
 *
 * The replay tool needs each store's URL and the token of one lane, to call the store as a till. */
#ifndef TRIB_REPLAY_STORES_H
#define TRIB_REPLAY_STORES_H

#include <stddef.h>
#include <stdint.h>

#define SHOPS_MAX 20000

struct shop {
	char *code;
	char *url;
	char *token; /* of a lane */
};

struct shops {
	char *path; /* of chain.json */
	struct shop *shops; /* by code */
	size_t n_shops;
};

/* Read DIR/chain.json. 0, or -1 after saying on stderr what is wrong. */
int shops_load(struct shops *s, const char *dir) __attribute__((warn_unused_result));

/* Read the file again for new URLs and tokens; a file that cannot be read changes nothing. */
void shops_reload(struct shops *s);

void shops_finish(struct shops *s);

/* Index of the store, or -1. */
int shops_find(const struct shops *s, const char *code);

#endif
