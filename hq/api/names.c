#include "hq/api/names.h"

#include <stdio.h>
#include <string.h>

#include "hq/api/api.h"
#include "hq/api/names.sql.h"

static const char staff[] = "staff";

static const struct {
	const char *field, *kind;
} ids[] = {
	{ "sku", "article" }, { "redeemed", "article" }, { "category", "category" },
	{ "rule", "rule" },   { "package", "rule" },     { "membership", "rule" },
	{ "coupon", "rule" }, { "tier", "tier" },        { "account_type", "account_type" },
	{ "cashier", staff }, { "operator", staff },     { "approved_by", staff },
	{ "staff", staff },   { "second_staff", staff },
};

/* A package or a membership has a `name`, as at a till. */
static bool is_own_name(const json_t *object, const json_t *name)
{
	const json_t *own = json_object_get(object, "name");

	return json_equal(own, json_object_get(name, "zh")) &&
	       json_equal(own, json_object_get(name, "en"));
}

/* Give the object's i-th id its name. If `names` lacks that name, add its key there with a null. */
static void name_id(json_t *object, size_t i, const char *store, json_t *names)
{
	const char *id = json_string_value(json_object_get(object, ids[i].field));
	char key[512], field[32];
	json_t *name;

	snprintf(field, sizeof(field), "%s_name", ids[i].field);
	if (id == NULL || id[0] == '\0' || json_object_get(object, field) != NULL ||
	    snprintf(key, sizeof(key), "%s %s %s", ids[i].kind, ids[i].kind == staff ? store : "",
		     id) >= (int)sizeof(key))
		return;
	name = json_object_get(names, key);
	if (!json_is_object(name))
		(void)json_object_set_new(names, key, json_null());
	else if (strcmp(ids[i].kind, "rule") != 0 || !is_own_name(object, name))
		(void)json_object_set(object, field, name);
}

static void name_all(json_t *v, const char *store, json_t *names)
{
	if (json_is_string(json_object_get(v, "store")))
		store = json_string_value(json_object_get(v, "store"));
	for (size_t i = 0; i < json_array_size(v); i++)
		name_all(json_array_get(v, i), store, names);
	for (void *at = json_object_iter(v); at != NULL; at = json_object_iter_next(v, at))
		name_all(json_object_iter_value(at), store, names);
	for (size_t i = 0; json_is_object(v) && i < sizeof(ids) / sizeof(ids[0]); i++)
		name_id(v, i, store, names);
}

static void on_names(struct call *c, const PGresult *rows)
{
	json_t *names = json_loads(pg_text(rows, 0, 0), 0, NULL);

	name_all(c->state, "", names);
	json_decref(names);
	call_reply(c, json_incref(c->state));
}

void api_reply_named(struct call *c, json_t *answer)
{
	json_t *wanted = json_object();

	name_all(answer, "", wanted);
	call_set(c, "wanted", wanted);
	if (json_object_size(wanted) == 0) {
		call_reply(c, answer);
		return;
	}
	c->state = call_own_json(c, answer);
	call_query_row(c, via_quick_reader, STATEMENT(names), on_names);
}
