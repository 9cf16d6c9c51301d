#include "hq/io/rule_sets.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/sign.h"
#include "common/io/xalloc.h"

/* How many listed versions are older. */
static size_t position_of(const struct rule_sets *s, uint64_t version)
{
	size_t low = 0, high = s->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (s->list[middle].version < version)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

struct published_rules *rule_sets_find(const struct rule_sets *s, uint64_t version)
{
	size_t i = position_of(s, version);

	return i < s->n && s->list[i].version == version ? &s->list[i] : NULL;
}

struct published_rules *rule_sets_add(struct rule_sets *s, const struct published_rules *p)
{
	size_t i = position_of(s, p->version);

	if (rule_sets_find(s, p->version) == NULL) {
		s->list = xreallocarray(s->list, s->n + 1, sizeof(*p));
		memmove(s->list + i + 1, s->list + i, (s->n++ - i) * sizeof(*p));
		s->list[i] = *p;
	}
	return &s->list[i];
}

static bool is_due(const struct published_rules *p, int64_t wall_ms)
{
	return p->starts_s == 0 || p->effective_ms <= wall_ms;
}

const struct published_rules *rule_sets_due(const struct rule_sets *s, int64_t wall_ms)
{
	for (size_t i = s->n; i > 0; i--) {
		if (is_due(&s->list[i - 1], wall_ms))
			return &s->list[i - 1];
	}
	return NULL;
}

uint64_t rule_sets_due_version(const struct rule_sets *s, int64_t wall_ms)
{
	const struct published_rules *p = rule_sets_due(s, wall_ms);

	return p != NULL ? p->version : 0;
}

const Trib__V1__RuleSet *rule_sets_in_force(const struct rule_sets *s, int64_t wall_ms)
{
	const struct published_rules *p = rule_sets_due(s, wall_ms);

	/* If our clock was moved backwards, that version may have been dropped from memory for a
	 * newer one. */
	for (; p != NULL && p < s->list + s->n; p++) {
		if (p->compiled.set != NULL)
			return p->compiled.set;
	}
	return NULL;
}

const struct published_rules *rule_sets_next(const struct rule_sets *s, uint64_t after,
					     int64_t wall_ms)
{
	const struct published_rules *next = NULL;

	for (size_t i = s->n; i > 0 && s->list[i - 1].version > after; i--) {
		const struct published_rules *p = &s->list[i - 1];

		if (next == NULL || p->starts_s < next->starts_s)
			next = p;
		if (is_due(p, wall_ms))
			break;
	}
	return next;
}

/* The older version that was needed longest ago, if they take too much memory; else NULL. */
static struct published_rules *one_too_many(const struct rule_sets *s, int64_t wall_ms)
{
	struct published_rules *oldest = NULL;
	size_t bytes = 0;

	for (size_t i = 0; i < s->n; i++) {
		struct published_rules *p = &s->list[i];

		if (p->compiled.set == NULL || p->used == s->uses ||
		    rule_sets_next(s, p->version - 1, wall_ms) == p)
			continue;
		bytes += p->compiled.bytes;
		if (oldest == NULL || p->used < oldest->used)
			oldest = p;
	}
	return bytes > RULE_SETS_SPARE_BYTES ? oldest : NULL;
}

void rule_sets_keep(struct rule_sets *s, struct published_rules *p, struct rule_version *v,
		    int64_t wall_ms)
{
	rule_version_finish(&p->compiled);
	p->compiled = *v;
	p->format = v->format;
	p->is_lost = false;
	p->used = ++s->uses;
	*v = (struct rule_version){ 0 };
	while ((p = one_too_many(s, wall_ms)) != NULL)
		rule_version_finish(&p->compiled);
}

Trib__V1__RuleSet *rule_sets_verify(uint64_t version, ProtobufCBinaryData signed_set,
				    const uint8_t hq_key[32])
{
	Trib__V1__Signed *s = trib__v1__signed__unpack(NULL, signed_set.len, signed_set.data);
	Trib__V1__RuleSet *set = NULL;

	if (s != NULL && verify_signed(s, SIGN_DOMAIN_RULES, hq_key) == 0)
		set = trib__v1__rule_set__unpack(NULL, s->payload.len, s->payload.data);
	trib__v1__signed__free_unpacked(s, NULL);
	if (set != NULL && set->version == version)
		return set;
	trib__v1__rule_set__free_unpacked(set, NULL);
	return NULL;
}

int rule_sets_compile(uint64_t version, ProtobufCBinaryData signed_set, ProtobufCBinaryData source,
		      const uint8_t hq_key[32], struct rule_version *ret, char *err)
{
	Trib__V1__RuleSet *set = rule_sets_verify(version, signed_set, hq_key);
	int r = ERR_INVALID;

	if (set != NULL)
		r = rule_version_init(set, source.data, source.len, ret, err);
	else
		snprintf(err, RULES_ERROR_BYTES, "HQ did not sign this");
	trib__v1__rule_set__free_unpacked(set, NULL);
	return r;
}

void rule_sets_finish(struct rule_sets *s)
{
	for (size_t i = 0; i < s->n; i++)
		rule_version_finish(&s->list[i].compiled);
	free(s->list);
	*s = (struct rule_sets){ 0 };
}
