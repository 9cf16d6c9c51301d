/* Reads the bill of any other channel, by a mapping file such as deploy/examples/bills/acquirer.json.
 *
 *   titles ──> headings ──> lines ──> totals ──> notes
 *                 ^           ^                    │
 *                 └───────────┴────────────────────┘ the next day or merchant */
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/bill.h"
#include "common/io/formats/bill_time.h"
#include "common/io/formats/cell.h"
#include "common/io/formats/figures.h"
#include "common/io/formats/text.h"
#include "common/io/http/api_error.h"
#include "common/io/http/json_body.h"

#define TOTAL_WORDS "合计|总计|合計|總計|total"
#define SUBTOTAL_WORDS "小计|subtotal"
#define KEY_BYTES 24

enum column { /* the required ones first */
	TIME,
	CHANNEL_NO,
	AMOUNT,
	DATE,
	MERCHANT,
	STORE,
	MERCHANT_NO,
	REFUND_NO,
	TYPE,
	DISCOUNT,
	FEE,
	N_COLUMNS
};

static const char *const names[N_COLUMNS] = { "time",     "channel_no", "amount",      "date",
					      "merchant", "store",      "merchant_no", "refund_no",
					      "type",     "discount",   "fee" };

struct reading {
	struct bill_file *f;
	const char *headings[N_COLUMNS]; /* NULL: the bill has no such column */
	const char *payments, *refunds; /* words of the column TYPE, as "a|b" */
	const char *sums; /* with which the row of sums begins; or NULL */
	bool is_in_fen, is_fee_negative, is_hhmm;
	size_t n_cells; /* of the headings; 0: they have not come yet */
	int columns[N_COLUMNS];

	/* A section is the lines between two totals. */
	json_t *ends; /* its keys are the file's amounts up to each total so far */
	int64_t n_lines_before, amount_before; /* of the earlier sections */
	size_t n_bills_before;
	bool has_split_bill; /* a bill has lines in several sections */

	/* What has come since the last line. */
	bool has_total, has_grand_total;
	bool has_sums; /* a total with the mapping's word */
};

static void read_day_ends(struct body_scope *top, char ret[BILL_DAY_ENDS_BYTES])
{
	const char *text = body_text(top, "day_ends", BODY_OPTIONAL,
				     &(struct body_text){ 1, SHEET_CELL_BYTES, BODY_ANY });

	if (text == NULL || cell_word(text, "00:00|24:00") != 0)
		return;
	if (fnmatch("[0-2][0-9]:[0-5][0-9]", text, 0) == 0 && strcmp(text, "24") < 0)
		memcpy(ret, text, BILL_DAY_ENDS_BYTES);
	else
		body_refuse(top, "day_ends", CODE_BAD_VALUE, "必须是时间，例如 23:00",
			    "must be a time such as 23:00");
}

static void read_mapping(struct body_scope *top, struct reading *r, struct sheet *s)
{
	static const char *const units[] = { "yuan", "fen", NULL };
	static const char *const signs[] = { "positive", "negative", NULL };
	static const char *const times[] = { "HHMMSS", "HHMM", NULL };
	static const struct body_text words = { 1, SHEET_CELL_BYTES - 1, BODY_ANY };
	int encoding = body_word(top, "encoding", BODY_OPTIONAL, sheet_encodings);
	struct body_scope columns;
	enum body_need typed;

	s->encoding = encoding >= 0 ? sheet_encodings[encoding] : NULL;
	if (body_object(top, "columns", BODY_REQUIRED, &columns)) {
		for (int i = 0; i < N_COLUMNS; i++)
			r->headings[i] = body_text(&columns, names[i],
						   i <= AMOUNT ? BODY_REQUIRED : BODY_OPTIONAL,
						   &words);
		body_end(&columns);
	}
	typed = r->headings[TYPE] != NULL ? BODY_REQUIRED : BODY_OPTIONAL;
	r->payments = body_text(top, "payments", typed, &words);
	r->refunds = body_text(top, "refunds", typed, &words);
	r->sums = body_text(top, "sums", BODY_OPTIONAL, &words);
	r->is_in_fen = body_word(top, "amounts", BODY_REQUIRED, units) == 1;
	r->is_fee_negative = body_word(top, "fees", BODY_OPTIONAL, signs) == 1;
	r->is_hhmm = body_word(top, "times", BODY_OPTIONAL, times) == 1;
	read_day_ends(top, r->f->day_ends);
}

