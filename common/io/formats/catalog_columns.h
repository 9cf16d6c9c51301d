/* What other programs call the columns of a catalog, and how they write their cells. */
#ifndef TRIB_IO_CATALOG_COLUMNS_H
#define TRIB_IO_CATALOG_COLUMNS_H

#include "common/io/formats/sheet.h"

struct catalog_column {
	const char *key; /* its heading in the stores' format; "variant" becomes a part of the name */
	const char *en, *zh; /* its heading in our downloads */
	const char *synonyms; /* "a|b", as cell_heading() writes them; the best one first */
	void (*rewrite)(struct cell *c); /* into the stores' form; or NULL */
};

/* The column that a heading means, or NULL. Of two headings for one key, the lower rank fits better. */
const struct catalog_column *catalog_column_find(const char *heading, int *ret_rank);

/* The column with this key, or NULL. */
const struct catalog_column *catalog_column_of(const char *key);

/* Whether a heading that means no column ends like that of a shelf price, such as 含税零售价. */
bool catalog_column_is_like_price(const char *heading);

#endif
