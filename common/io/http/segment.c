#include "common/io/http/segment.h"

#include <ctype.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/date.h"

#define LIST_MAX 200
#define TEXT_BYTES 48
#define CATEGORY_BYTES 259
#define TAGS_MAX 20
#define TAG_DIGITS_MAX 6
#define COUNT_MAX 100000 /* of visits or days */
#define FIGURE_MAX INT64_C(1000000000000000) /* of fen or points */
#define REGION_MAX 1000000

static bool is_stage(const char *text)
{
	static const char *const stages[] = {
		"lost", "at_risk", "loyal", "returning", "new", "none"
	};

	for (size_t i = 0; i < sizeof(stages) / sizeof(stages[0]); i++) {
		if (strcmp(text, stages[i]) == 0)
			return true;
	}
	return false;
}

static bool is_status(const char *text)
{
	return strcmp(text, "active") == 0 || strcmp(text, "blocked") == 0 ||
	       strcmp(text, "closed") == 0;
}

static bool is_category(const char *text)
{
	return text[0] != '\0';
}

static bool is_tag(const char *text)
{
	size_t n_digits = 0;

	for (const unsigned char *c = (const unsigned char *)text; *c != '\0'; c++) {
		if (*c < 0x80 && !isalnum(*c) && *c != '_' && *c != '-')
			return false;
		n_digits += isdigit(*c) != 0;
	}
	return text[0] != '\0' && n_digits <= TAG_DIGITS_MAX && strstr(text, "，") == NULL &&
	       strstr(text, "、") == NULL;
}

static bool is_store(const char *text)
{
	return store_code_is_valid(text);
}

/* "" stands for no tier. */
static bool is_tier(const char *text)
{
	return strpbrk(text, "'\";\\") == NULL;
}

static void read_texts(struct body_scope *s, const char *name, size_t most, size_t max_bytes,
		       bool (*is_valid)(const char *text), const char *zh, const char *en)
{
	struct body_scope list;
	size_t n = body_array(s, name, BODY_OPTIONAL, 1, most, &list);

	for (size_t i = 0; i < n; i++) {
		const char *text =
			body_item_text(&list, i, &(struct body_text){ 0, max_bytes, BODY_ANY });

		if (text != NULL && !is_valid(text))
			body_refuse_item(&list, i, CODE_BAD_VALUE, zh, en);
	}
}

static void read_regions(struct body_scope *s)
{
	struct body_scope list;
	size_t n = body_array(s, "region", BODY_OPTIONAL, 1, LIST_MAX, &list);

	for (size_t i = 0; i < n; i++) {
		json_int_t region = json_integer_value(json_array_get(list.value, i));

		if (region < 1 || region > REGION_MAX)
			body_refuse_item(&list, i, CODE_BAD_VALUE, "必须是区域编号",
					 "must be the number of a region");
	}
}

/* End a range whose bounds are read. */
static void end_range(struct body_scope *range)
{
	json_t *min = json_object_get(range->value, "min"),
	       *max = json_object_get(range->value, "max");

	body_end(range);
	if (!json_is_number(min) && !json_is_number(max))
		body_refuse(range, NULL, CODE_BAD_VALUE, "须有 min 或 max", "must have min or max");
	else if (json_is_number(min) && json_is_number(max) &&
		 json_number_value(min) > json_number_value(max))
		body_refuse(range, "max", CODE_BAD_VALUE, "不能小于下限", "must not be below min");
}

static void read_range(struct body_scope *s, const char *name, int64_t lowest, int64_t highest)
{
	struct body_scope range;

	if (!body_object(s, name, BODY_OPTIONAL, &range))
		return;
	body_int(&range, "min", BODY_OPTIONAL, lowest, highest, 0);
	body_int(&range, "max", BODY_OPTIONAL, lowest, highest, 0);
	end_range(&range);
}

/* Returns `otherwise` if the bound is missing or wrong. */
static int32_t read_day(struct body_scope *range, const char *name, int32_t otherwise)
{
	const char *text = body_text(range, name, BODY_OPTIONAL,
				     &(struct body_text){ 0, TEXT_BYTES, BODY_ANY });

	if (text != NULL && date_parse(text, &otherwise) < 0)
		body_refuse(range, name, CODE_BAD_VALUE, "须为日期，如 2026-12-31",
			    "must be a day, such as 2026-12-31");
	return otherwise;
}

static void read_days(struct body_scope *s, const char *name)
{
	struct body_scope range;
	int32_t min, max;

	if (!body_object(s, name, BODY_OPTIONAL, &range))
		return;
	min = read_day(&range, "min", INT32_MIN);
	max = read_day(&range, "max", INT32_MAX);
	body_end(&range);
	if (min == INT32_MIN && max == INT32_MAX)
		body_refuse(&range, NULL, CODE_BAD_VALUE, "须有 min 或 max",
			    "must have min or max");
	else if (min > max)
		body_refuse(&range, "max", CODE_BAD_VALUE, "不能小于下限", "must not be below min");
}

static void read_probability(struct body_scope *range, const char *name)
{
	json_t *p = body_raw(range, name, BODY_OPTIONAL);

	if (p != NULL &&
	    (!json_is_number(p) || json_number_value(p) < 0 || json_number_value(p) > 1))
		body_refuse(range, name, CODE_BAD_VALUE, "必须是 0 至 1 之间的数",
			    "must be a number from 0 to 1");
}

void segment_read_tags(struct body_scope *s, const char *name)
{
	read_texts(s, name, TAGS_MAX, TEXT_BYTES, is_tag,
		   "标签只能含有文字、“_”、“-”和最多六个数字",
		   "must be a tag: letters, '_', '-' and at most six digits");
}

void segment_read(struct body_scope *s)
{
	struct body_scope risk;

	read_texts(s, "stage", LIST_MAX, TEXT_BYTES, is_stage,
		   "只能是 lost、at_risk、loyal、returning、new 或 none",
		   "must be lost, at_risk, loyal, returning, new or none");
	read_texts(s, "tier", LIST_MAX, TEXT_BYTES, is_tier, "必须是等级名称",
		   "must be the name of a tier");
	read_texts(s, "store", LIST_MAX, TEXT_BYTES, is_store, "必须是门店编号",
		   "must be the code of a store");
	read_texts(s, "home_store", LIST_MAX, TEXT_BYTES, is_store, "必须是门店编号",
		   "must be the code of a store");
	read_texts(s, "status", LIST_MAX, TEXT_BYTES, is_status, "只能是 active、blocked 或 closed",
		   "must be active, blocked or closed");
	read_texts(s, "category", LIST_MAX, CATEGORY_BYTES, is_category, "必须是分类编号",
		   "must be the id of a category");
	read_days(s, "opened");
	read_days(s, "last_sale");
	read_regions(s);
	segment_read_tags(s, "tags");
	body_bool(s, "big", BODY_OPTIONAL, false);
	body_bool(s, "dormant", BODY_OPTIONAL, false);
	read_range(s, "visits", 0, COUNT_MAX);
	read_range(s, "days_since_visit", 0, COUNT_MAX);
	read_range(s, "no_shows", 0, COUNT_MAX);
	read_range(s, "spend", -FIGURE_MAX, FIGURE_MAX);
	read_range(s, "balance", 0, FIGURE_MAX);
	read_range(s, "points", 0, FIGURE_MAX);
	if (body_object(s, "risk", BODY_OPTIONAL, &risk)) {
		read_probability(&risk, "min");
		read_probability(&risk, "max");
		end_range(&risk);
	}
	body_end(s);
}
