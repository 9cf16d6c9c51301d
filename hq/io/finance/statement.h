/* The lines of a statement: what each entry of a month makes a party owe others, or others owe it.
 *
 * No table has them. They are folded from the entries again, a few thousand entries for each page, so the
 * loop is not held up. A line names no customer, and no order number of another party. */
#ifndef TRIB_HQ_STATEMENT_H
#define TRIB_HQ_STATEMENT_H

#include <jansson.h>
#include <libpq-fe.h>

#include "hq/io/finance/statement.sql.h"

#define STATEMENT_CURSOR_BYTES 48

/* Make the lines of the rows that a statement of statement.sql has read, as a new array. ret_last is the
 * place of the last entry, as "node.incarnation.seq"; "": there is none. NULL: a booked entry cannot
 * be folded. */
json_t *statement_lines(const PGresult *rows, char ret_last[STATEMENT_CURSOR_BYTES]);

#endif
