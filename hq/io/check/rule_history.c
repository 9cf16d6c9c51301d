#include "hq/io/check/rule_history.h"

#include "common/core/till/catalog.h"
#include "common/io/rules/catalog_file.h"
#include "common/io/xalloc.h"

/* It stands for a catalog, which must have a row. */
#define EMPTY_CATALOG "sku,name,category,price_yuan\n-,-,,\n"

/* The member prices are numbered: each version that has others than the one added before it begins a new *state*.
 * State 0 has none. */
struct price_change {
	size_t state;
	int64_t price; /* from that state on; or ARTICLE_NO_AMOUNT */
};

struct sku_prices {
	char *sku; /* owned */
	struct price_change *changes; /* owned; by rising state */
	size_t n;
	int64_t added; /* its price in the version that is being added */
};

struct remembered {
	const json_t *source; /* one of `sources` */
	size_t state;
};

struct built {
	struct remembered of;
	struct rule_file *file; /* owned */
	struct rule_version rules; /* owned */
};

struct rule_history {
	json_t *sources; /* {hash: a source with EMPTY_CATALOG, as a string} */
	size_t source_bytes;
	json_t *version_indexes,
		*sku_indexes; /* into the two arrays; a version's key is its eight bytes */
	struct remembered *versions;
	struct sku_prices *skus;
	size_t state; /* the last one */
	struct built last
		[2]; /* by is_to_price, so that a report on an old sale does not replace the book */
};

struct rule_history *rule_history_create(void)
{
	struct rule_history *h = xcalloc(1, sizeof(*h));

	h->sources = xcheck(json_object());
	h->version_indexes = xcheck(json_object());
	h->sku_indexes = xcheck(json_object());
	return h;
}

void rule_history_destroy(struct rule_history *h)
{
	if (h == NULL)
		return;
	for (size_t i = 0; i < json_object_size(h->sku_indexes); i++) {
		free(h->skus[i].sku);
		free(h->skus[i].changes);
	}
	for (size_t i = 0; i < 2; i++) {
		rule_file_destroy(h->last[i].file);
		rule_version_finish(&h->last[i].rules);
	}
	json_decref(h->sources);
	json_decref(h->version_indexes);
	json_decref(h->sku_indexes);
	free(h->versions);
	free(h->skus);
	free(h);
}

/* Make room for one more item in an array that has n. */
static void *grown(void *array, size_t n, size_t item_bytes)
{
	return (n & (n - 1)) == 0 ? xreallocarray(array, 2 * n + 1, item_bytes) : array;
}

/* The index of a key. A new key gets the next one. */
static size_t index_of(json_t *indexes, const void *key, size_t len)
{
	const json_t *known = json_object_getn(indexes, key, len);
	size_t n = json_object_size(indexes);

	if (known == NULL &&
	    json_object_setn_new_nocheck(indexes, key, len, json_integer((json_int_t)n)) != 0)
		abort();
	return known != NULL ? (size_t)json_integer_value(known) : n;
}

static int64_t price_in(const struct sku_prices *p, size_t state)
{
	size_t i = p->n;

	while (i > 0 && p->changes[i - 1].state > state)
		i--;
	return i > 0 ? p->changes[i - 1].price : ARTICLE_NO_AMOUNT;
}

/* Returns the state that has the catalog's member prices. */
static size_t add_prices(struct rule_history *h, const struct catalog *c)
{
	struct rule_listed *listed = xcalloc(c->n, sizeof(*listed));
	size_t n_listed = catalog_member_prices(c, listed), next = h->state + 1;

	for (size_t i = 0; i < n_listed; i++) {
		size_t n = json_object_size(h->sku_indexes),
		       at = index_of(h->sku_indexes, listed[i].sku, strlen(listed[i].sku));

		if (at == n) {
			h->skus = grown(h->skus, n, sizeof(*h->skus));
			h->skus[at] = (struct sku_prices){ .sku = xstrdup(listed[i].sku) };
		}
		h->skus[at].added = listed[i].price;
	}
	for (size_t i = 0; i < json_object_size(h->sku_indexes); i++) {
		struct sku_prices *p = &h->skus[i];

		if (p->added != price_in(p, next)) {
			p->changes = grown(p->changes, p->n, sizeof(*p->changes));
			p->changes[p->n++] = (struct price_change){ next, p->added };
			h->state = next;
		}
		p->added = ARTICLE_NO_AMOUNT;
	}
	free(listed);
	return h->state;
}

