#include "crm/io/page/ordering/pictures.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"

#define HASH_DIGITS 32
#define SLOTS 512 /* for each size: at most 8 and 40 MB */
#define READS_MAX 100 /* at once */

struct picture {
	char hash[HASH_DIGITS + 1];
	uint8_t *jpeg; /* owned */
	size_t len;
};

struct picture_read {
	struct http_request *req;
	struct picture *slot;
	char hash[HASH_DIGITS + 1];
};

static struct picture cache[2][SLOTS]; /* the small ones, and the large ones */
static unsigned n_reads;

/* The address has a hash of the contents, so they never change. */
static void send_picture(struct http_request *req, const struct picture *p)
{
	http_reply_header(req, "Content-Type", "image/jpeg");
	http_reply_header(req, "X-Content-Type-Options", "nosniff");
	http_reply_header(req, "Cache-Control", "public, max-age=31536000, immutable");
	http_reply(req, 200, (const char *)p->jpeg, p->len);
}

static void on_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct picture_read *x = ctx;
	struct picture p;

	(void)message;
	n_reads--;
	if (err != 0 || pg_null(rows, 0, 0) || pg_bytes_dup(rows, 0, 0, &p.jpeg, &p.len) < 0) {
		http_reply(x->req, err != 0 ? 503 : 404, "", 0);
	} else {
		strcpy(p.hash, x->hash);
		free(x->slot->jpeg);
		*x->slot = p;
		send_picture(x->req, &p);
	}
	free(x);
}

void pictures_serve(struct crmd *d, struct http_request *req)
{
	bool is_large = http_has_query(req, "large");
	const char *hash = http_query(req, is_large ? "large" : "small");
	struct picture_read *x;
	struct picture *slot;

	if (hash == NULL || strspn(hash, "0123456789abcdef") != HASH_DIGITS ||
	    hash[HASH_DIGITS] != '\0') {
		http_reply(req, 404, "", 0);
		return;
	}
	slot = &cache[is_large][strtoul(hash + HASH_DIGITS - 4, NULL, 16) % SLOTS];
	if (strcmp(slot->hash, hash) == 0) {
		send_picture(req, slot);
	} else if (n_reads == READS_MAX) {
		http_reply(req, 503, "", 0);
	} else {
		x = xmalloc(sizeof(*x));
		*x = (struct picture_read){ .req = req, .slot = slot };
		strcpy(x->hash, hash);
		n_reads++;
		db_query_prepared(d->page, "SELECT book.article_picture($1, $2)", 2,
				  (const char *const[]){ hash, is_large ? "t" : "f" }, on_read, x);
	}
}
