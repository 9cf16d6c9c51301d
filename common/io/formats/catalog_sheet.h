/* Converts between a catalog as its owner has it and the CSV that stores read (rules/catalog_file.h).
 *
 *   CSV or XLSX ──> headings found ──> cells rewritten ──> catalog_check() ──> the stores' CSV
 *
 * This module only rewrites. A cell that it does not understand stays as it is, and the stores' own
 * reader then reports it. */
#ifndef TRIB_IO_CATALOG_SHEET_H
#define TRIB_IO_CATALOG_SHEET_H

#include <jansson.h>

#include "common/core/err.h"
#include "common/io/formats/figures.h"

#define CATALOG_SHEET_MAX_MISTAKES 1000 /* that are listed; one more sentence counts the rest */

/* Returns {"mistakes", "notes"}, which are lists of sentences in the user's language, and without mistakes also
 * "catalog", the stores' CSV. A file that has this format already is only converted to UTF-8. Any other also gets
 * "columns": a list of {"heading", "key"}, in which an ignored column lacks its key. "assumed_units" lists the SKUs of
 * weighed articles that have got "kg" because the file says no unit.
 *
 * `name` is what the sentences call the file. `chosen` is NULL, or a list like "columns" with what the user has chosen
 * for some headings. NULL: it is no catalog at all. */
json_t *catalog_sheet_read(const char *path, const char *name, const json_t *chosen,
			   struct file_refusal *ret_refusal);

/* Write the stores' CSV, which this modifies, as XLSX with headings in the user's language. All cells are
 * text, so Excel keeps leading zeros. Errors as of xlsx_close(). */
int MUST_CHECK catalog_sheet_write(char *catalog, FILE *f);

#endif
