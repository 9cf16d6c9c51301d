/* Collects changes of members' records for one statement. After its commit, call member_news_send(). */
#ifndef TRIB_HQ_MEMBER_ROWS_H
#define TRIB_HQ_MEMBER_ROWS_H

#include "hq/io/members/member_vault.h"

enum { /* sources that are no store */
	MEMBER_EDITED = 0, /* by a person: it wins over all before it */
	MEMBER_IMPORTED = -1 /* from the old system: all else wins over it, and it is taken once */
};

struct member_rows { /* zero is empty */
	struct sqltext changes;
	char source[16];
};

/* Add a change as member_read() gives it. at_ms counts only for a store's. */
void member_rows_add(struct member_rows *t, const struct hqd *h, const uint8_t *account,
		     const json_t *change, int64_t at_ms);

/* End the list. The statement borrows t, and returns the accounts that are dealt with: never one that
 * the books lack. */
struct book_statement member_rows_statement(struct member_rows *t, int32_t source);

void member_rows_finish(struct member_rows *t);

#endif
