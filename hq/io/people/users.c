#include "hq/io/people/users.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "hq/io/db/sqltext.h"

#define TOKEN_BYTES 32

struct user {
	char name[USER_NAME_MAX + 1];
	uint8_t hash[32];
};

struct adding {
	struct book_op op;
	struct user user;
	char token[2 * TOKEN_BYTES + 1];
	users_added *done;
	void *ctx;
};

static struct user *users; /* a process has one HQ */
static size_t n_users;

const char users_sql[] = "SELECT name, token_hash FROM trib.person";

static void keep(const struct user *u)
{
	users = reallocarray(users, n_users + 1, sizeof(*users));
	if (users == NULL)
		abort();
	users[n_users++] = *u;
}

static void set_hash(struct user *u, const char *token)
{
	crypto_generichash(u->hash, sizeof(u->hash), (const uint8_t *)token, strlen(token), NULL,
			   0);
}

int users_load(const PGresult *rows)
{
	n_users = 0;
	for (int i = 0; i < PQntuples(rows); i++) {
		struct user u;

		snprintf(u.name, sizeof(u.name), "%s", pg_text(rows, i, 0));
		if (pg_bytes(rows, i, 1, u.hash, sizeof(u.hash)) < 0)
			return ERR_INVALID;
		keep(&u);
	}
	return 0;
}

const char *users_find(const char *token)
{
	struct user asking;

	if (token == NULL)
		return NULL;
	set_hash(&asking, token);
	for (size_t i = 0; i < n_users; i++) {
		if (sodium_memcmp(asking.hash, users[i].hash, sizeof(asking.hash)) == 0)
			return users[i].name;
	}
	return NULL;
}

static void on_added(struct book_op *op, int err, const char *message)
{
	struct adding *x = op->ctx;

	if (err == 0)
		keep(&x->user);
	else if (err == ERR_IO && users_find(x->token) != NULL)
		err = 0; /* the state that was read again shows the commit */
	x->done(x->ctx, err == ERR_INVALID ? ERR_EXISTS : err, message, x->token);
	sodium_memzero(x->token, sizeof(x->token));
	free(x);
}

void users_add(struct hqd *h, const char *name, users_added *done, void *ctx)
{
	struct adding *x = calloc(1, sizeof(*x));
	uint8_t token[TOKEN_BYTES];

	if (x == NULL)
		abort();
	x->done = done;
	x->ctx = ctx;
	randombytes_buf(token, sizeof(token));
	sodium_bin2hex(x->token, sizeof(x->token), token, sizeof(token));
	sodium_memzero(token, sizeof(token));
	snprintf(x->user.name, sizeof(x->user.name), "%s", name);
	set_hash(&x->user, x->token);
	x->op = (struct book_op){ .done = on_added, .ctx = x, .n_statements = 1 };
	x->op.statements[0] = (struct book_statement){
		.sql = "INSERT INTO trib.person (name, token_hash) VALUES ($1, $2::bytea)",
		.n_params = 2,
		.values = { x->user.name, (const char *)x->user.hash },
		.lengths = { 0, sizeof(x->user.hash) },
		.want_rows = 1,
	};
	book_submit(h->book, &x->op);
}