static const char *text_of(const struct reading *r, const struct sheet *s, enum column c)
{
	return sheet_cell(s, r->columns[c])->text;
}

/* Without a column for the type, the amount's sign says what is a refund. */
static bool read_line(struct reading *r, const struct sheet *s)
{
	const char *type = text_of(r, s, TYPE);
	struct bill_line l = { .merchant = r->columns[MERCHANT] >= 0 ? text_of(r, s, MERCHANT) :
								       NULL,
			       .store = text_of(r, s, STORE),
			       .channel_no = text_of(r, s, CHANNEL_NO),
			       .merchant_no = text_of(r, s, MERCHANT_NO),
			       .refund_no = text_of(r, s, REFUND_NO) };

	if (!bill_money(r->f, s, r->columns[AMOUNT], r->is_in_fen, &l.amount) ||
	    !bill_money(r->f, s, r->columns[DISCOUNT], r->is_in_fen, &l.discount) ||
	    !bill_money(r->f, s, r->columns[FEE], r->is_in_fen, &l.fee))
		return false;
	if (r->columns[TYPE] >= 0 && cell_word(type, r->refunds) != 0)
		l.amount = -llabs(l.amount);
	else if (r->columns[TYPE] >= 0 && cell_word(type, r->payments) == 0)
		return figures_refuse(
			&r->f->refusal, s->line,
			T("the mapping has its %s neither under payments nor under refunds",
			  "此行的“%s”不在映射文件的 payments 或 refunds 中"),
			r->headings[TYPE]);
	l.discount = l.amount < 0 ? -llabs(l.discount) : llabs(l.discount);
	l.fee = r->is_fee_negative ? -l.fee : l.fee;
	r->has_total = r->has_grand_total = r->has_sums = false;
	return bill_time(r->f, s, r->columns[DATE], r->columns[TIME], r->is_hhmm, &l) &&
	       bill_add(r->f, s, &l);
}

/* Whether one of the words labels the row. A transaction may have the word too, but it also has a
 * channel's number. */
static bool has_label(const struct reading *r, const struct sheet *s, const char *words)
{
	const char *channel_no = text_of(r, s, CHANNEL_NO);

	if (channel_no[0] != '\0')
		return cell_contains(channel_no, words);
	for (size_t i = 0; i < s->n_cells; i++) {
		if (cell_contains(sheet_cell(s, (int)i)->text, words))
			return true;
	}
	return false;
}

static const char *key_of(int64_t amount, char ret[KEY_BYTES])
{
	snprintf(ret, KEY_BYTES, "%lld", (long long)amount);
	return ret;
}

static void end_section(struct reading *r)
{
	const struct bill_file *f = r->f;
	char key[KEY_BYTES];

	for (; r->n_bills_before < f->n_bills; r->n_bills_before++)
		r->n_lines_before += f->bills[r->n_bills_before].n_lines;
	r->has_split_bill |= r->n_lines_before != f->n_lines;
	r->n_lines_before = f->n_lines;
	r->amount_before = f->amount;
	(void)json_object_set_new(r->ends, key_of(f->amount, key), json_null());
}

/* A total is the sum of all lines above it, or of those since an earlier total. So a file may have one
 * for each day, for each merchant, and for everything. */
