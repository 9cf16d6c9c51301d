/* Edits the text of a published catalog, row by row.
 *
 * Only a row that is put gets a new line. All other lines keep their bytes, so stores are sent few parts. The table
 * does not judge cells: catalog_file.h does that with the result. All functions abort when memory runs out.
 *
 * A *name* is a JSON object with the texts `sku` and, unless it names a general row, `stores`. *Cells* are a JSON
 * object from headings to texts, without these two columns and without empty cells. */
#ifndef TRIB_IO_CATALOG_TABLE_H
#define TRIB_IO_CATALOG_TABLE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

struct catalog_table;

/* Copies the text, which catalog_read() has accepted. Without a text, the table has no rows. */
struct catalog_table *catalog_table_create(const char *text, size_t len);
void catalog_table_destroy(struct catalog_table *t);

/* The cells of a row as a new reference, or NULL if there is no such row.
 *
 * CG5 If its next price has begun by `today`, that is its `price_yuan`, and it has no next price. Otherwise a new
 * price would have no effect, because the next price would still replace it. A row that was put is returned
 * as it was put, because it may have only half of its changes yet. */
json_t *catalog_table_get(const struct catalog_table *t, const json_t *name, int32_t today);

/* Give a row these cells. A new row and a new column come last. NULL removes the row. No text may have a line break. */
void catalog_table_put(struct catalog_table *t, const json_t *name, const json_t *cells);

/* Place a row, which must exist, directly after another one, or first if `after` is JSON's null. Returns whether it has
 * moved. It stays if there is no such other row. */
bool catalog_table_move(struct catalog_table *t, const json_t *name, const json_t *after);

/* Rewrite each row whose next price has begun, as catalog_table_get() returns it. */
void catalog_table_settle(struct catalog_table *t, int32_t today);

/* The whole text, for free(). NULL: the table has no rows. */
char *catalog_table_text(const struct catalog_table *t);

#endif
