/* Reads a rule file's key `counter`, with the CSV file of articles that it names. */
#ifndef TRIB_IO_CATALOG_FILE_H
#define TRIB_IO_CATALOG_FILE_H

#include "common/core/till/catalog.h"
#include "common/io/http/json_body.h"
#include "common/io/rules/rule_file.h"

/* Read the object `counter`, which is NULL if the file lacks it. `names` is as in struct rule_file, and gets those of
 * the categories. The result is for catalog_destroy(), and borrows nothing. The body keeps a mistake in the object.
 * ERR_INVALID: the file is missing or has a mistake; err (RULES_ERROR_BYTES) is then one line, such as
 * "catalog.csv, line 7, column 4 (price_yuan): ...". ERR_FULL. */
int MUST_CHECK catalog_read(struct body_scope *counter, json_t *names, rule_list_reader *read_list,
			    void *data, struct catalog **ret, char *err);
void catalog_destroy(struct catalog *c);

/* Whether a catalog can have a column with this heading, in lower case. */
bool catalog_is_heading(const char *text);

/* `heading` is that of the cell's column, or NULL for the whole line. */
typedef void catalog_mistake_sink(void *data, int line, const char *heading, const char *what);

/* Check the text of a catalog. The sink, which may be NULL, gets the first mistake of each cell. With one, the text
 * may be a part of a catalog, whose options are elsewhere.
 * ERR_INVALID: there is a mistake that no sink got. ERR_FULL. */
int MUST_CHECK catalog_check(const char *text, size_t len, catalog_mistake_sink *sink, void *data);

/* The number of SKUs with a member price. Unless ret is NULL, it gets them, and borrows from c. */
size_t catalog_member_prices(const struct catalog *c, struct rule_listed *ret);

/* About how much memory it takes. */
size_t catalog_bytes(const struct catalog *c);

#endif
