/* Reads the CSV price lists that rule files refer to. */
#ifndef TRIB_IO_PRICE_LIST_H
#define TRIB_IO_PRICE_LIST_H

#include "common/io/rules/rule_file.h"

/* Read a CSV text with the columns sku and price, with or without a header line. text[len] must be
 * NUL. The function modifies the text, and ret borrows from it. ERR_INVALID: a mistake, or more
 * than max articles; err is then one line that names the list and the line in it. ERR_FULL. */
int MUST_CHECK price_list_read(const char *name, char *text, size_t len, size_t max,
			       struct rule_listed *ret, size_t *ret_n, char *err);

/* Take a field off a line of CSV, and end it with NUL. It may stand in quotes. *line is NULL after the last
 * field, and the next call then returns NULL. */
char *price_list_take_field(char **line);

#endif
