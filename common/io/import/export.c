#include "common/io/import/export.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/ledger/account.h"
#include "common/core/till/package.h"
#include "common/io/formats/cell.h"
#include "common/io/formats/text.h"
#include "common/io/member/member_age.h"
#include "common/io/member/member_record.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"

#define OUR_NAME_MAX (ACCOUNT_TYPE_MAX - 1) /* bytes of a tier or an account type */

static void add_to_list(json_t *list, uint32_t line, int column, const char *key, const char *text)
{
	char letters[3];

	if (json_array_size(list) < EXPORT_MAX_LISTED)
		(void)json_array_append_new(
			list,
			json_pack("{s:I, s:s?, s:s}", "line", (json_int_t)line, "column",
				  column >= 0 ? sheet_letters(column, letters) : NULL, key, text));
}

void export_refuse_at(struct old_export *x, uint32_t line, int column, const char *why)
{
	x->n_problems++;
	add_to_list(x->problems, line, column, "problem", why);
}

void export_refuse(struct old_export *x, uint32_t line, enum field f, const char *why)
{
	export_refuse_at(x, line, f < N_FIELDS ? x->mapping.columns[f] : -1, why);
}

void export_warn(struct old_export *x, int column, const char *text)
{
	x->n_warnings++;
	add_to_list(x->warnings, x->sheet.line, column, "warning", text);
}

/* ---- a row ---- */

static const struct cell *cell_of(const struct old_export *x, enum field f)
{
	return sheet_cell(&x->sheet, x->mapping.columns[f]);
}

static void check(struct old_export *x, enum field f, const char *why)
{
	if (why != NULL)
		export_refuse(x, x->sheet.line, f, why);
}

/* Find the code for a store's code or name. Excel turns 0107 into 107. NULL: no store matches, or
 * several do. */
static const char *find_store(const struct old_export *x, const char *name)
{
	json_t *code = json_object_get(x->stores, name);
	const char *key, *found = NULL;
	unsigned n = 0;

	if (name[0] == '\0')
		return name;
	if (code != NULL)
		return json_string_value(code);
	json_object_foreach(x->stores, key, code)
	{
		if (strcmp(key + strspn(key, "0"), name) == 0 && n++ == 0)
			found = json_string_value(code);
	}
	return n == 1 ? found : NULL;
}

static size_t max_bytes_of(enum field f)
{
	if (f == FIELD_PACKAGE || f == FIELD_REF)
		return EXPORT_NAME_MAX;
	return f == FIELD_NAME ? MEMBER_NAME_MAX : OUR_NAME_MAX;
}

static const char *read_name(struct old_export *x, enum field f, const char *theirs, char *ret)
{
	const char *ours = f >= FIELD_NAME ? theirs : mapping_name(&x->mapping, f, theirs);

	if (f == FIELD_STORE && x->mapping.columns[f] >= 0 && ours == theirs && ours[0] == '\0')
		return x->mapping.is_form ?
			       T("the store is missing. Fill it in", "缺少门店，请在文件中补上") :
			       T("the store is missing. Fill it in, or give one for \"\" under "
				 "\"names\" in the mapping",
				 "缺少门店。请补上，或在映射文件的 names 中为 \"\" 指定门店");
	if (f == FIELD_STORE && (ours = find_store(x, ours)) == NULL)
		return x->mapping.is_form ?
			       T("there is no such store, or several have this name. Choose ours above",
				 "没有这家门店，或有多家门店同名。请在上方选择对应的门店") :
			       T("there is no such store, or several have this name. Enrol it, or give its code "
				 "under \"names\" in the mapping",
				 "没有这家门店，或有多家门店同名。请先入网，或在映射文件的 names 中写明门店代码");
	if (f == FIELD_PACKAGE && x->mapping.is_of_packages && theirs[0] == '\0')
		return T("the package's name is missing", "缺少卡项名称");
	if (strlen(ours) > max_bytes_of(f) || !text_is_tame(ours))
		return T("the name is too long, or has a line break", "名称过长，或含有换行");
	strcpy(ret, ours);
	return NULL;
}

