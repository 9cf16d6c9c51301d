/* Issues the codes with which stores and relays enrol. Called by hq/api. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/down.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/enroll_issue.sql.h"

struct issue {
	struct book_op op;
	void (*done)(void *ctx, int err, const char *message, const char *code, int64_t expires_ms);
	void *ctx;
	char text[ENROLL_CODE_TEXT_BYTES];
	int64_t expires_ms;
	struct sqltext region, cutoff, code_id, secret, lifetime;
	char *store, *entity, *time_zone, *name, *name_en, *phone, *reason; /* owned; some NULL */
};

static void on_done(struct book_op *op, int err, const char *message)
{
	struct issue *i = op->ctx;

	i->done(i->ctx, err, message, i->text, i->expires_ms);
	sodium_memzero(i->text, sizeof(i->text));
	sqltext_finish(&i->region);
	sqltext_finish(&i->cutoff);
	sqltext_finish(&i->code_id);
	sqltext_wipe(&i->secret);
	sqltext_finish(&i->lifetime);
	free(i->store);
	free(i->entity);
	free(i->time_zone);
	free(i->name);
	free(i->name_en);
	free(i->phone);
	free(i->reason);
	free(i);
}

static void add(struct issue *i, const char *sql, int want_rows, int n, const char *const *values)
{
	struct book_statement *s = &i->op.statements[i->op.n_statements++];

	*s = (struct book_statement){ .sql = sql, .n_params = n, .want_rows = want_rows };
	for (int k = 0; k < n; k++)
		s->values[k] = values[k];
}

static void add_store(struct issue *i)
{
	const char *values[] = { i->store, i->region.data, i->entity, i->time_zone,
				 i->cutoff.data };

	add(i, check_zone_sql, -1, 1, (const char *const[]){ i->time_zone });
	add(i, add_store_sql, 1, 5, values);
	add(i, end_manager_codes_sql, -1, 1, values);
	add(i, set_contact_sql, -1, 4,
	    (const char *const[]){ i->store, i->name, i->name_en, i->phone });
}

static void add_code(struct issue *i)
{
	const char *values[] = { i->code_id.data, i->secret.data, i->region.data,
				 i->store,        i->reason,      i->lifetime.data };

	add(i, expire_codes_sql, -1, 2, (const char *const[]){ i->region.data, i->store });
	add(i, add_code_sql, 1, 6, values);
}

static struct issue *issue_create(struct hqd *h, int32_t region, const char *reason,
				  void (*done)(void *ctx, int err, const char *message,
					       const char *code, int64_t expires_ms),
				  void *ctx)
{
	struct issue *i = xcalloc(1, sizeof(*i));
	uint8_t id[ENROLL_CODE_ID_BYTES];
	struct enroll_code code;

	enroll_code_create(h->keys.sign_pub, &code);
	enroll_code_id(&code, id);
	enroll_code_format(&code, i->text);
	sqltext_add_hex(&i->code_id, id, sizeof(id));
	sqltext_add_hex(&i->secret, code.secret, sizeof(code.secret));
	enroll_code_wipe(&code);
	i->expires_ms = hq_wall_ms() + ENROLL_CODE_LIFETIME_MS; /* only for display */
	sqltext_addf(&i->lifetime, "%lld", (long long)ENROLL_CODE_LIFETIME_MS);
	sqltext_addf(&i->region, "%d", region);
	i->reason = xstrdup_or_null(reason);
	i->done = done;
	i->ctx = ctx;
	i->op.done = on_done;
	i->op.ctx = i;
	return i;
}

void enroll_issue_next_relay(struct hqd *h, int32_t region, const char *reason,
			     void (*done)(void *ctx, int err, const char *message, const char *code,
					  int64_t expires_ms),
			     void *ctx)
{
	struct issue *i = issue_create(h, region, reason, done, ctx);

	add(i, "SELECT 1 FROM trib.region WHERE region = $1::int AND state = 'enrolled'", 1, 1,
	    (const char *const[]){ i->region.data });
	add_code(i);
	book_submit(h->book, &i->op);
}

void enroll_issue(struct hqd *h, int32_t region, const char *name,
		  const struct enroll_issue_store *store, const char *reason,
		  void (*done)(void *ctx, int err, const char *message, const char *code,
			       int64_t expires_ms),
		  void *ctx)
{
	struct issue *i = issue_create(h, region, reason, done, ctx);

	if (store != NULL && store->is_next_host) {
		i->store = xstrdup_or_null(store->code);
		add(i, "SELECT FROM trib.store WHERE code = $1 AND state = 'fenced'", 1, 1,
		    (const char *const[]){ i->store });
	} else if (store != NULL) {
		i->store = xstrdup_or_null(store->code);
		i->entity = xstrdup_or_null(store->entity);
		i->time_zone = xstrdup_or_null(store->time_zone);
		i->name = xstrdup_or_null(store->contact.name);
		i->name_en = xstrdup_or_null(store->contact.name_en);
		i->phone = xstrdup_or_null(store->contact.phone);
		if (store->cutoff_min >= 0)
			sqltext_addf(&i->cutoff, "%d", store->cutoff_min);
		add_store(i);
	} else {
		i->name = xstrdup_or_null(name);
		add(i, add_region_sql, 1, 2, (const char *const[]){ i->region.data, i->name });
	}
	add_code(i);
	book_submit(h->book, &i->op);
}
