/* Parses a spreadsheet cell as a card number, a phone number, an amount or a date.
 *
 * Each parser returns NULL on success, or else a static error message in the user's language. No
 * message quotes the cell, because the cell may contain a phone number. */
#ifndef TRIB_IO_CELL_H
#define TRIB_IO_CELL_H

#include "common/io/date.h"
#include "common/io/formats/sheet.h"

#define EXCEL_DIGITS 15 /* that it keeps of a number */
#define COUNT_DIGITS_MAX 7 /* of the number of an export's cards */
#define CELL_OTHER_UNIT (-1)

/* The position of text in a list such as "a|b|c", from 1, ignoring case. 0: it is not in the list. */
int cell_word(const char *text, const char *words);

/* Whether the text contains one of the words of such a list. */
bool cell_contains(const char *text, const char *words);

/* Step over one of the words, if the text begins with it. */
bool cell_skip(const char **text, const char *words);

/* Copy a cell's text with ASCII for its full-width characters, and without the ASCII characters in
 * `without`. Returns ret. */
const char *cell_narrow(const char *text, const char *without, char ret[SHEET_CELL_BYTES]);

/* A heading as our lists have it: without blanks, punctuation, and the unit yuan or fen. */
void cell_heading(const char *heading, char ret[SHEET_CELL_BYTES]);

/* The size in fen of the unit of money that a heading names: 100 for yuan, 1 for fen, or 0 if it names
 * none. CELL_OTHER_UNIT: it names a multiple, a fraction or another currency, such as 万元 or USD. */
int cell_unit(const char *heading);

/* Whether it is empty, or says so: "-", "null", "N/A". */
bool cell_is_empty(const struct cell *c);

/* 是, Y, 1, true; and 否, N, 0, false. */
bool cell_is_yes(const struct cell *c);
bool cell_is_no(const struct cell *c);

/* Whether it has a date that databases write for "none", such as 0001-01-01. */
bool cell_is_zero_date(const struct cell *c);

/* The length of a text that has only digits; else 0. */
size_t cell_digits(const char *text);

/* Whether the text has so many digits that it may be a phone or card number. */
bool cell_may_be_secret(const char *text);

const char *cell_card(const struct cell *c);

/* What to do about card numbers that Excel has rounded. */
const char *cell_rounded(void);

/* As member_phone_parse() writes it; "" for none, and on failure. Spreadsheets may have turned the
 * number into 13800135678.0 or 1.3800135678E10. */
const char *cell_phone(const struct cell *c, char ret[SHEET_CELL_BYTES]);

/* The same, for a row without a card number. False: there is none, or it is as short as a count. */
bool cell_phone_as_card(const struct cell *c, char ret[SHEET_CELL_BYTES]);

/* "1,234.50" or "¥12", times scale, which is 1 or 100. An empty cell is 0. */
const char *cell_amount(const struct cell *c, int scale, int64_t *ret);

/* A number of points, rounded down. It may be negative. An empty cell is 0. */
const char *cell_points(const struct cell *c, int64_t *ret, bool *ret_is_rounded);

/* As yyyy-mm-dd; "" for none. A time behind the date is left out. */
const char *cell_date(const struct cell *c, bool is_1904, char ret[DATE_TEXT_BYTES]);

/* The same, but the cell may have a period, such as 2026-01-01 至 2026-12-31. Its end is read then. */
const char *cell_end_date(const struct cell *c, bool is_1904, char ret[DATE_TEXT_BYTES]);

#endif