static const char *read_card_no(struct old_export *x, char *ret)
{
	const struct cell *c = cell_of(x, FIELD_CARD_NO);

	if (cell_is_empty(c) && cell_phone_as_card(cell_of(x, FIELD_PHONE), ret)) {
		export_warn(x, x->mapping.columns[FIELD_CARD_NO],
			    T("the card number is missing, so the phone number is used",
			      "没有卡号，以手机号代替"));
		return NULL;
	}
	strcpy(ret, c->text);
	return cell_card(c);
}

static const char *read_birthday(struct old_export *x, char *ret)
{
	const char *why = cell_date(cell_of(x, FIELD_BIRTHDAY), x->sheet.is_1904, ret);

	if (strcmp(ret, "1900-01-01") == 0 || strcmp(ret, "2100") > 0)
		return T("this date only stands for \"unknown\"", "这个日期只是表示“未知”的占位值");
	if (why == NULL && member_is_child(ret, (int64_t)time(NULL) * 1000))
		export_warn(
			x, x->mapping.columns[FIELD_BIRTHDAY],
			T("this member is under 14, and gets no offers. Record a guardian's consent after the import",
			  "该会员不满 14 周岁，不会收到优惠信息。导入后请补录监护人的同意"));
	return why;
}

static const char *read_ref(struct old_export *x, char *ret)
{
	const struct cell *c = cell_of(x, FIELD_REF);

	/* Another export may have it right, and the package would then come twice. */
	if ((c->is_number && strlen(c->text) > EXCEL_DIGITS) ||
	    (strstr(c->text, "E+") != NULL && c->text[strspn(c->text, "0123456789.E+")] == '\0'))
		return T(
			"Excel has rounded this id. Export again, and do not save the file in Excel",
			"编号已被 Excel 截断。请重新导出，且不要用 Excel 保存");
	return read_name(x, FIELD_REF, cell_is_empty(c) ? cell_of(x, FIELD_PACKAGE)->text : c->text,
			 ret);
}

/* As the readers of cell.h; ret has SHEET_CELL_BYTES. */
static const char *read_text(struct old_export *x, enum field f, char *ret)
{
	const struct cell *c = cell_of(x, f);
	const char *why;

	ret[0] = '\0';
	if (f == FIELD_CARD_NO)
		return read_card_no(x, ret);
	if (f == FIELD_NAME && strlen(c->text) == 3 && strstr("Nan Nat Nil", c->text) != NULL)
		return read_name(x, f, c->text, ret); /* unlike NaN and nil, these are names */
	if (f <= FIELD_NAME)
		return read_name(x, f, cell_is_empty(c) ? "" : c->text, ret);
	if (f == FIELD_REF)
		return read_ref(x, ret);
	if (f == FIELD_PHONE)
		return cell_phone(c, ret);
	if (f == FIELD_BIRTHDAY)
		return read_birthday(x, ret);
	if (f != FIELD_LAST_USED && cell_is_zero_date(c))
		return NULL;
	why = (f == FIELD_LAST_USED ? cell_date : cell_end_date)(c, x->sheet.is_1904, ret);
	if (strcmp(ret, "1970-01-02") < 0)
		ret[0] = '\0'; /* so databases write "none" */
	return why;
}

/* A member's detail that cannot be read is left empty. Every other field must be right. */
static void take_text(struct old_export *x, enum field f, char *ret)
{
	const char *why = read_text(x, f, ret);
	char warning[256];

	if (why == NULL || !((f >= FIELD_NAME && f <= FIELD_BIRTHDAY) || f == FIELD_LAST_USED)) {
		check(x, f, why);
		return;
	}
	ret[0] = '\0';
	snprintf(warning, sizeof(warning), T("%s. It is left empty", "%s，已留空"), why);
	export_warn(x, x->mapping.columns[f], warning);
}

