/* Reads the stores of a running chain from its `chain.json`.
 *
 * The replay tool needs each store's URL and the token of one lane, to call the store as a till. */
#ifndef TRIB_REPLAY_STORES_H
#define TRIB_REPLAY_STORES_H

#include <stddef.h>
#include <stdint.h>

#define STORES_MAX 20000

struct store {
	char *code;
	char *url;
	char *token; /* of a lane */
};

struct stores {
	char *path; /* of chain.json */
	struct store *stores; /* by code */
	size_t n_stores;
};

/* Read DIR/chain.json. 0, or -1 after saying on stderr what is wrong. */
int stores_load(struct stores *s, const char *dir) __attribute__((warn_unused_result));

/* Read the file again for new URLs and tokens; a file that cannot be read changes nothing. */
void stores_reload(struct stores *s);

void stores_finish(struct stores *s);

/* Index of the store, or -1. */
int stores_find(const struct stores *s, const char *code);

#endif
