#include "common/core/ledger/tier_list.h"

#include <string.h>

#include "common/core/ledger/entry.h"

static bool has(const struct tier_list *l, const char *name)
{
	for (size_t i = 0; i < l->n; i++) {
		if (strcmp(l->names[i], name) == 0)
			return true;
	}
	return false;
}

static void add(struct tier_list *l, const char *name, size_t len)
{
	if (len == 0 || len >= TIER_NAME_BYTES || l->n == TIER_LIST_MAX)
		return;
	memcpy(l->names[l->n], name, len);
	l->names[l->n][len] = '\0';
	if (!has(l, l->names[l->n]))
		l->n++;
}

void tier_list_add(struct tier_list *l, const char *name)
{
	if (name != NULL)
		add(l, name, strlen(name));
}

void tier_list_init(struct tier_list *l, char *const *names, size_t n)
{
	l->n = 0;
	for (size_t i = 0; i < n; i++)
		tier_list_add(l, names[i]);
}

size_t tier_list_borrow(struct tier_list *l, char *ret[TIER_LIST_MAX])
{
	for (size_t i = 0; i < l->n; i++)
		ret[i] = l->names[i];
	return l->n;
}

bool tier_list_is_same(const struct tier_list *x, const struct tier_list *y)
{
	for (size_t i = 0; i < x->n; i++) {
		if (!has(y, x->names[i]))
			return false;
	}
	return x->n == y->n;
}

void tier_list_format(const struct tier_list *l, char ret[TIER_LIST_TEXT_BYTES])
{
	size_t at = 0;

	for (size_t i = 0; i < l->n; i++) {
		size_t len = strlen(l->names[i]);

		if (i > 0)
			ret[at++] = '\n';
		memcpy(ret + at, l->names[i], len);
		at += len;
	}
	ret[at] = '\0';
}

void tier_list_parse(const char *text, struct tier_list *ret)
{
	ret->n = 0;
	while (*text != '\0') {
		size_t len = strcspn(text, "\n");

		add(ret, text, len);
		text += len + (text[len] != '\0');
	}
}

bool tier_names_are_valid(char *const *names, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (names[i][0] == '\0' || !text_is_valid(names[i], TIER_NAME_BYTES - 1))
			return false;
	}
	return n <= TIER_LIST_MAX;
}