static void read_number(struct old_export *x, enum field f, struct sums *row)
{
	const struct cell *c = cell_of(x, f);
	int column = x->mapping.columns[f];
	bool is_rounded = false;

	check(x, f,
	      f == FIELD_POINTS ?
		      cell_points(c, &row->of[NUMBER(f)], &is_rounded) :
		      cell_amount(c, x->mapping.is_in_fen ? 1 : 100, &row->of[NUMBER(f)]));
	row->n_rounded += is_rounded;
	if (row->of[NUMBER(f)] < 0)
		export_warn(x, column,
			    T("the points are negative. The card gets 0 points, and owes none",
			      "积分为负数，按 0 导入，所欠积分不再扣回"));
	else if (is_rounded)
		export_warn(x, column, T("the points are rounded down", "积分的小数部分已舍去"));
	/* Many exports leave the cell blank for a card without bonus or points. */
	if (column < 0 || !cell_is_empty(c) || (c->text[0] == '\0' && f >= FIELD_BONUS))
		return;
	export_warn(x, column, T("there is no number. It is read as 0", "没有数字，按 0 导入"));
	x->n_nulls += f != FIELD_POINTS && c->text[0] != '\0';
}

static void read_amounts(struct old_export *x, struct old_card *c)
{
	const struct mapping *m = &x->mapping;
	struct sums row = { .n_cards = 1 };
	size_t n_before = x->n_problems;
	int64_t balance;

	for (enum field f = FIELD_BALANCE; f <= FIELD_POINTS; f++)
		read_number(x, f, &row); /* a package's fields have no column, and are 0 */
	totals_add_card(&x->totals, &row);
	balance = row.of[NUMBER(FIELD_BALANCE)];
	c->principal = m->is_undecided ? balance : row.of[NUMBER(FIELD_PRINCIPAL)];
	c->bonus = row.of[NUMBER(FIELD_BONUS)];
	/* The file's totals include negative points, so only the card gets 0. */
	c->points = row.of[NUMBER(FIELD_POINTS)] > 0 ? row.of[NUMBER(FIELD_POINTS)] : 0;
	x->n_below_bonus += balance < c->bonus;
	if (m->columns[FIELD_BALANCE] < 0 || m->is_undecided || x->n_problems > n_before)
		return;
	if (m->columns[FIELD_BONUS] < 0)
		c->bonus = m->columns[FIELD_PRINCIPAL] < 0 ? balance * m->bonus_percent / 100 :
							     balance - c->principal;
	if (m->columns[FIELD_PRINCIPAL] < 0)
		c->principal = balance - c->bonus;
	if (c->principal < 0 || c->bonus < 0 || c->principal + c->bonus != balance)
		check(x, FIELD_BALANCE,
		      T("the balance is not principal plus bonus", "余额不等于本金加赠送金"));
}

/* A number of uses, such as 12 or 12次. */
static const char *read_uses(const struct cell *c, int64_t *ret)
{
	struct cell plain = *c;
	char *unit = strstr(plain.text, "次");
	bool is_rounded;

	if (unit != NULL && strcmp(unit, "次") == 0)
		*unit = '\0';
	if (!cell_is_empty(&plain) && cell_points(&plain, ret, &is_rounded) == NULL &&
	    !is_rounded && *ret >= 0 && *ret <= PACKAGE_MAX_USES)
		return NULL;
	return T(
		"this is no number of uses from 0 to 10,000. Import an unlimited card as a tier, and map "
		"its name to \"\" to skip it here",
		"不是 0 到 10,000 之间的整数次数。不限次的卡请作为等级导入，"
		"并在映射文件中把它的名称对应为 \"\" 以跳过");
}