static bool read_total(struct reading *r, const struct sheet *s, bool is_sums)
{
	struct bill_file *f = r->f;
	char key[KEY_BYTES];
	int64_t stated;

	if (!bill_money(f, s, r->columns[AMOUNT], r->is_in_fen, &stated))
		return false;
	if (stated != f->amount &&
	    json_object_get(r->ends, key_of(f->amount - stated, key)) == NULL) {
		(void)bill_check_sum(f, is_sums ? r->sums : T("total", "合计"), true, stated,
				     f->amount - (r->has_total ? 0 : r->amount_before));
		f->refusal.line = s->line;
		return false;
	}
	end_section(r);
	r->has_total = true;
	r->has_grand_total |= stated == f->amount;
	r->has_sums |= is_sums;
	return true;
}

/* Whether a row below a total is a note or a title. In XLSX, a line may be short too. */
static bool is_note(const struct reading *r, const struct sheet *s)
{
	const struct cell *date = r->columns[DATE] >= 0 ? sheet_cell(s, r->columns[DATE]) : NULL;
	int32_t day, second;

	return s->n_cells < r->n_cells && (text_of(r, s, CHANNEL_NO)[0] == '\0' ||
					   !bill_time_parse(date, sheet_cell(s, r->columns[TIME]),
							    s->is_1904, r->is_hhmm, &day, &second));
}

static bool on_row(struct sheet *s)
{
	struct reading *r = s->ctx;

	if (r->n_cells == 0 && figures_column(s, r->headings[AMOUNT]) < 0)
		return true;
	if (r->n_cells == 0 || (r->has_total && s->n_cells >= r->n_cells &&
				cell_word(text_of(r, s, AMOUNT), r->headings[AMOUNT]) != 0)) {
		r->n_cells = s->n_cells;
		return bill_find_columns(r->f, s, r->headings, N_COLUMNS, r->columns);
	}
	if (r->sums != NULL && strncmp(s->cells[0].text, r->sums, strlen(r->sums)) == 0)
		return read_total(r, s, true);
	if (has_label(r, s, SUBTOTAL_WORDS)) /* a file does not say which lines a subtotal covers */
		return true;
	if (has_label(r, s, TOTAL_WORDS))
		return read_total(r, s, r->sums != NULL && has_label(r, s, r->sums));
	if (r->has_total && is_note(r, s))
		return true;
	return s->is_csv && s->n_cells < r->n_cells ? bill_is_cut(r->f, s) : read_line(r, s);
}

static bool read_bill(struct reading *r, struct sheet *s)
{
	if (!bill_read(r->f, s))
		return false;
	if (r->n_cells == 0)
		return figures_refuse(&r->f->refusal, 0,
				      T("no row has the heading %s", "找不到表头“%s”"),
				      r->headings[AMOUNT]);
	/* A section that was pasted twice brings its own total, which must not confirm its lines. */
	r->f->has_total = r->has_grand_total || (r->has_total && !r->has_split_bill);
	return (r->sums == NULL || r->has_sums || bill_is_cut(r->f, NULL)) && bill_end(r->f);
}

bool bill_read_mapped(struct bill_file *f, const char *mapping_text, size_t len)
{
	struct reading r = { .f = f, .ends = json_object() };
	struct sheet s = { .on_row = on_row, .ctx = &r };
	struct json_body mapping;
	bool is_read;

	body_init(&mapping, mapping_text, len);
	read_mapping(&mapping.top, &r, &s);
	f->is_mapping_wrong = body_result(&mapping) != CODE_OK;
	if (f->is_mapping_wrong)
		is_read = figures_refuse(
			&f->refusal, 0, "%s %s %s",
			text_lang() == LANG_ZH ? api_error_zh(mapping.code) :
						 api_error_en(mapping.code),
			mapping.param, text_lang() == LANG_ZH ? mapping.detail_zh : mapping.detail);
	else
		is_read = read_bill(&r, &s);
	body_finish(&mapping);
	json_decref(r.ends);
	return is_read;
}
