/* Test fixture for ingest.h: an ingest core with three stores, and helpers that build batches. */
#ifndef TRIB_TESTS_INGEST_FIXTURE_H
#define TRIB_TESTS_INGEST_FIXTURE_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "hq/core/ingest.h"

#define DAY 20780
#define NOW_MS INT64_C(1795392000000)

struct fixture {
	struct ingest *g;
	void *memory;
	uint64_t seq[3]; /* entries made so far, by stream */
	uint8_t head[3][HEAD_BYTES]; /* after them */
	uint64_t rules_version; /* that the next entries name; 0: none */
};

/* A batch that is being filled: one allocation for the batch, its table of items, their heads and
 * bytes. */
struct builder {
	struct ingest_batch *b;
	ProtobufCBinaryData *items;
	uint8_t (*heads)[HEAD_BYTES];
	uint8_t *next;
};

/* cmocka's setup and teardown; *state is a struct fixture with stores 101 to 103. */
int ingest_setup(void **state);
int ingest_teardown(void **state);

struct builder batch_of(struct fixture *f, uint32_t stream);
void add_bytes(struct fixture *f, struct builder *w, const void *bytes, size_t len);

/* Number, date and pack e as the next entry of the batch's stream. */
void add_entry(struct fixture *f, struct builder *w, Trib__V1__Entry *e);

void name_account(const char *card, uint8_t id[ACCOUNT_ID_BYTES]);

/* Set the encrypted and the masked number. They are valid until the next call. */
void name_card(const char *card, Trib__V1__AccountOpened *opened);
void add_opening(struct fixture *f, struct builder *w, const char *card);

/* Add a cash top-up of `paid`, whose lot claims a principal of `claimed`. */
void add_top_up(struct fixture *f, struct builder *w, const char *card, int64_t paid,
		int64_t claimed);

/* Commit the group that was built first; returns the number of batches released. */
size_t book(struct fixture *f);
size_t free_all(struct ingest_batch *released);

#endif