/* A row that the mapping skips counts for the file's totals, but may have anything as its numbers and day. */
static void read_package_amounts(struct old_export *x, bool is_skipped, struct old_card *c)
{
	struct sums row = { .n_cards = 1 };
	int64_t *uses = &row.of[NUMBER(FIELD_USES)], *left = &row.of[NUMBER(FIELD_USES_LEFT)];
	const char *why_uses = read_uses(cell_of(x, FIELD_USES), uses);
	const char *why_left = read_uses(cell_of(x, FIELD_USES_LEFT), left);

	if (is_skipped) {
		(void)cell_amount(cell_of(x, FIELD_PAID), x->mapping.is_in_fen ? 1 : 100,
				  &row.of[NUMBER(FIELD_PAID)]);
		export_warn(x, -1, T("the mapping skips this package", "按映射文件跳过这张次卡"));
	} else {
		read_number(x, FIELD_PAID, &row);
		check(x, FIELD_USES, why_uses);
		check(x, FIELD_USES_LEFT, why_left);
	}
	totals_add_card(&x->totals, &row);
	if (is_skipped || why_uses != NULL || why_left != NULL)
		return;
	if (*left > *uses)
		check(x, FIELD_USES_LEFT,
		      T("more uses are left than the package had. The column for uses must include free ones",
			"剩余次数大于总次数。总次数应包含赠送的次数"));
	c->principal = row.of[NUMBER(FIELD_PAID)];
	c->uses = (int16_t)*uses;
	c->uses_left = (int16_t)*left;
}

/* A card is blocked where a package is skipped. */
static bool is_blocked(const struct mapping *m, const char *ours)
{
	return ours != NULL && strcmp(ours, m->is_of_packages ? "skipped" : "blocked") == 0;
}

static bool is_active(const char *ours)
{
	return ours != NULL && status_is_active(ours);
}

/* Our status for a cell: "blocked", a word for active, or anything else if the mapping does not explain
 * the cell's mark. The mapping names a value, or a heading for all marks in that column. */
static const char *status_at(struct old_export *x, int column)
{
	struct mapping *m = &x->mapping;
	const struct cell *c = sheet_cell(&x->sheet, column);
	const char *heading = mapping_heading(m, column), *ours;
	bool is_main = column == m->columns[FIELD_STATUS];
	bool is_mark = status_is_mark(m->statuses[column], c);

	if (!is_mark && !is_main)
		return "active";
	ours = mapping_find(m, FIELD_STATUS, c->text);
	/* A 1 or 是 that means "active" in the main column may mean "lost" in another. */
	if (is_blocked(m, ours) ||
	    (is_active(ours) &&
	     (is_main || !(cell_is_yes(c) || cell_is_no(c) || cell_digits(c->text) > 0))))
		return ours;
	if (!is_mark)
		return "active";
	(void)mapping_name(m, FIELD_STATUS, m->statuses[column] == STATUS_WORD ? c->text : heading);
	return mapping_find(m, FIELD_STATUS, heading);
}

static void read_status(struct old_export *x, struct old_card *c)
{
	c->marked_column = -1;
	for (int16_t i = 0; mapping_heading(&x->mapping, i) != NULL && !c->is_blocked; i++) {
		const char *ours = status_at(x, i);

		c->is_blocked = is_blocked(&x->mapping, ours);
		if (c->is_blocked)
			c->marked_column = -1;
		else if (c->marked_column < 0 && !is_active(ours))
			c->marked_column = i;
	}
}

/* Whether the row shows that an earlier export's block has ended. A card that was frozen for the
 * changeover may still be lost, although the mapping calls that mark "active". */
static bool shows_active(const struct old_export *x)
{
	bool has_status = false;

	for (int i = 0; mapping_heading(&x->mapping, i) != NULL; i++) {
		enum status_column kind = x->mapping.statuses[i];

		/* The mapping may have explained a code, such as 1. */
		if (status_is_mark(kind == STATUS_WORD ? STATUS_REMARK : kind,
				   sheet_cell(&x->sheet, i)))
			return false;
		has_status |= kind > STATUS_REMARK;
	}
	return has_status;
}

static bool is_name_skipped(const struct old_export *x)
{
	const char *ours =
		mapping_find(&x->mapping, FIELD_PACKAGE, cell_of(x, FIELD_PACKAGE)->text);

	return ours != NULL && ours[0] == '\0';
}

