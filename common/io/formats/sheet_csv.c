/* Reads CSV: iconv makes UTF-8 of it, and libcsv cells. Called by sheet.c. */
#include <csv.h>
#include <errno.h>
#include <iconv.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/sheet.h"
#include "common/io/formats/text.h"

#define MARK "\ufeff"
#define CHECKED_AS "UTF-32LE"
#define FIELD_MAX_BYTES 65536

struct reading {
	struct sheet *s;
	struct csv_parser parser;
	char delimiter; /* 0: nothing was read yet */
	const char *line_end; /* old Macs write no \n */
	uint32_t line;
	size_t n_columns; /* of the row before */
	bool is_ticked; /* the first cell of this row begins with a backtick */
};

const char *const sheet_encodings[] = { "UTF-8", "GB18030", "UTF-16", "BIG5", NULL };

void sheet_load_encodings(void)
{
	for (const char *const *name = sheet_encodings; *name != NULL; name++) {
		(void)!iconv_open("UTF-8", *name);
		(void)!iconv_open(CHECKED_AS, *name);
	}
}

static size_t count(const char *text, size_t len, char c)
{
	size_t n = 0;

	for (size_t i = 0; i < len; i++)
		n += text[i] == c;
	return n;
}

static void fail_at_quote(struct reading *x)
{
	sheet_fail(x->s, T("a quotation mark is not closed, or a cell is far too long",
			   "引号没有闭合，或单元格内容过长"));
}

static void on_cell(void *text, size_t len, void *ctx)
{
	struct reading *x = ctx;
	size_t n_breaks = count(text, len, x->line_end[0]);
	bool is_ticked = x->s->has_backticks && len > 0 && *(const char *)text == '`';

	if (x->s->n_cells == 0)
		x->is_ticked = is_ticked;
	else if (x->is_ticked && !is_ticked)
		return; /* the comma was a part of the value before, of which we keep the beginning */
	if (x->s->n_cells == 0 && !x->s->has_ended)
		x->s->line = x->line - (uint32_t)n_breaks;
	/* Two stray quotation marks would hide the cards between them in one cell. */
	if (n_breaks > 0 && x->n_columns > 1 && count(text, len, x->delimiter) + 1 >= x->n_columns)
		fail_at_quote(x);
	sheet_put(x->s, x->s->n_cells, len > 0 ? text : "", len, false);
}

static void on_row(int end, void *ctx)
{
	struct reading *x = ctx;

	(void)end;
	x->n_columns = x->s->n_cells;
	sheet_end_row(x->s);
	if (!x->s->has_ended)
		x->s->line = x->line + 1;
}

/* The commonest one in the first line that has any. */
static char find_delimiter(const char *text)
{
	const char *line = text + strcspn(text, ",;\t");
	size_t len = strcspn(line, "\r\n");
	char best = ',';

	for (const char *c = ";\t"; *c != '\0'; c++) {
		if (count(line, len, *c) > count(line, len, best))
			best = *c;
	}
	return best;
}

static void parse(struct reading *x, const char *text)
{
	if (x->delimiter == 0) {
		text += strncmp(text, MARK, strlen(MARK)) == 0 ? strlen(MARK) : 0;
		x->delimiter = find_delimiter(text);
		x->line_end = strchr(text, '\n') != NULL ? "\n" : "\r";
		csv_set_delim(&x->parser, (unsigned char)x->delimiter);
	}
	while (*text != '\0' && !x->s->has_ended) {
		size_t len = strcspn(text, x->line_end);
		bool is_whole = text[len] != '\0';

		len += is_whole;
		if (csv_parse(&x->parser, text, len, on_cell, on_row, x) != len ||
		    csv_get_buffer_size(&x->parser) > FIELD_MAX_BYTES)
			fail_at_quote(x);
		x->line += is_whole;
		text += len;
	}
}

/* Whether all of f is text in that encoding. If x is not NULL, it gets the text. */
static bool decode(FILE *f, const char *encoding, struct reading *x)
{
	static char in[SHEET_CHUNK_BYTES], out[4 * SHEET_CHUNK_BYTES + 1];
	/* On its way to UTF-8, iconv would let pass numbers that are beyond Unicode. */
	iconv_t code = iconv_open(x != NULL ? "UTF-8" : CHECKED_AS, encoding);
	size_t left = 0, got;
	bool is_text = true;

	if (code == (iconv_t)-1)
		return false;
	rewind(f);
	while (is_text && (x == NULL || !x->s->has_ended) &&
	       (got = fread(in + left, 1, sizeof(in) - left, f)) > 0) {
		char *from = in, *to = out;
		size_t space = sizeof(out) - 1;

		left += got;
		is_text = iconv(code, &from, &left, &to, &space) != (size_t)-1 || errno == EINVAL;
		memmove(in, from, left);
		*to = '\0';
		is_text &= x == NULL || out + strlen(out) == to;
		if (is_text && x != NULL)
			parse(x, out);
	}
	iconv_close(code);
	return is_text && left == 0 && !ferror(f);
}

/* NULL: it is in none that we know. */
static const char *find_encoding(FILE *f)
{
	char mark[4] = "";

	rewind(f);
	if (fread(mark, 1, 3, f) == 3 &&
	    (memcmp(mark, "\xff\xfe", 2) == 0 || memcmp(mark, "\xfe\xff", 2) == 0))
		return "UTF-16";
	if (decode(f, "UTF-8", NULL))
		return "UTF-8";
	return strcmp(mark, MARK) != 0 && decode(f, "GB18030", NULL) ? "GB18030" : NULL;
}

void sheet_read_csv(struct sheet *s, FILE *f)
{
	struct reading x = { .s = s, .line = 1 };

	s->is_csv = true;
	s->format = s->encoding != NULL ? s->encoding : find_encoding(f);
	(void)csv_init(&x.parser, 0); /* not strict, for ="123" */
	if (s->has_backticks)
		csv_set_quote(&x.parser, '\0');
	if (s->format == NULL || !decode(f, s->format, &x))
		sheet_fail(s, s->encoding != NULL ?
				      T("it is not in the encoding that the mapping names",
					"文件的编码与映射文件所写的不符") :
				      T("it is neither XLSX nor text in UTF-8 or GB18030",
					"既不是 XLSX，也不是 UTF-8 或 GB18030 编码的文本"));
	(void)csv_set_opts(&x.parser, CSV_STRICT | CSV_STRICT_FINI);
	if (csv_fini(&x.parser, on_cell, on_row, &x) != 0)
		fail_at_quote(&x);
	csv_free(&x.parser);
}

char *sheet_to_utf8(char *text, size_t *len)
{
	json_t *valid = json_stringn(text, *len);
	size_t left = *len, space = 2 * *len;
	char *from = text, *converted, *to;
	iconv_t code;

	json_decref(valid);
	if (valid != NULL || strncmp(text, "\ufeff", 3) == 0 ||
	    (code = iconv_open("UTF-8", "GB18030")) == (iconv_t)-1)
		return text;
	to = converted = malloc(space + 1);
	if (converted != NULL && iconv(code, &from, &left, &to, &space) != (size_t)-1) {
		*to = '\0';
		*len = (size_t)(to - converted);
		free(text);
		text = converted;
	} else {
		free(converted);
	}
	iconv_close(code);
	return text;
}
