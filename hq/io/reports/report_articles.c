#include "hq/io/reports/report_articles.h"

#include <jansson.h>
#include <stdlib.h>

#include "common/core/till/catalog.h"
#include "common/io/log.h"
#include "common/io/rules/rule_source.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/reports/report_sums.sql.h"

/* NULL: the rules have no source, or it is damaged. */
static struct rule_file *read_file(const PGresult *rules)
{
	char why[RULES_ERROR_BYTES];
	struct rule_file *file = NULL;
	struct log_value v;
	uint8_t *source;
	size_t len;

	if (pg_null(rules, 0, CHANGED_RULES_SOURCE) ||
	    pg_bytes_dup(rules, 0, CHANGED_RULES_SOURCE, &source, &len) < 0)
		return NULL;
	if (rule_source_read(source, len, &file, why) < 0)
		log_event(LOG_LEVEL_WARNING, "articles_unread", "version=%s why=%s",
			  pg_text(rules, 0, CHANGED_RULES_VERSION), log_quote(&v, why));
	free(source);
	return file;
}

static void add_article(json_t *all, const struct rule_file *file, const struct article *a)
{
	bool has_minimum = a->is_stocked && a->is_on_sale && a->min_stock != ARTICLE_NO_AMOUNT;
	const json_t *names = NULL;

	if (file != NULL && a->category != NULL)
		names = json_object_get(json_object_get(file->names, "category"), a->category);
	(void)json_array_append_new(
		all,
		json_pack(
			"{s:s, s:s*, s:s, s:s*, s:s*, s:O*, s:O*, s:o*, s:o*, s:b, s:s*, s:b, s:b}",
			"sku", a->sku, "stores", a->stores, "name", a->name, "name_en", a->name_en,
			"category", a->category, "category_name", json_object_get(names, "zh"),
			"category_name_en", json_object_get(names, "en"), "cost",
			a->cost != ARTICLE_NO_AMOUNT ? json_integer(a->cost) : NULL, "min_stock",
			has_minimum ? json_integer(a->min_stock) : NULL, "is_stocked",
			a->is_stocked, "unit", a->unit, "is_option", a->option_for != NULL,
			"is_online", a->is_online && a->is_on_sale));
}

char *report_articles_json(const PGresult *rules)
{
	struct rule_file *file = read_file(rules);
	const struct catalog *c = file != NULL ? file->catalog : NULL;
	json_t *all = json_array();
	char *text;

	if (c == NULL || c->n == 0)
		add_article(all, file, catalog_next(NULL, "", &(size_t){ 0 }));
	for (size_t i = 0; c != NULL && i < c->n; i++)
		add_article(all, file, &c->rows[i]);
	text = xcheck(json_dumps(all, JSON_COMPACT));
	json_decref(all);
	rule_file_destroy(file);
	return text;
}