static void warn_if_ended(struct old_export *x, const char *last_day)
{
	char today[DATE_TEXT_BYTES];

	date_format(time_zone_day((int64_t)time(NULL) * 1000), today);
	if (last_day[0] != '\0' && strcmp(last_day, today) < 0)
		export_warn(
			x, x->mapping.columns[FIELD_LAST_DAY],
			T("its last day has passed. It is imported, but only a manager's till serves it",
			  "已过有效期。仍会导入，但只能在店长收银机上核销"));
}

static void read_card(struct old_export *x)
{
	const struct cell *password = cell_of(x, FIELD_PASSWORD);
	struct old_card card = { .line = x->sheet.line }, *kept;
	char texts[N_TEXT_FIELDS * SHEET_CELL_BYTES];
	size_t len = 0, n_before = x->n_problems;
	bool is_skipped;

	read_status(x, &card);
	is_skipped = x->mapping.is_of_packages && (card.is_blocked || is_name_skipped(x));
	for (enum field f = 0; f < N_TEXT_FIELDS; f++) {
		texts[len] = '\0';
		if (f != FIELD_LAST_DAY || !is_skipped)
			take_text(x, f, texts + len);
		len += strlen(texts + len) + 1;
	}
	if (x->mapping.is_of_packages)
		read_package_amounts(x, is_skipped, &card);
	else
		read_amounts(x, &card);
	card.is_active = shows_active(x);
	card.had_password = !cell_is_empty(password) && !cell_is_no(password) &&
			    !cell_word(password->text, "未设置|未启用");
	if (x->n_problems > n_before)
		return;
	if (x->n_cards == x->capacity) {
		x->capacity = 2 * x->capacity + 1024;
		x->cards = xreallocarray(x->cards, x->capacity, sizeof(*x->cards));
	}
	kept = xmalloc(sizeof(*kept) + len);
	*kept = card;
	memcpy(kept->texts, texts, len);
	x->cards[x->n_cards++] = kept;
	if (kept->uses_left > 0)
		warn_if_ended(x, old_card_text(kept, FIELD_LAST_DAY));
}

/* A title may name the unit of all columns, as in 单位：万元. */
static void check_title(struct old_export *x)
{
	for (int i = 0; i < (int)x->sheet.n_cells; i++) {
		const char *text = sheet_cell(&x->sheet, i)->text;
		json_t *fault;

		if (!cell_contains(text, "单位|單位|unit:") || cell_contains(text, "积分|point"))
			continue;
		fault = mapping_unit_fault(&x->mapping, text);
		if (fault != NULL)
			export_refuse_at(x, x->sheet.line, i, json_string_value(fault));
		json_decref(fault);
	}
}

static bool on_row(struct sheet *s)
{
	struct old_export *x = s->ctx;

	if (++x->n_rows < x->mapping.n_title_rows)
		check_title(x);
	if (x->n_rows <= x->mapping.n_title_rows || totals_take_row(x))
		return true;
	if (x->n_cards == EXPORT_MAX_CARDS)
		sheet_fail(s, T("it has more than 4,000,000 cards. Export one file for each store",
				"卡数超过 400 万，请按门店分别导出"));
	else if (s->is_csv && s->n_cells != json_array_size(x->mapping.headings))
		check(x, N_FIELDS,
		      T("the row has more or fewer cells than there are headings. A comma needs "
			"quotation marks, as in \"1,234.50\"",
			"该行的列数与表头不一致。含逗号的内容须加引号，如 \"1,234.50\""));
	else
		read_card(x);
	return true;
}

/* ---- the whole file ---- */

/* Let a store's name stand for its code, unless it is a code itself. A name that two stores have
 * stands for null. */
