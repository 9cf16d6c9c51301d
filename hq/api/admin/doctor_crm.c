/* Adds trib-crm's findings to those of HQ's doctor, if the chain uses trib-crm. Called by doctor.c. */
#include <stdlib.h>

#include "common/io/doctor/examination.h"
#include "common/io/xalloc.h"
#include "hq/api/api.h"
#include "hq/api/crm_client.h"

#define FINDINGS_MAX 50

struct question {
	struct examination *e;
	void (*done)(struct examination *e);
};

static void add_findings(json_t *findings, const json_t *reported)
{
	for (size_t i = 0; i < json_array_size(reported) && i < FINDINGS_MAX; i++) {
		json_t *f = json_array_get(reported, i);

		if (json_is_string(json_object_get(f, "code")) &&
		    json_is_string(json_object_get(f, "state")) &&
		    json_object_set_new(f, "check", json_string("crm")) == 0)
			(void)json_array_append(findings, f);
	}
}

static void on_answer(void *ctx, const struct http_result *r)
{
	struct question q = *(struct question *)ctx;
	const struct hqd *h = q.e->daemon;
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);

	free(ctx);
	if (r->status == 401)
		doctor_add(q.e->findings, DOCTOR_PROBLEM, "crm", "crm_other_token", NULL);
	else if (r->status != 200 || answer == NULL)
		doctor_add(q.e->findings, DOCTOR_PROBLEM, "crm", "crm_unreachable", "{s:s}",
			   "endpoint", h->crm_url);
	else
		add_findings(q.e->findings, json_object_get(answer, "findings"));
	json_decref(answer);
	q.done(q.e);
}

void api_examine_crm(struct examination *e, void (*done)(struct examination *e))
{
	struct question *q;

	if (!crm_is_enrolled()) {
		done(e);
		return;
	}
	q = xmalloc(sizeof(*q));
	*q = (struct question){ e, done };
	crm_call(e->daemon, "GET", "/v1/doctor", NULL, on_answer, q);
}
