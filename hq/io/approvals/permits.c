/* In the approval file, a permit's key is "USER KIND SUBJECT". Its value is an object with `key`, `user`, `action`,
 * `terms`, `proposal` and `ends_ms`. */
#include "hq/io/approvals/permits.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/clock.h"
#include "hq/io/users/users.h"

#define LIFETIME_MS (24 * INT64_C(3600) * 1000)
#define KEY_BYTES 320

static const char *key_of(const struct permit_name *name, char ret[KEY_BYTES])
{
	snprintf(ret, KEY_BYTES, "%s %s %s", name->user, name->kind->name, name->subject);
	return ret;
}

static bool has_ended(const json_t *permit)
{
	const struct user *u = users_named(json_text(permit, "user"));

	return hq_wall_ms() >= json_integer_value(json_object_get(permit, "ends_ms")) ||
	       (u != NULL && u->is_disabled);
}

/* Returns a borrowed reference, or NULL. */
static json_t *find(const struct permit_name *name)
{
	char key[KEY_BYTES];
	json_t *permit = json_object_get(approval_file()->permits, key_of(name, key));

	return permit != NULL && !has_ended(permit) ? permit : NULL;
}

static void put(json_t *permit)
{
	(void)json_object_set_new(approval_file()->permits, json_text(permit, "key"), permit);
}

/* proposals_end() saves the permit together with the outcome, so no restart grants it twice. */
void permits_grant(const struct proposal *p)
{
	char key[KEY_BYTES];

	key_of(&(struct permit_name){ p->proposed_by, p->kind, p->subject }, key);
	put(json_pack("{s:s, s:s, s:s, s:s, s:o, s:I}", "key", key, "proposal", p->id, "user",
		      p->proposed_by, "action", p->action, "terms", json_deep_copy(p->terms),
		      "ends_ms", (json_int_t)(hq_wall_ms() + LIFETIME_MS)));
	proposals_end(json_pack("{s:b}", "permitted", true));
}

int64_t permits_end_ms(const struct permit_name *name, int64_t proposal)
{
	const json_t *permit = find(name);

	if (strtoll(json_text(permit, "proposal"), NULL, 10) != proposal)
		return 0;
	return json_integer_value(json_object_get(permit, "ends_ms"));
}

int permits_take(const struct permit_name *name, const char *action, const json_t *terms,
		 json_t **ret)
{
	json_t *permit = find(name);

	if (permit == NULL || strcmp(json_text(permit, "action"), action) != 0 ||
	    !json_equal(json_object_get(permit, "terms"), terms))
		return ERR_NOT_FOUND;
	json_incref(permit);
	(void)json_object_del(approval_file()->permits, json_text(permit, "key"));
	if (!approval_file_save()) {
		put(permit);
		return ERR_IO;
	}
	*ret = permit;
	return 0;
}

void permits_give_back(json_t *permit)
{
	if (has_ended(permit) ||
	    json_object_get(approval_file()->permits, json_text(permit, "key")) != NULL) {
		json_decref(permit);
		return;
	}
	put(permit);
	(void)approval_file_save();
}

static bool has_texts_of(const json_t *terms, json_t *named)
{
	const json_t *value;
	const char *field;

	json_object_foreach(named, field, value)
	{
		if (json_is_string(value) && !json_equal(value, json_object_get(terms, field)))
			return false;
	}
	return true;
}

/* The object in the list of that term which has the same texts as `named`; or NULL. */
static json_t *find_in_list(const json_t *terms, const char *term, json_t *named)
{
	json_t *item;
	size_t i;

	json_array_foreach(json_object_get(terms, term), i, item)
	{
		if (has_texts_of(item, named))
			return item;
	}
	return NULL;
}

static bool covers(const json_t *terms, json_t *needs)
{
	json_t *needed, *item;
	const char *term;
	size_t i;

	json_object_foreach(needs, term, needed)
	{
		json_array_foreach(needed, i, item)
		{
			if (!covers(find_in_list(terms, term, item), item))
				return false;
		}
		if (json_integer_value(needed) > json_integer_value(json_object_get(terms, term)))
			return false;
	}
	return terms != NULL;
}

bool permits_cover(const struct permit_name *name, json_t *needs)
{
	return covers(json_object_get(find(name), "terms"), needs);
}

static void add_amounts(json_t *terms, json_t *amounts, int sign)
{
	json_t *amount, *item;
	const char *term;
	size_t i;

	json_object_foreach(amounts, term, amount)
	{
		json_t *left = json_object_get(terms, term);

		json_array_foreach(amount, i, item)
		{
			add_amounts(find_in_list(terms, term, item), item, sign);
		}
		(void)json_integer_set(left, json_integer_value(left) +
						     sign * json_integer_value(amount));
	}
}

bool permits_add(const struct permit_name *name, json_t *amounts, int sign)
{
	json_t *terms = json_object_get(find(name), "terms");

	add_amounts(terms, amounts, sign);
	if (approval_file_save())
		return true;
	add_amounts(terms, amounts, -sign);
	return false;
}

void permits_remove_ended(void)
{
	json_t *permits = approval_file()->permits, *permit;
	size_t before = json_object_size(permits);
	const char *key;
	void *next;

	json_object_foreach_safe(permits, next, key, permit)
	{
		if (has_ended(permit))
			(void)json_object_del(permits, key);
	}
	if (json_object_size(permits) != before)
		(void)approval_file_save();
}