static void add_store_name(json_t *stores, const char *name, json_t *code)
{
	const json_t *known = json_object_get(stores, name);

	if (name == NULL || name[0] == '\0' || json_equal(known, code) ||
	    (json_is_string(known) && strcmp(json_string_value(known), name) == 0))
		return;
	(void)json_object_set(stores, name, known == NULL ? code : json_null());
}

void export_set_stores(struct old_export *x, const json_t *list)
{
	json_t *store;
	size_t i;

	x->stores = json_object();
	json_array_foreach(list, i, store)
	{
		json_t *code = json_object_get(store, "store");

		(void)json_object_set(x->stores, json_string_value(code), code);
	}
	json_array_foreach(list, i, store)
	{
		const json_t *name = json_object_get(store, "name");
		json_t *code = json_object_get(store, "store");

		add_store_name(x->stores, json_string_value(json_object_get(name, "zh")), code);
		add_store_name(x->stores, json_string_value(json_object_get(name, "en")), code);
	}
}

bool export_read(struct old_export *x, FILE *f)
{
	json_t *fault;

	x->problems = json_array();
	x->warnings = json_array();
	x->duplicates = json_array();
	if (!mapping_fit(&x->mapping, &x->sheet, f, x->stores))
		return false;
	fault = mapping_fault(&x->mapping);
	if (fault != NULL) {
		export_refuse(x, x->mapping.heading_line, N_FIELDS, json_string_value(fault));
		json_decref(fault);
		return true;
	}
	x->sheet.on_row = on_row;
	x->sheet.ctx = x;
	if (!sheet_read(&x->sheet, f))
		return false;
	if (x->n_cards > 0 && x->n_problems == 0)
		totals_check(x);
	if (x->n_cards > 0) {
		export_compare_rows(x);
	} else if (x->n_problems == 0) {
		export_refuse(x, x->mapping.heading_line, N_FIELDS,
			      T("there is no card below the headings", "表头下面没有任何卡"));
	}
	return true;
}

void export_finish(struct old_export *x)
{
	for (size_t i = 0; i < x->n_cards; i++)
		free(x->cards[i]);
	free(x->cards);
	json_decref(x->stores);
	json_decref(x->problems);
	json_decref(x->warnings);
	json_decref(x->duplicates);
	free(x->totals.rows);
	mapping_finish(&x->mapping);
}

/* ---- a card ---- */

const char *old_card_text(const struct old_card *c, enum field f)
{
	const char *text = c->texts;

	for (enum field i = 0; i < f; i++)
		text += strlen(text) + 1;
	return text;
}

json_t *old_card_json(const struct old_card *c)
{
	json_t *member = json_object();
	json_t *row = json_pack("{s:I, s:I, s:I, s:b}", "principal", (json_int_t)c->principal,
				"bonus", (json_int_t)c->bonus, "points", (json_int_t)c->points,
				"had_password", c->had_password);

	for (enum field f = 0; f < N_TEXT_FIELDS; f++) {
		const char *text = old_card_text(c, f);

		if (text[0] != '\0')
			(void)json_object_set_new(f >= FIELD_NAME && f <= FIELD_BIRTHDAY ? member :
											   row,
						  field_name(f), json_string(text));
	}
	if (c->is_blocked || c->is_active)
		(void)json_object_set_new(row, "blocked", json_boolean(c->is_blocked));
	if (json_object_size(member) > 0)
		(void)json_object_set(row, "member", member);
	json_decref(member);
	return row;
}

json_t *old_package_json(const struct old_card *c)
{
	const char *package = old_card_text(c, FIELD_PACKAGE), *ref = old_card_text(c, FIELD_REF);
	const char *last_day = old_card_text(c, FIELD_LAST_DAY);

	return json_pack("{s:s, s:s, s:s, s:i, s:i, s:I, s:s*}", "card_no",
			 old_card_text(c, FIELD_CARD_NO), "ref", ref, "package",
			 package[0] != '\0' ? package : ref, "uses", c->uses, "uses_left",
			 c->uses_left, "paid", (json_int_t)c->principal, "last_day",
			 last_day[0] != '\0' ? last_day : NULL);
}
