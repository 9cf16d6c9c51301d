/* `tribctl shift`: lists the counters' shifts, and the cash that was put in or taken out. */
#include <stdio.h>

#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

/* Print all pages of a list. Other commands use the `fields` with other meanings, so tables show them
 * under the headings of "shift.FIELD". Tables leave out the fields of `hidden`. Both end with NULL. */
static int print_list(struct ctl *ctl, const struct args *args, const char *list,
		      const char *const *fields, const char *const *hidden)
{
	char path[PATH_BYTES], title[64];
	json_t *rows;
	int r;

	snprintf(path, sizeof(path), "/v1/%s?limit=1000", list);
	options_add_filter(path, "store", args_value(args, "store"));
	if (!options_add_range(args, path))
		return EXIT_USAGE;
	rows = json_array();
	r = answer_gather(ctl, path, rows);
	for (; *fields != NULL; fields++) {
		snprintf(title, sizeof(title), "shift.%s", *fields);
		answer_retitle_all(ctl, rows, *fields, title);
	}
	for (; *hidden != NULL; hidden++)
		answer_retitle_all(ctl, rows, *hidden, NULL);
	return answer_finish(ctl, r, rows);
}

static int shift_list(struct ctl *ctl, const struct args *args)
{
	static const char *const fields[] = { "state",   "opened_at",  "closed_at", "closed_by",
					      "sales",   "top_ups",    "refunds",   "expected",
					      "counted", "difference", NULL };
	static const char *const hidden[] = { "opened_by", "shift.closed_by", "recounted_at",
					      "recounted_by", NULL };

	ctl->totals = "cash_in cash_out shift.sales shift.top_ups shift.refunds shift.difference";
	return print_list(ctl, args, "shifts", fields, hidden);
}

static int shift_cash(struct ctl *ctl, const struct args *args)
{
	static const char *const fields[] = { "action", "staff_name", "approved_by_name", NULL };
	static const char *const hidden[] = { "txn", "approved_by", NULL };

	return print_list(ctl, args, "cash-movements", fields, hidden);
}

#define FILTERS                                                                           \
	{ "store", "CODE", false, "only this store", "只列出这家门店" },                  \
		{ "from", "DAY", false, "the first business day; default: two weeks ago", \
		  "起始营业日，默认两周前" },                                             \
		{ "to", "DAY", false, "the last business day", "截止营业日" }

const struct command shift_commands[] = {
	{ .verb = { "list", shift_list },
	  .options = { FILTERS },
	  .en = "List the counters' shifts, with expected and counted cash",
	  .zh = "列出收银端的班次，以及应有和实点现金",
	  .more_en =
		  "A shift belongs to the day on which it was opened. HQ computes the expected cash itself.\n"
		  "A shift is abandoned if its host was replaced before the count.",
	  .more_zh = "班次归入开班时的营业日，应有现金由总部根据流水计算。\n"
		     "交班前更换了主机的班次显示为“已中断”。" },
	{ .verb = { "cash", shift_cash },
	  .options = { FILTERS },
	  .en = "List the cash that was put into or taken out of drawers",
	  .zh = "列出钱箱的现金存取记录" },
	{ 0 },
};
