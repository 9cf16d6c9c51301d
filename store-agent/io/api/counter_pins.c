/* Checks, locks and sets the staff's PINs; see counter.h. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/cards.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/counter.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

#define UNCOUNTED_WAIT_MS 60000

const char *counter_read_staff(struct body_scope *scope)
{
	return body_text(scope, "staff", BODY_REQUIRED,
			 &(struct body_text){ 1, STAFF_NO_MAX, BODY_DIGITS });
}

const char *counter_read_pin(struct body_scope *scope, const char *name, enum body_need need)
{
	return body_text(scope, name, need,
			 &(struct body_text){ STAFF_PIN_DIGITS, STAFF_PIN_DIGITS, BODY_DIGITS });
}

bool counter_has_pin(struct store *s, const Trib__V1__Employee *e, struct journal_staff_pin *ret)
{
	journal_staff_pin(s->journal, e->staff, ret);
	return ret->verifier[0] != '\0' && ret->pin_no == e->pin_no;
}

static void refuse(const struct counter_job *job, enum code code, json_t *facts)
{
	answer_error(job->call.store, job->call.http, code, job->param, facts);
}

/* A lock that ends too far ahead comes from a wrong clock, as in agent_pin.c. */
static bool is_locked(const struct store *s, const struct journal_staff_pin *pin)
{
	int64_t left_ms = pin->locked_until_ms - store_time_ms(s);

	return left_ms > 0 && left_ms <= AGENT_PIN_LOCK_MS + AGENT_CLOCK_TOLERANCE_MS;
}

static json_t *lock_facts(const struct journal_staff_pin *pin)
{
	struct json_writer w = { 0 };
	json_t *facts;

	writer_raw(&w, "{");
	writer_key_int(&w, "tries_left",
		       pin->failures < AGENT_PIN_TRIES ? AGENT_PIN_TRIES - pin->failures : 0);
	if (pin->locked_until_ms != 0)
		writer_key_time(&w, "locked_until", pin->locked_until_ms,
				time_zone_offset_min(pin->locked_until_ms));
	writer_raw(&w, "}");
	facts = json_loads(w.data, 0, NULL);
	writer_finish(&w);
	return facts;
}

/* The log names only a number that HQ has listed. Otherwise random numbers would avoid its limit on floods. */
static void refuse_attempt(const struct counter_job *job, enum code code, json_t *facts)
{
	const Trib__V1__StoreStaff *list = counter_staff(job->call.store);
	struct counter_act act = { .kind = "pin_refused" };

	for (size_t i = 0; i < list->n_employees; i++) {
		if (strcmp(list->employees[i]->staff, job->staff) == 0)
			act.whose = job->staff;
	}
	counter_commit_act(&job->call, &act);
	refuse(job, code, facts);
}

/* The job's employee, if their PIN may be tried now. NULL: the request is answered. */
static const Trib__V1__Employee *find_pin(const struct counter_job *job,
					  struct journal_staff_pin *ret)
{
	struct store *s = job->call.store;
	const Trib__V1__Employee *e = counter_employee(s, job->staff);

	if (e == NULL)
		refuse_attempt(job, CODE_STAFF_DISABLED, NULL);
	else if (!counter_has_pin(s, e, ret))
		refuse_attempt(job, CODE_STAFF_PIN_NOT_SET, NULL);
	else if (is_locked(s, ret))
		refuse_attempt(job, CODE_STAFF_PIN_LOCKED, lock_facts(ret));
	else if (clock_monotonic_ms() < s->api->counter.refuse_pins_until_ms)
		refuse(job, CODE_DISK_LOW, NULL);
	else
		return e;
	return NULL;
}

/* False: the disk is full, and nothing was written. */
static bool save(struct store *s, const char *staff, const struct journal_staff_pin *pin)
{
	if (journal_put_staff_pin(s->journal, staff, pin) == 0 && turn_commit(s) == 0)
		return true;
	journal_rollback(s->journal);
	return false;
}

/* If a full disk keeps us from counting, no PIN is checked for a while. So guessing stays slow. */
static void count_wrong(const struct counter_job *job, struct journal_staff_pin *pin)
{
	struct store *s = job->call.store;
	const char *kind = pin->failures < AGENT_PIN_TRIES - 1 ? "pin_wrong" : "pin_locked";

	pin->failures += pin->failures < UINT32_MAX;
	pin->locked_until_ms =
		pin->failures >= AGENT_PIN_TRIES ? store_time_ms(s) + AGENT_PIN_LOCK_MS : 0;
	if (!save(s, job->staff, pin))
		s->api->counter.refuse_pins_until_ms = clock_monotonic_ms() + UNCOUNTED_WAIT_MS;
	log_event(LOG_LEVEL_WARNING, "staff_pin_wrong", "lane=%u staff=%s failures=%u",
		  (unsigned)job->call.who.lane, job->staff, (unsigned)pin->failures);
	counter_commit_act(&job->call, &(struct counter_act){ .kind = kind, .whose = job->staff });
	refuse(job, CODE_STAFF_PIN_WRONG, lock_facts(pin));
}

