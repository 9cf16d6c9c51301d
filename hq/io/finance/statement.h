/* Builds the lines of a party's monthly statement: what each entry makes that party owe to others,
 * or others owe to it. A party is a store or a legal entity.
 *
 * No table has these lines, so HQ folds the entries again. The API returns them in pages: first
 * all bonus charges of refunded top-ups, then a few thousand entries at a time, so that the event
 * loop is not delayed. A line names no customer, and no order number of another party. */
#ifndef TRIB_HQ_STATEMENT_H
#define TRIB_HQ_STATEMENT_H

#include <jansson.h>
#include <libpq-fe.h>

#include "hq/io/finance/statement.sql.h"

#define STATEMENT_CURSOR_BYTES 48

/* Make the lines of the rows that a statement of statement.sql has read, as a new array. ret_last
 * is the position of the last entry, as "node.incarnation.seq"; "": there is none. NULL: a booked
 * entry cannot be folded. */
json_t *statement_lines(const PGresult *rows, char ret_last[STATEMENT_CURSOR_BYTES]);

#endif
