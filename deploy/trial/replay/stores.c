#include "deploy/trial/replay/stores.h"

#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int by_code(const void *a, const void *b)
{
	return strcmp(((const struct store *)a)->code, ((const struct store *)b)->code);
}

static void store_finish(struct store *s)
{
	free(s->code);
	free(s->url);
	free(s->token);
}

static int store_parse(const json_t *store, struct store *ret_store)
{
	const char *code, *url, *token;
	struct store s;

	if (json_unpack((json_t *)store, "{s:s,s:s,s:s}", "store", &code, "url", &url, "token",
			&token) < 0)
		return -1;
	s = (struct store){ .code = strdup(code), .url = strdup(url), .token = strdup(token) };
	if (s.code == NULL || s.url == NULL || s.token == NULL) {
		store_finish(&s);
		return -1;
	}
	*ret_store = s;
	return 0;
}

static int stores_read(struct stores *s)
{
	json_error_t error;
	json_t *file = json_load_file(s->path, JSON_REJECT_DUPLICATES, &error);
	const json_t *stores = json_object_get(file, "stores");
	size_t n = json_array_size(stores);

	if (file == NULL) {
		fprintf(stderr, "trib-replay: %s: %s\n", s->path, error.text);
		return -1;
	}
	if (n == 0 || n > STORES_MAX)
		goto fail;
	s->stores = calloc(n, sizeof(*s->stores));
	if (s->stores == NULL)
		goto fail;
	for (; s->n_stores < n; s->n_stores++)
		if (store_parse(json_array_get(stores, s->n_stores), &s->stores[s->n_stores]) < 0)
			goto fail;
	qsort(s->stores, n, sizeof(*s->stores), by_code);
	json_decref(file);
	return 0;
fail:
	fprintf(stderr, "trib-replay: %s: not a valid list of stores\n", s->path);
	json_decref(file);
	return -1;
}

int stores_load(struct stores *s, const char *dir)
{
	*s = (struct stores){ 0 };
	if (asprintf(&s->path, "%s/chain.json", dir) < 0) {
		s->path = NULL;
		return -1;
	}
	if (stores_read(s) < 0) {
		stores_finish(s);
		return -1;
	}
	return 0;
}

void stores_reload(struct stores *s)
{
	struct stores fresh = { .path = s->path };

	if (stores_read(&fresh) == 0) {
		for (size_t i = 0; i < fresh.n_stores; i++) {
			int at = stores_find(s, fresh.stores[i].code);
			struct store old;

			if (at < 0)
				continue;
			old = s->stores[at];
			s->stores[at] = fresh.stores[i];
			fresh.stores[i] = old;
		}
	}
	fresh.path = NULL;
	stores_finish(&fresh);
}

void stores_finish(struct stores *s)
{
	for (size_t i = 0; i < s->n_stores; i++)
		store_finish(&s->stores[i]);
	free(s->stores);
	free(s->path);
	*s = (struct stores){ 0 };
}

int stores_find(const struct stores *s, const char *code)
{
	const struct store wanted = { .code = (char *)code };
	const struct store *found =
		bsearch(&wanted, s->stores, s->n_stores, sizeof(*s->stores), by_code);

	return found == NULL ? -1 : (int)(found - s->stores);
}
