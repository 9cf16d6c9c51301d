/* Turns the rows of the statements in transactions.sql into transactions, and these into JSON. */
#ifndef TRIB_HQ_TRANSACTION_JSON_H
#define TRIB_HQ_TRANSACTION_JSON_H

#include "common/core/ids.h"
#include "hq/core/reports/transaction.h"
#include "hq/api/api.h"

/* A row of `listed` or `receipt`. Its pointers are borrowed from that row, and from the reader until
 * it reads the next. */
struct transaction_row {
	struct transaction t;
	char txn[TXN_TEXT_BYTES], order_no[ORDER_NO_MAX + 1];
	const char *store; /* its code */
	const char *card; /* masked; NULL: the caller may not see accounts */
	bool may_see_reason;
};

struct transaction_reader {
	struct arena arena;
	bool sees_accounts;
	json_t *staff_names; /* owned; only an export has them */
	const char *tender; /* static; the filter, or NULL */
};

/* A reader for the caller of the request, with its ?tender=. Any one thread may use it. */
struct transaction_reader *transaction_reader_create(const struct call *c);
void transaction_reader_destroy(void *reader);

/* False: the row lacks the reader's tender, or is no transaction. */
bool transaction_row_read(struct transaction_reader *r, const PGresult *rows, int row,
			  struct transaction_row *ret);

/* An item of the list, as a new reference. */
json_t *transaction_json(const struct transaction_row *x);

/* The receipt that the rows of the statement `receipt` make, as a new reference. NULL: the first row
 * is no transaction. */
json_t *transaction_receipt_json(const struct call *c, const PGresult *rows);

/* The lines of which a refund of this sale takes pieces, as a new array. */
json_t *transaction_refunded_lines(const Trib__V1__Refund *b, const Trib__V1__Entry *sale);

/* What a member sees of a receipt, as a new reference: its tenders, and a sale's discounts and first 100 lines. */
json_t *transaction_member_json(const struct transaction *t);

#endif
