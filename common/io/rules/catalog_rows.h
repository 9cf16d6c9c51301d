/* Reads the articles of a catalog from its CSV text. Only catalog_file.c uses it. */
#ifndef TRIB_IO_CATALOG_ROWS_H
#define TRIB_IO_CATALOG_ROWS_H

#include "common/io/rules/catalog_file.h"

/* A catalog with the memory that it points to. catalog_destroy() frees all of it. */
struct catalog_owned {
	struct catalog catalog; /* first */
	char *text, *file, *footer, *names; /* the rows point into `text` */
	struct article *rows;
	const struct article **by_sku;
};

/* Cut o->text, which has `len` bytes, into cells, and fill in the rows and their index by SKU.
 * `names` gets the names of the categories. `sink` may be NULL, and is as for catalog_check().
 * ERR_INVALID: there is a mistake that no sink got; err (RULES_ERROR_BYTES) then describes it, and
 * names o->file. ERR_FULL. After an error, the caller must still destroy the catalog. */
int MUST_CHECK catalog_rows_read(struct catalog_owned *o, size_t len, json_t *names,
				 catalog_mistake_sink *sink, void *data, char *err);

#endif
