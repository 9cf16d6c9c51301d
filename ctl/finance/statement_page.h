/* Writes a settlement statement as an HTML page for printing. The page does not contain the time of
 * printing, so a closed month's page is always the same. */
#ifndef TRIB_CTL_STATEMENT_PAGE_H
#define TRIB_CTL_STATEMENT_PAGE_H

#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>

struct statement {
	const char *month, *party;
	bool is_closed;
	const char *other; /* the field of a line that names the other party */
	const json_t *lines; /* in the order of printing; those that were carried are the first */
};

/* Write it as a whole page of HTML, which needs no other file. */
void statement_page_write(const struct statement *s, FILE *f);

#endif