/* Returns one of h->sources, or NULL if there is no room for another. */
static const json_t *add_source(struct rule_history *h, const char *catalog_name,
				const uint8_t *source, size_t len)
{
	size_t catalog_len;
	const char *catalog = rule_source_list(source, len, catalog_name, &catalog_len);
	size_t before = (size_t)(catalog - (const char *)source);
	struct rule_bytes rest = { 0 };
	uint8_t hash[RULE_HASH_BYTES];
	json_t *kept;

	if (rule_bytes_add(&rest, source, before) < 0 ||
	    rule_bytes_add(&rest, EMPTY_CATALOG, strlen(EMPTY_CATALOG)) < 0 ||
	    rule_bytes_add(&rest, catalog + catalog_len, len - before - catalog_len) < 0) {
		free(rest.data);
		return NULL;
	}
	rule_hash(rest.data, rest.len, hash);
	kept = json_object_getn(h->sources, (const char *)hash, sizeof(hash));
	if (kept == NULL && h->source_bytes + rest.len <= RULE_HISTORY_SOURCE_BYTES) {
		kept = json_stringn_nocheck((const char *)rest.data, rest.len);
		if (json_object_setn_new_nocheck(h->sources, (const char *)hash, sizeof(hash),
						 kept) != 0)
			abort();
		h->source_bytes += rest.len;
	}
	free(rest.data);
	return kept;
}

bool rule_history_add(struct rule_history *h, const struct rule_version *v, const uint8_t *source,
		      size_t len)
{
	size_t n = json_object_size(h->version_indexes);
	const json_t *kept = v->catalog != NULL && v->catalog->file != NULL ?
				     add_source(h, v->catalog->file, source, len) :
				     NULL;

	if (kept == NULL)
		return false;
	h->versions = grown(h->versions, n, sizeof(*h->versions));
	h->versions[index_of(h->version_indexes, &v->set->version, sizeof(v->set->version))] =
		(struct remembered){ kept, add_prices(h, v->catalog) };
	return true;
}

/* The source was compiled before, so only memory can be lacking. */
static void build(const struct rule_history *h, struct remembered wanted, struct built *b)
{
	struct rule_listed *listed = xcalloc(json_object_size(h->sku_indexes) + 1, sizeof(*listed));
	Trib__V1__RuleSet published = TRIB__V1__RULE_SET__INIT;
	char err[RULES_ERROR_BYTES];
	size_t n = 0;

	if (b->of.source != wanted.source) {
		rule_file_destroy(b->file);
		if (rule_source_read((const uint8_t *)json_string_value(wanted.source),
				     json_string_length(wanted.source), &b->file, err) < 0)
			abort();
	}
	for (size_t i = 0; wanted.state > 0 && i < json_object_size(h->sku_indexes); i++) {
		listed[n] =
			(struct rule_listed){ h->skus[i].sku, price_in(&h->skus[i], wanted.state) };
		n += listed[n].price != ARTICLE_NO_AMOUNT;
	}
	published.version = 1; /* the caller sets it */
	rule_file_set_member_prices(b->file, listed, n);
	rule_version_finish(&b->rules);
	if (rule_version_init_read(&published, b->file, &b->rules, err) < 0)
		abort();
	rule_file_set_member_prices(b->file, NULL, 0);
	b->of = wanted;
	free(listed);
}

const struct rule_version *rule_history_find(struct rule_history *h, uint64_t version,
					     bool is_to_price)
{
	const json_t *index =
		json_object_getn(h->version_indexes, (const char *)&version, sizeof(version));
	struct built *b = &h->last[is_to_price];
	struct remembered wanted;

	if (index == NULL)
		return NULL;
	wanted = h->versions[json_integer_value(index)];
	wanted.state = is_to_price ? wanted.state : 0;
	if (b->of.source != wanted.source || b->of.state != wanted.state)
		build(h, wanted, b);
	b->rules.set->version = version;
	return &b->rules;
}
