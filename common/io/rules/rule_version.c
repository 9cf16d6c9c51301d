#include "common/io/rules/rule_version.h"

#include <malloc.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/rules.h"
#include "common/io/rules/catalog_file.h"

#define BASE_ARENA_BYTES 16384
#define UNPACKED_TIMES 8 /* about so much larger than its bytes is a message in memory */

static int fail(int r, char *err, const char *why)
{
	snprintf(err, RULES_ERROR_BYTES, "%s", why);
	return r;
}

/* Check the set, and give v a copy that borrows nothing. */
static int keep_set(Trib__V1__RuleSet set, struct rule_version *v, char *err)
{
	const char *why = "";
	uint8_t *bytes;
	size_t len;

	if (rules_validate(&set, &why) < 0)
		return fail(ERR_INVALID, err, why);
	set.has_source = false;
	len = trib__v1__rule_set__get_packed_size(&set);
	bytes = malloc(len);
	if (bytes != NULL)
		v->set = trib__v1__rule_set__unpack(NULL, trib__v1__rule_set__pack(&set, bytes),
						    bytes);
	free(bytes);
	v->bytes += UNPACKED_TIMES * len;
	return v->set != NULL ? 0 : fail(ERR_FULL, err, "out of memory");
}

int rule_version_init_read(const Trib__V1__RuleSet *published, const struct rule_file *file,
			   struct rule_version *ret, char *err)
{
	Trib__V1__RuleSet set = file != NULL ? *file->set : *published;
	struct rule_version v = { .format = published->format };
	int r;

	set.version = published->version;
	set.effective_ms = published->effective_ms;
	set.has_starts_s = published->has_starts_s;
	set.starts_s = published->starts_s;
	r = keep_set(set, &v, err);
	if (r == 0 && file != NULL && (v.book = rule_file_book(file, set.version)) == NULL)
		r = fail(ERR_FULL, err, "out of memory");
	v.bytes += malloc_usable_size(v.book);
	if (r < 0)
		rule_version_finish(&v);
	else
		*ret = v;
	return r;
}

bool rule_version_has_source(const Trib__V1__RuleSet *published, const uint8_t *source, size_t len)
{
	uint8_t hash[RULE_HASH_BYTES];

	rule_hash(source, len, hash);
	return published->source_hash.len == sizeof(hash) &&
	       memcmp(published->source_hash.data, hash, sizeof(hash)) == 0;
}

int rule_version_init(const Trib__V1__RuleSet *published, const uint8_t *source, size_t len,
		      struct rule_version *ret, char *err)
{
	struct rule_file *file;
	int r;

	if (!published->has_parts)
		return rule_version_init_read(published, NULL, ret, err);
	if (published->format > RULES_FORMAT)
		return fail(ERR_INVALID, err, "this program is too old for these rules");
	if (!rule_version_has_source(published, source, len))
		return fail(ERR_INVALID, err, "the parts are not what HQ signed");
	r = rule_source_read(source, len, &file, err);
	if (r < 0)
		return r;
	r = rule_version_init_read(published, file, ret, err);
	if (r == 0) {
		ret->catalog = file->catalog;
		ret->bytes += catalog_bytes(file->catalog);
		file->catalog = NULL;
	}
	rule_file_destroy(file);
	return r;
}

void rule_version_init_base(struct rule_version *ret)
{
	_Alignas(16) uint8_t memory[BASE_ARENA_BYTES];
	char err[RULES_ERROR_BYTES];
	Trib__V1__RuleSet *set;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	if (rules_from_text(rules_base_json, strlen(rules_base_json), 1, 0, &a, &set, err) < 0 ||
	    rule_version_init(set, NULL, 0, ret, err) < 0)
		abort();
	ret->set->version = 0; /* only HQ gives version numbers */
	ret->set->effective_ms = INT64_MIN;
}

void rule_version_finish(struct rule_version *v)
{
	if (v->set != NULL)
		trib__v1__rule_set__free_unpacked(v->set, NULL);
	free(v->book);
	catalog_destroy(v->catalog);
	*v = (struct rule_version){ 0 };
}
