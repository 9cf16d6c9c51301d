#include "hq/io/users/users.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "hq/io/clock.h"
#include "hq/io/db/sqltext.h"

static struct user *users; /* a process has one HQ */
static size_t n_users;

const char users_sql[] =
	"SELECT name, role, coalesce(array_to_string(regions, ','), 'all'), rights_ever,"
	" is_disabled, verifier, token_hash, token_ends_ms FROM trib.person ORDER BY name";

enum {
	NAME,
	ROLE,
	REGIONS,
	RIGHTS_EVER,
	IS_DISABLED,
	VERIFIER,
	TOKEN_HASH,
	TOKEN_ENDS
};

static int read_user(const PGresult *rows, int i, struct user *u)
{
	const struct role *role = role_find(pg_text(rows, i, ROLE));
	const struct user *before = users_named(pg_text(rows, i, NAME));

	snprintf(u->name, sizeof(u->name), "%s", pg_text(rows, i, NAME));
	snprintf(u->regions, sizeof(u->regions), "%s", pg_text(rows, i, REGIONS));
	snprintf(u->verifier, sizeof(u->verifier), "%s", pg_text(rows, i, VERIFIER));
	u->role = role != NULL ? role : &role_unknown;
	u->rights_ever = (unsigned)pg_int(rows, i, RIGHTS_EVER) | u->role->rights;
	u->is_disabled = pg_bool(rows, i, IS_DISABLED);
	u->token.ends_ms = pg_int(rows, i, TOKEN_ENDS);
	if (before != NULL && strcmp(before->verifier, u->verifier) == 0)
		memcpy(u->sessions, before->sessions, sizeof(u->sessions));
	return pg_bytes(rows, i, TOKEN_HASH, u->token.hash, USER_HASH_BYTES);
}

int users_load(const PGresult *rows)
{
	struct user *all = calloc((size_t)PQntuples(rows) + 1, sizeof(*all));

	if (all == NULL)
		abort();
	for (int i = 0; i < PQntuples(rows); i++) {
		if (read_user(rows, i, &all[i]) < 0) {
			free(all);
			return ERR_INVALID;
		}
	}
	free(users);
	users = all;
	n_users = (size_t)PQntuples(rows);
	return 0;
}

struct user *users_at(size_t i)
{
	return i < n_users ? &users[i] : NULL;
}

struct user *users_named(const char *name)
{
	for (size_t i = 0; i < n_users; i++) {
		if (strcasecmp(users[i].name, name) == 0)
			return &users[i];
	}
	return NULL;
}

json_t *users_regions_json(const struct user *u)
{
	char text[USER_REGIONS_BYTES + 2];

	snprintf(text, sizeof(text), "[%s]", u->regions);
	return u->role->has_regions ? json_loads(text, 0, NULL) : json_null();
}

static void hash_token(const char *text, uint8_t ret[USER_HASH_BYTES])
{
	crypto_generichash(ret, USER_HASH_BYTES, (const uint8_t *)text, strlen(text), NULL, 0);
}

struct user *users_find(const char *token, struct user_token **ret)
{
	uint8_t hash[USER_HASH_BYTES];

	if (token == NULL)
		return NULL;
	hash_token(token, hash);
	for (size_t i = 0; i < n_users; i++) {
		for (size_t k = 0; k <= USER_MAX_SESSIONS && !users[i].is_disabled; k++) {
			struct user_token *t = k == 0 ? &users[i].token : &users[i].sessions[k - 1];

			if (sodium_memcmp(hash, t->hash, sizeof(hash)) == 0) {
				*ret = t;
				return &users[i];
			}
		}
	}
	return NULL;
}

bool users_has_ended(const struct user_token *t)
{
	return hq_wall_ms() >= t->ends_ms || (t->idle_ms != 0 && hq_mono_ms() >= t->idle_ms);
}

void users_make_token(char ret_text[USER_TOKEN_BYTES], uint8_t ret_hash[USER_HASH_BYTES])
{
	uint8_t token[USER_TOKEN_BYTES / 2];

	randombytes_buf(token, sizeof(token));
	sodium_bin2hex(ret_text, USER_TOKEN_BYTES, token, sizeof(token));
	sodium_memzero(token, sizeof(token));
	hash_token(ret_text, ret_hash);
}

struct user_token *users_sign_in(struct user *u, char ret_text[USER_TOKEN_BYTES])
{
	struct user_token *oldest = &u->sessions[0];

	for (size_t i = 1; i < USER_MAX_SESSIONS; i++) {
		if (u->sessions[i].ends_ms < oldest->ends_ms)
			oldest = &u->sessions[i];
	}
	users_make_token(ret_text, oldest->hash);
	oldest->ends_ms = hq_wall_ms() + USER_SESSION_MS;
	oldest->idle_ms = 0;
	return oldest;
}

bool users_has_approver_for(const char *name)
{
	for (size_t i = 0; i < n_users; i++) {
		if ((users[i].rights_ever & RIGHT_APPROVE) && strcmp(users[i].name, name) != 0)
			return true;
	}
	return false;
}

bool users_are_two(void)
{
	for (size_t i = 0; i < n_users; i++) {
		if ((users[i].rights_ever & RIGHT_PROPOSE) && users_has_approver_for(users[i].name))
			return true;
	}
	return false;
}
