/* Reads a spreadsheet row by row, and passes each row to a callback. The file is either CSV in
 * UTF-8, GB18030 or UTF-16, or XLSX in which only one sheet has data. */
#ifndef TRIB_IO_SHEET_H
#define TRIB_IO_SHEET_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#define SHEET_MAX_BYTES (512 << 20)
#define SHEET_MAX_COLUMNS 256
#define SHEET_CELL_BYTES 256
#define SHEET_CHUNK_BYTES 65536

struct cell {
	char text[SHEET_CELL_BYTES]; /* UTF-8, without blanks around it */
	bool is_cut; /* it was longer */
	bool is_number; /* Excel has stored it as a double */
};

struct sheet {
	bool (*on_row)(struct sheet *s); /* gets each row that is not empty; false: read no more */
	void *ctx;
	const char *encoding; /* of CSV, as iconv names it; NULL: we find it out */
	bool has_backticks; /* CSV without quoting, in which each value begins with a backtick */
	const char *format; /* its name, for the report; static */
	bool is_csv;
	bool is_1904; /* its dates count from that year */
	uint32_t line; /* where the row begins, or the trouble is; 0: nowhere */
	size_t n_cells;
	struct cell cells[SHEET_MAX_COLUMNS];
	bool has_ended;
	const char *why; /* it cannot be read; static, in the user's language */
};

/* Read f from its beginning; the fields up to has_backticks must be set. False: see why. */
bool sheet_read(struct sheet *s, FILE *f);

/* The row's cell; an empty one if there is no such column. */
const struct cell *sheet_cell(const struct sheet *s, int column);

/* "A" for column 0. */
const char *sheet_letters(int column, char ret[3]);

/* Excel in China saves CSV as GB18030. Takes text, and returns it in UTF-8, or unchanged if it is in neither
 * encoding. */
char *sheet_to_utf8(char *text, size_t *len);

/* The encodings that CSV may have, as iconv names them; NULL ends the list. */
extern const char *const sheet_encodings[];

/* iconv loads a converter from a file at its first use. Load all of them now, until the process ends. */
void sheet_load_encodings(void);

struct zip;

/* Whether the archive is a workbook, and not a packed file. */
bool sheet_is_xlsx(struct zip *zip);

/* ---- for the two formats ---- */

void sheet_read_csv(struct sheet *s, FILE *f);
void sheet_read_xlsx(struct sheet *s, FILE *f);

void sheet_put(struct sheet *s, size_t column, const char *text, size_t len, bool is_number);
void sheet_end_row(struct sheet *s);
void sheet_fail(struct sheet *s, const char *why);

#endif
