/* Prints a command's JSON result on stdout, in the format that `-o` selects: a table or XLSX for
 * reading, JSON or CSV for scripts. */
#ifndef TRIB_CTL_OUTPUT_H
#define TRIB_CTL_OUTPUT_H

#include <jansson.h>

#include "ctl/args.h"

/* Print one object, or a list of flat objects: an array, or {"items": [...]}. EXIT_OK, or
 * EXIT_FAILED where stdout cannot be written. Borrows data. */
int MUST_CHECK output_print(const struct ctl *ctl, const json_t *data);

/* Print all of a value as JSON, whatever the format. Results as of output_print(). */
int MUST_CHECK output_json(const json_t *data);

/* Flush stdout after writing that ended with r, and return the same as output_print(). */
int MUST_CHECK output_end(int r);

/* Its part for FORMAT_XLSX: a sheet for the object's own fields, and one for each of its lists.
 * `totals` is as in struct ctl. */
int MUST_CHECK output_xlsx(const json_t *data, const char *totals);

/* Columns of the terminal on stdout; 0 where it is none. */
int output_terminal_width(void);

/* The array in {"items": [...]} or {"accounts": [...]}, data itself where it is one, else NULL. */
json_t *output_items(const json_t *data);

/* Heading of a field in the chosen language; an unknown field's own name in capitals. The text is
 * valid until the fourth call after this one. */
const char *output_heading(const char *field);

/* A field's value for display: in a Chinese table, known codes become words. Returns value or ret. */
#define OUTPUT_VALUE_BYTES 512
const char *output_value(const char *field, const char *value, char ret[OUTPUT_VALUE_BYTES]);

/* True if the field is an amount of fen in this row, which may be NULL. The row's own `unit` decides
 * about the figures of a quota, and about the principal of a lot, which may be points. */
bool output_is_money(const char *field, const json_t *row);

/* How soon a table that is too wide leaves out this column: 9 first, 0 last. */
int output_dispensable(const char *field);

/* Position of a field among the columns. Unknown fields come after all known ones, as received. */
int output_rank(const char *field);

#endif
