#include "hq/api/api.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/log.h"
#include "hq/io/archive/archive.h"
#include "hq/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"

void api_reply_failed(struct http_request *req, int err, const char *message)
{
	struct log_value v;

	log_event(LOG_LEVEL_ERROR, "api_failed", "path=%s err=%d why=%s", http_path(req), err,
		  log_quote(&v, message));
	if (message != NULL && strstr(message, ARCHIVE_FAILED) != NULL)
		api_refuse(req, HQ_ERROR_ARCHIVE_UNAVAILABLE);
	else if (err == ERR_AGAIN)
		api_refuse(req, HQ_ERROR_DATABASE_BUSY);
	else if (err == ERR_IO)
		api_refuse(req, HQ_ERROR_DATABASE_UNAVAILABLE);
	else
		api_reply_error(req, CODE_INTERNAL, NULL, NULL);
}

json_t *api_text(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? json_null() : json_string(pg_text(r, row, col));
}

json_t *api_int(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? json_null() : json_integer(pg_int(r, row, col));
}

int64_t api_ago(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? 0 : hq_wall_ms() - pg_int(r, row, col);
}

json_t *api_account(const PGresult *r, int row, int col)
{
	char hex[2 * ACCOUNT_ID_BYTES + 1], text[ACCOUNT_TEXT_BYTES];
	uint8_t id[ACCOUNT_ID_BYTES];
	size_t n = 0, got;

	if (pg_null(r, row, col))
		return json_null();
	for (const char *p = pg_text(r, row, col); *p != '\0' && n + 1 < sizeof(hex); p++) {
		if (*p != '-')
			hex[n++] = *p;
	}
	hex[n] = '\0';
	if (sodium_hex2bin(id, sizeof(id), hex, n, NULL, &got, NULL) != 0 || got != sizeof(id))
		return json_null();
	account_format(id, text);
	return json_string(text);
}

/* ---- calls that need no token ---- */

void call_show_version(struct call *c)
{
	call_reply(c, json_pack("{s:s, s:s}", "version", TRIB_VERSION, "chain", c->h->chain_name));
}

void call_show_health(struct call *c)
{
	static const char *const books[] = { "verified", "asking", "recovering", "going_on" };
	const struct hqd *h = c->h;
	const char *unready = h->is_standby ? "standby" : "degraded";
	json_int_t regions_up = 0, regions = 0, stores = 0;

	for (int i = 0; i < HQ_MAX_REGIONS; i++) {
		regions += h->regions[i].region != 0 && h->regions[i].is_enrolled;
		regions_up += h->regions[i].region != 0 && h->regions[i].is_up;
	}
	for (uint32_t i = 0; i < h->n_streams; i++)
		stores += h->streams[i]->is_active;
	call_reply(c, json_pack("{s:s, s:b, s:s, s:I, s:I, s:I, s:I, s:I, s:b, s:I, s:s}", "mode",
				h->is_ready ? "normal" : unready, "ready", (int)h->is_ready,
				"books", books[h->recovery->state], "regions", regions,
				"regions_up", regions_up, "stores", stores, "backlog",
				(json_int_t)(h->is_ready ? ingest_backlog(h->ingest) : 0),
				"rules_version",
				(json_int_t)rule_sets_due_version(&h->rule_sets, hq_wall_ms()),
				"tier_rules_pending", (int)tier_review_has_new_rules(), "hq_epoch",
				(json_int_t)h->hq_epoch, "version", TRIB_VERSION));
}
