#include "ctl/finance/statement_page.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/words.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

static const char style[] =
	"@page { size: A4; margin: 15mm }\n"
	"body { font: 10pt sans-serif; max-width: 180mm; margin: auto }\n"
	"table { border-collapse: collapse; width: 100% }\n"
	"th, td { border-bottom: 1px solid #bbb; padding: 2px 6px; text-align: left }\n"
	"tr { break-inside: avoid }\n"
	".money { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap }\n"
	".sum { font-weight: bold }\n"
	".sign { margin-top: 15mm; white-space: pre }\n";

static const char *const amounts[] = { "principal", "bonus", "amount" };
#define N_AMOUNTS (sizeof(amounts) / sizeof(amounts[0]))

/* Names and order numbers are untrusted input, so escape each character that could be markup. */
static void put_text(FILE *f, const char *s)
{
	for (; *s != '\0'; s++) {
		if (strchr("<>&\"'", *s) != NULL)
			fprintf(f, "&#%d;", *s);
		else
			fputc((unsigned char)*s < ' ' || *s == 0x7f ? '?' : *s, f);
	}
}

static void put_cell(FILE *f, const char *s)
{
	fputs("<td>", f);
	put_text(f, s);
	fputs("</td>", f);
}

static void put_party_cell(FILE *f, const char *name)
{
	char words[OUTPUT_VALUE_BYTES];

	put_cell(f, output_value("party", name, words));
}

static void put_thousands(FILE *f, long long n)
{
	if (n >= 1000)
		put_thousands(f, n / 1000);
	fprintf(f, n >= 1000 ? ",%03lld" : "%lld", n % 1000);
}

static void put_amounts(FILE *f, const json_t *row)
{
	for (size_t i = 0; i < N_AMOUNTS; i++) {
		long long fen = answer_number(row, amounts[i]);

		fprintf(f, "<td class=\"money\">%s", fen < 0 ? "−" : "");
		put_thousands(f, llabs(fen) / 100);
		fprintf(f, ".%02lld</td>", llabs(fen) % 100);
	}
	fputs("</tr>\n", f);
}

static void add_amounts(json_t *sum, const json_t *line)
{
	for (size_t i = 0; i < N_AMOUNTS; i++)
		(void)json_object_set_new(sum, amounts[i],
					  json_integer(answer_number(sum, amounts[i]) +
						       answer_number(line, amounts[i])));
}

static void begin_table(FILE *f, const char *title, const char *headings)
{
	fprintf(f, "<h2>%s</h2>\n<table>\n<thead><tr>%s", title, headings);
	fprintf(f,
		"<th class=\"money\">%s</th><th class=\"money\">%s</th><th class=\"money\">%s</th></tr></thead>\n",
		T("Principal", "本金"), T("Bonuses, discounts", "赠送金及优惠"),
		T("You pay", "应付"));
}

/* Takes the sum. */
static void end_table(FILE *f, int n_columns, json_t *sum)
{
	fprintf(f, "<tr class=\"sum\"><td colspan=\"%d\">%s</td>", n_columns, T("Total", "合计"));
	put_amounts(f, sum);
	fputs("</table>\n", f);
	json_decref(sum);
}

static void put_summary(FILE *f, const struct statement *s)
{
	json_t *others = json_object(), *sum = json_object(), *x;
	const char *name;
	size_t i;

	json_array_foreach(s->lines, i, x)
	{
		name = json_text(x, s->other);
		if (json_object_get(others, name) == NULL)
			(void)json_object_set_new(others, name, json_object());
		add_amounts(json_object_get(others, name), x);
		add_amounts(sum, x);
	}
	begin_table(f, T("Summary", "汇总"), T("<th>Other party</th>", "<th>对方</th>"));
	json_object_foreach(others, name, x)
	{
		fputs("<tr>", f);
		put_party_cell(f, name);
		put_amounts(f, x);
	}
	end_table(f, 1, sum);
	json_decref(others);
}

static void put_line(FILE *f, const json_t *line)
{
	const char *kind = json_text(line, "kind");

	fputs("<tr>", f);
	put_cell(f, json_text(line, "business_day"));
	put_cell(f, json_text(line, "txn"));
	put_cell(f, json_text(line, "order_no"));
	put_cell(f, T(kind, word("entry", kind, true)));
	put_party_cell(f, json_text(line, "store"));
	put_party_cell(f, json_text(line, "other_store"));
	put_amounts(f, line);
}

static void put_lines(FILE *f, const struct statement *s, const char *title, size_t from, size_t to)
{
	json_t *sum = json_object();

	begin_table(
		f, title,
		T("<th>Day</th><th>Entry</th><th>Order</th><th>Kind</th><th>Your store</th><th>Other store</th>",
		  "<th>营业日</th><th>流水号</th><th>订单号</th><th>类别</th><th>本方门店</th><th>对方门店</th>"));
	for (size_t i = from; i < to; i++) {
		put_line(f, json_array_get(s->lines, i));
		add_amounts(sum, json_array_get(s->lines, i));
	}
	end_table(f, 6, sum);
}

static void put_title(FILE *f, const struct statement *s, const char *tag)
{
	char words[OUTPUT_VALUE_BYTES];

	fprintf(f, "<%s>%s %s%s", tag, T("Settlement statement", "跨店结算单"), s->month,
		T(": ", "："));
	put_text(f, output_value("party", s->party, words));
	fprintf(f, "</%s>\n", tag);
}

void statement_page_write(const struct statement *s, FILE *f)
{
	size_t n_carried = 0;

	while (json_is_true(json_object_get(json_array_get(s->lines, n_carried), "carried")))
		n_carried++;
	fprintf(f, "<!DOCTYPE html>\n<html lang=\"%s\">\n<meta charset=\"utf-8\">\n",
		T("en", "zh-CN"));
	put_title(f, s, "title");
	fprintf(f, "<style>\n%s</style>\n", style);
	put_title(f, s, "h1");
	fprintf(f, "<p>%s%s</p>\n",
		s->is_closed ? T("The month is closed: these figures are final. ",
				 "本月已月结，以下为最终数字。") :
			       T("<strong>Draft: the month is not closed.</strong> ",
				 "<strong>草稿：本月尚未月结。</strong>"),
		T("Amounts are in yuan. You get those that have a minus sign.",
		  "金额单位为元，负数表示应收。"));
	put_summary(f, s);
	if (n_carried > 0)
		put_lines(f, s,
			  T("From months that were closed already", "跨期补记（所属月份已月结）"),
			  0, n_carried);
	put_lines(f, s, T("Receipts of the month", "本月明细"), n_carried,
		  json_array_size(s->lines));
	fprintf(f, "<p class=\"sign\">%s</p>\n</html>\n",
		T("Checked by ____________________    Date ____________",
		  "核对人（盖章）____________________    日期 ____________"));
}
