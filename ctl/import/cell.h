/* Parses a spreadsheet cell as a card number, an amount or a date.
 *
 * Each parser returns NULL on success, or else a static error message in the user's language. No
 * message quotes the cell, because the cell may contain a phone number. */
#ifndef TRIB_CTL_CELL_H
#define TRIB_CTL_CELL_H

#include "common/io/date.h"
#include "ctl/import/sheet.h"

#define EXCEL_DIGITS 15 /* that it keeps of a number */

/* The position of text in a list such as "a|b|c", from 1, ignoring case. 0: it is not in the list. */
int cell_word(const char *text, const char *words);

/* Whether it is empty, or says so. */
bool cell_is_empty(const struct cell *c);

/* The length of a text that has only digits; else 0. */
size_t cell_digits(const char *text);

/* Whether the text has so many digits that it may be a phone or card number. */
bool cell_may_be_secret(const char *text);

const char *cell_card(const struct cell *c);

/* What to do about card numbers that Excel has rounded. */
const char *cell_rounded(void);

/* "1,234.50" or "¥12", times scale, which is 1 or 100. An empty cell is 0. */
const char *cell_amount(const struct cell *c, int scale, int64_t *ret);

/* As yyyy-mm-dd; "" for none. A time behind the date is left out. */
const char *cell_date(const struct cell *c, bool is_1904, char ret[DATE_TEXT_BYTES]);

#endif
