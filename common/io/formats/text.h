/* Measures texts, and writes amounts as yuan. Widths need a UTF-8 locale (LC_CTYPE). */
#ifndef TRIB_IO_TEXT_H
#define TRIB_IO_TEXT_H

#include <stdbool.h>
#include <stdint.h>

#include "common/io/language.h"

/* Columns that s takes on a terminal; broken bytes and control characters count as 1. */
int text_width(const char *s);

/* How many bytes of s fit into `columns` columns. *ret_columns: the columns that they take. */
int text_fit(const char *s, int columns, int *ret_columns);

/* Length of the control character (C0, DEL, or C1 as UTF-8) at the start of s; 0: there is none. */
int text_control_length(const char *s);

/* Whether s has no control character, which a terminal might obey. */
bool text_is_tame(const char *s);

/* Write fen as yuan with two decimals, such as "-1234.50". Returns ret. */
#define TEXT_YUAN_BYTES 32
const char *text_yuan(int64_t fen, char ret[TEXT_YUAN_BYTES]);

#endif
