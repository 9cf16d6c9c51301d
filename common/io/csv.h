/* Writes values of CSV files (RFC 4180). */
#ifndef TRIB_IO_CSV_H
#define TRIB_IO_CSV_H

#include <stdio.h>

/* Write one value, in quotes if it needs them. A spreadsheet treats a text as a formula if it
 * begins with = + - or @, a tab or a line end, and a formula can leak the file's contents. Such
 * texts can come from tills, so the function puts an apostrophe before them. Negative numbers stay
 * numbers. */
void csv_put(FILE *f, const char *s);

#endif