/* The lock is judged again here, so guesses that were sent at once get no more tries than others. */
static void judge(struct counter_job *job, const struct pin_result *result)
{
	struct store *s = job->call.store;
	struct journal_staff_pin pin;
	const Trib__V1__Employee *e = find_pin(job, &pin);

	if (e == NULL)
		return;
	if (result->is_failed) {
		refuse(job, CODE_INTERNAL, NULL);
		return;
	}
	if (!result->is_right || strcmp(pin.verifier, job->verifier) != 0) {
		count_wrong(job, &pin);
		return;
	}
	if (pin.failures > 0) {
		pin.failures = 0;
		pin.locked_until_ms = 0;
		(void)save(s, job->staff, &pin); /* a full disk must not keep the staff out */
	}
	job->done(job, e);
}

static void destroy(struct counter_job *job)
{
	sodium_memzero(job, sizeof(*job));
	free(job);
}

static void on_checked(void *ctx, const struct pin_result *result)
{
	struct counter_job *job = ctx;

	turn_end(job->call.store);
	judge(job, result);
	destroy(job);
}

static struct counter_job *copy(const struct counter_job *job, const char *staff)
{
	struct counter_job *ret = xmalloc(sizeof(*ret));

	*ret = *job;
	snprintf(ret->staff, sizeof(ret->staff), "%s", staff);
	return ret;
}

void counter_check_pin(const struct counter_job *job, const char *staff, const char *pin)
{
	struct counter_job *x = copy(job, staff);
	struct journal_staff_pin kept;

	if (find_pin(x, &kept) != NULL) {
		memcpy(x->verifier, kept.verifier, sizeof(x->verifier));
		if (pin_check(x->call.store->api->counter.pins, pin, x->verifier, on_checked, x) ==
		    0)
			return;
		answer_error(x->call.store, x->call.http, CODE_RATE_LIMITED, NULL, NULL);
	}
	destroy(x);
}

static void on_hashed(void *ctx, const struct pin_result *result)
{
	struct counter_job *job = ctx;
	const Trib__V1__Employee *e;

	turn_end(job->call.store);
	e = counter_employee(job->call.store, job->staff);
	if (result->is_failed) {
		refuse(job, CODE_INTERNAL, NULL);
	} else if (e == NULL || e->pin_no != job->pin_no) {
		refuse(job, CODE_STAFF_DISABLED, NULL);
	} else {
		snprintf(job->verifier, sizeof(job->verifier), "%s", result->verifier);
		job->done(job, e);
	}
	destroy(job);
}

void counter_hash_pin(const struct counter_job *job, const Trib__V1__Employee *e, const char *pin)
{
	struct counter_job *x;

	if (pin_is_weak(pin)) {
		answer_error_detail(job->call.store, job->call.http, CODE_BAD_VALUE, "pin",
				    PIN_WEAK_ZH, PIN_WEAK_EN);
		return;
	}
	x = copy(job, e->staff);
	x->pin_no = e->pin_no;
	if (pin_hash(x->call.store->api->counter.pins, x->call.who.lane, pin, on_hashed, x) == 0)
		return;
	answer_error(x->call.store, x->call.http, CODE_RATE_LIMITED, NULL, NULL);
	destroy(x);
}

int counter_set_pin(const struct counter_job *job, bool uses_code)
{
	struct store *s = job->call.store;
	struct lanes *lanes = &s->api->lanes;
	const struct counter_act act = { .kind = uses_code ? "code_used" : "pin_set",
					 .whose = job->staff };
	struct journal_staff_pin pin;

	journal_staff_pin(s->journal, job->staff, &pin);
	pin.pin_no = job->pin_no;
	memcpy(pin.verifier, job->verifier, sizeof(pin.verifier));
	pin.failures = 0;
	pin.locked_until_ms = 0;
	if (uses_code)
		memcpy(pin.used_code, job->code_hash, sizeof(pin.used_code));
	for (struct lane *l = lanes->list; l < lanes->list + lanes->n; l++) {
		if (l->number != job->call.who.lane && strcmp(l->session.staff, job->staff) == 0)
			counter_sign_out(s, l->number);
	}
	if (journal_put_staff_pin(s->journal, job->staff, &pin) < 0)
		return ERR_FULL;
	return counter_write_act(&job->call, &act);
}
