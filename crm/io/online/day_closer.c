#include "crm/io/online/day_closer.h"

#include <string.h>

#include "common/io/date.h"
#include "common/io/log.h"
#include "crm/io/hq_client.h"
#include "crm/io/instance.h"
#include "crm/io/online/till_client.h"

#define POLL_S 1.
#define DAYS_BACK 3

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct online_status status;
static int32_t next_day; /* to close */

const struct online_status *day_closer_status(void)
{
	return &status;
}

static void end_run(enum online_state state, const char *detail, double next_s)
{
	struct log_value v;

	if (state != status.state && state != ONLINE_OK)
		log_event(LOG_LEVEL_WARNING, "online_unusable", "why=%s", log_quote(&v, detail));
	status.state = state;
	snprintf(status.detail, sizeof(status.detail), "%s", detail);
	worker_done(&worker, next_s);
}

static void fail_run(const struct http_result *r)
{
	char why[sizeof(status.detail)];

	end_run(r->status == 401 ? ONLINE_WRONG_TOKEN : ONLINE_FAILING,
		hq_client_why(r, why, sizeof(why)), POLL_S);
}

/* The error `day_closed` means that another lane has closed the day, with its own figures. */
static void on_closed(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *code;

	(void)ctx;
	if (r->status == 201 || (json_unpack(answer, "{s:{s:s}}", "error", "code", &code) == 0 &&
				 strcmp(code, "day_closed") == 0)) {
		next_day++;
		end_run(ONLINE_OK, "", 0.);
	} else {
		fail_run(r);
	}
	json_decref(answer);
}

static void close_next_day(struct crmd *d, int32_t today)
{
	char day[DATE_TEXT_BYTES], path[64];

	if (next_day < today - DAYS_BACK || next_day > today)
		next_day = today - DAYS_BACK;
	if (next_day == today) {
		end_run(ONLINE_OK, "", POLL_S);
		return;
	}
	date_format(next_day, day);
	snprintf(path, sizeof(path), "/v1/days/%s/close", day);
	till_client_call(d, "POST", path, NULL, json_object(), on_closed, d);
}

static void on_health(void *ctx, const struct http_result *r)
{
	json_t *health = json_loadb(r->body, r->len, 0, NULL);
	const char *day, *clock, *use = "";
	struct crmd *d = ctx;
	int32_t today;

	if (d->workers.is_stopped)
		worker_done(&worker, WORKER_UNTIL_WOKEN);
	else if (r->status != 200 ||
		 json_unpack(health, "{s:s, s:{s:s}, s?s}", "business_day", &day, "clock", "by",
			     &clock, "for", &use) != 0 ||
		 date_parse(day, &today) < 0)
		fail_run(r);
	else if (strcmp(use, "online") != 0)
		end_run(ONLINE_WRONG_TOKEN, "The token's lane is not paired for online", POLL_S);
	else if (strcmp(clock, "none") == 0 || instance_get()->has_clock_jumped)
		/* A seal cannot be undone. Each of these clocks has a finding of its own. */
		end_run(ONLINE_OK, "", POLL_S);
	else
		close_next_day(d, today);
	json_decref(health);
}

static void run(void *ctx)
{
	till_client_call(ctx, "GET", "/v1/health", NULL, NULL, on_health, ctx);
}

void day_closer_start(struct crmd *d)
{
	if (till_client_is_configured(d))
		worker_wake(&worker, &d->workers, 0.);
}
