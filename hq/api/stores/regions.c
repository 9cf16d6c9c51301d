/* Admin API: shows and renames regions, and issues codes for their relays. Called by gate.c. */
#include <sodium.h>
#include <string.h>

#include "common/io/encode.h"
#include "common/io/enroll/enroll_token.h"
#include "hq/api/hosted.h"
#include "hq/api/repository.h"
#include "hq/api/stores/stores.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/stolen_relays.h"
#include "hq/io/streams.h"
#include "hq/api/stores/regions.sql.h"

static json_t *region_json(struct call *c, const PGresult *r, int row)
{
	struct hq_region *region =
		streams_find_region(c->h, (int32_t)pg_int(r, row, REGIONS_REGION));
	const char *state = pg_text(r, row, REGIONS_STATE),
		   *software = pg_text(r, row, REGIONS_SOFTWARE);
	const char *listen = pg_text(r, row, REGIONS_LISTEN_ENDPOINT),
		   *enroll = pg_text(r, row, REGIONS_ENROLL_ENDPOINT);
	int64_t seen = api_ago(r, row, REGIONS_SEEN);

	if (region != NULL) {
		if (strcmp(state, "enrolled") == 0)
			state = region->is_up ? "online" : "offline";
		seen = region->last_seen_ms != 0 ? region->last_seen_ms : seen;
		software = region->software[0] != '\0' ? region->software : software;
		listen = region->listen_endpoint[0] != '\0' ? region->listen_endpoint : listen;
		enroll = region->enroll_endpoint[0] != '\0' ? region->enroll_endpoint : enroll;
	}
	return json_pack("{s:o, s:s, s:s, s:I, s:s, s:s, s:s, s:o}", "region",
			 api_int(r, row, REGIONS_REGION), "name", pg_text(r, row, REGIONS_NAME),
			 "state", state, "stores", (json_int_t)pg_int(r, row, REGIONS_STORES),
			 "listen_endpoint", listen, "enroll_endpoint", enroll, "software", software,
			 "last_seen", api_time(seen));
}

static void on_listed(struct call *c, const PGresult *rows)
{
	call_reply(c, call_list_of(c, rows, region_json));
}

void call_list_regions(struct call *c)
{
	call_query(c, via_quick_reader, STATEMENT(regions), on_listed);
}

static void on_found(struct call *c, const PGresult *rows)
{
	call_reply(c, region_json(c, rows, 0));
}

void call_show_region(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(regions), on_found);
}

/* ---- renaming ---- */

/* The relay shows its region's name too, so it needs a new directory. */
static void on_renamed(struct call *c, const PGresult *rows)
{
	(void)rows;
	relays_directory_changed(c->h);
	call_show_region(c);
}

void call_set_region(struct call *c)
{
	call_query_row(c, via_writer, STATEMENT(rename_region), on_renamed);
}

/* ---- enrolment ---- */

static void on_issued(void *ctx, int err, const char *message, const char *code, int64_t expires_ms)
{
	struct call *c = ctx;
	char key[Z85_TEXT_BYTES], command[512], token[ENROLL_TOKEN_TEXT_BYTES];

	if (err == 0) {
		const char *endpoint = c->h->advertise_enroll;
		json_t *answer;

		z85_format_key(c->h->keys.curve_pub, key);
		snprintf(command, sizeof(command),
			 "trib-relay enroll --config /etc/tributary/relay.conf --code %s --hq %s"
			 " --hq-key '%s'",
			 code, endpoint, key);
		enroll_token_format(false, code, endpoint, c->h->keys.curve_pub, token);
		answer = json_pack("{s:O, s:s, s:s, s:o, s:s, s:s, s:s}", "region",
				   call_json(c, "region"), "token", token, "code", code,
				   "expires_at", api_time(expires_ms), "hq_endpoint", endpoint,
				   "hq_key", key, "command", command);
		repository_add_command(c->h, "tributary-relay", answer);
		call_reply(c, answer);
		sodium_memzero(command, sizeof(command));
		sodium_memzero(token, sizeof(token));
	} else if (err == ERR_STATE) {
		api_refuse(c->req, HQ_ERROR_RELAY_ENROLLED);
	} else {
		api_reply_failed(c->req, err, message);
	}
}

static bool has_relay(struct hqd *h, int32_t region)
{
	const struct hq_region *r = streams_find_region(h, region);

	return r != NULL && r->is_enrolled;
}

static bool use_permit(struct call *c, const char *action)
{
	json_t *terms = api_terms_of(c);
	char region[12];

	(void)json_object_del(terms, "stolen"); /* that part needs no approval */
	snprintf(region, sizeof(region), "%d", (int)call_int(c, "region"));
	return api_use_permit(c->req, &relay_proposals, action, region, terms,
			      call_text(c, "reason"));
}

void call_enroll_region(struct call *c)
{
	int32_t region = (int32_t)call_int(c, "region");

	if (has_relay(c->h, region))
		api_refuse(c->req, HQ_ERROR_RELAY_ENROLLED);
	else if (streams_find_region_slot(c->h, region) == NULL)
		api_refuse(c->req, HQ_ERROR_TOO_MANY_REGIONS);
	else if (use_permit(c, "enroll_relay"))
		enroll_issue(c->h, region, call_text(c, "name"), NULL, call_text(c, "reason"),
			     on_issued, c);
}

static void on_old_relay_handled(void *ctx, int err, const char *message)
{
	struct call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (hosted_need_relay(c->h, (int32_t)call_int(c, "region")) &&
		 !call_bool(c, "same_machine"))
		api_refuse(c->req, HQ_ERROR_RELAY_HAS_HOSTED);
	else if (use_permit(c, "replace_relay"))
		enroll_issue_next_relay(c->h, (int32_t)call_int(c, "region"),
					call_text(c, "reason"), on_issued, c);
}

/* Stopping a stolen relay never waits for approval. Only the code for the new one does. */
void call_replace_region(struct call *c)
{
	int32_t region = (int32_t)call_int(c, "region");

	if (!has_relay(c->h, region))
		api_refuse(c->req, HQ_ERROR_NO_RELAY_TO_REPLACE);
	else if (call_bool(c, "stolen"))
		stolen_relays_add(c->h, region, on_old_relay_handled, c);
	else
		on_old_relay_handled(c, 0, NULL);
}
