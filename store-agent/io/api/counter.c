#include "store-agent/io/api/counter.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/console/console.h"
#include "common/io/http/http_proxies.h"
#include "common/io/log.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"

_Static_assert(CONSOLE_TOKEN_BYTES == 2 * LANE_KEY_DIGITS + 1, "the cookie has a token and a key");

int counter_init(struct store *s, const struct settings *settings)
{
	struct counter *c = &s->api->counter;

	c->is_on = settings->listen.has_pages;
	if (!c->is_on)
		return 0;
	snprintf(c->console_dir, sizeof(c->console_dir), "%s", settings->console_dir);
	c->idle_ms = (uint64_t)settings->counter_idle_s * 1000;
	return pin_worker_create(s->loop, &c->pins);
}

void counter_finish(struct counter *c)
{
	pin_worker_destroy(c->pins);
	trib__v1__down_message__free_unpacked(c->settings, NULL);
	memset(c, 0, sizeof(*c));
}

const Trib__V1__StoreStaff *counter_staff(struct store *s)
{
	static const Trib__V1__StoreStaff nobody = TRIB__V1__STORE_STAFF__INIT;
	struct counter *c = &s->api->counter;
	int64_t seq = journal_get_int(s->journal, STORE_SETTINGS_SEQ, 0);

	if (!c->has_read || seq != c->settings_seq) {
		trib__v1__down_message__free_unpacked(c->settings, NULL);
		c->settings = seq > 0 ? journal_down_message(s->journal, (uint64_t)seq) : NULL;
		c->settings_seq = seq;
		c->has_read = true;
	}
	return c->settings != NULL && c->settings->staff != NULL ? c->settings->staff : &nobody;
}

const Trib__V1__Employee *counter_employee(struct store *s, const char *staff)
{
	const Trib__V1__StoreStaff *list = counter_staff(s);

	for (size_t i = 0; i < list->n_employees; i++) {
		if (!list->employees[i]->is_disabled &&
		    strcmp(list->employees[i]->staff, staff) == 0)
			return list->employees[i];
	}
	return NULL;
}

bool counter_find_caller(struct store *s, const struct http_request *req, struct caller *ret,
			 char ret_token[LANE_TOKEN_BYTES])
{
	char cookie[CONSOLE_TOKEN_BYTES], token[LANE_KEY_DIGITS + 1] = "";
	struct caller who;

	if (console_token(req, cookie) == NULL)
		return false;
	memcpy(token, cookie, LANE_KEY_DIGITS);
	if (!lanes_find(&s->api->lanes, token, &who) || !who.is_counter)
		return false;
	memcpy(who.session_key, cookie + LANE_KEY_DIGITS, sizeof(who.session_key));
	memcpy(ret_token, token, sizeof(token));
	*ret = who;
	return true;
}

const Trib__V1__Employee *counter_signed_in(const struct call *call, enum code *ret_why)
{
	struct store *s = call->store;
	const struct lane *l = lanes_get(&s->api->lanes, call->who.lane);
	const Trib__V1__Employee *e;

	*ret_why = CODE_SIGN_IN_REQUIRED;
	if (l == NULL || l->session.staff[0] == '\0' ||
	    sodium_memcmp(l->session.key, call->who.session_key, LANE_KEY_DIGITS) != 0 ||
	    clock_monotonic_ms() - l->session.active_ms >= s->api->counter.idle_ms)
		return NULL;
	e = counter_employee(s, l->session.staff);
	if (e == NULL)
		*ret_why = CODE_STAFF_DISABLED;
	return e != NULL && e->pin_no == l->session.pin_no ? e : NULL;
}

void counter_sign_in(struct call *call, uint32_t lane, const char *token,
		     const Trib__V1__Employee *e)
{
	struct lane *l = lanes_get(&call->store->api->lanes, lane);
	uint8_t random[LANE_KEY_DIGITS / 2];
	char cookie[CONSOLE_TOKEN_BYTES];

	if (l == NULL)
		return;
	l->session = (struct lane_session){ .active_ms = clock_monotonic_ms() };
	randombytes_buf(random, sizeof(random));
	sodium_bin2hex(l->session.key, sizeof(l->session.key), random, sizeof(random));
	memcpy(call->who.session_key, l->session.key, sizeof(l->session.key));
	memcpy(cookie, token, LANE_KEY_DIGITS);
	memcpy(cookie + LANE_KEY_DIGITS, l->session.key, sizeof(l->session.key));
	console_keep_token(call->http, cookie);
	if (e == NULL)
		return;
	snprintf(l->session.staff, sizeof(l->session.staff), "%s", e->staff);
	l->session.pin_no = e->pin_no;
	log_event(LOG_LEVEL_INFO, "staff_signed_in", "lane=%u staff=%s", (unsigned)lane,
		  l->session.staff);
	counter_commit_act(call, &(struct counter_act){ .kind = "signed_in",
							.whose = l->session.staff,
							.lane = lane });
}

void counter_sign_out(struct store *s, uint32_t lane)
{
	struct lane *l = lanes_get(&s->api->lanes, lane);

	if (l != NULL)
		l->session.staff[0] = '\0';
}

void counter_client_address(const struct call *call, char ret[HTTP_ADDRESS_BYTES])
{
	http_client_address(call->http, call->store->api->listeners.options->trusted_proxies, ret);
}

json_t *counter_right_facts(unsigned right)
{
	return json_pack("{s:s}", "right", staff_right_name((unsigned)__builtin_ctz(right)));
}

bool counter_check_right(struct call *call, unsigned right)
{
	if (right == 0 || (~call->who.lacked_rights & right) != 0)
		return true;
	answer_error(call->store, call->http, CODE_APPROVAL_REQUIRED,
		     call->who.approver[0] != '\0' ? "approval.staff" : NULL,
		     counter_right_facts(right));
	return false;
}

/* Give the call the rights of its lane's employee. False: there is none, and the call is answered. */
static bool take_employee(struct call *call)
{
	enum code why;
	const Trib__V1__Employee *e = counter_signed_in(call, &why);

	if (e == NULL) {
		answer_error(call->store, call->http, why, NULL, NULL);
		return false;
	}
	if (console_is_active(call->http))
		lanes_get(&call->store->api->lanes, call->who.lane)->session.active_ms =
			clock_monotonic_ms();
	snprintf(call->who.staff, sizeof(call->who.staff), "%s", e->staff);
	call->who.lacked_rights = ~e->rights;
	return true;
}

static void enter(struct call *call, unsigned right, void (*handle)(struct call *call))
{
	call->who.is_manager = (call->who.lacked_rights & STAFF_MANAGE) == 0;
	if (counter_check_right(call, right))
		handle(call);
}

/* The lane may have been revoked, or its employee disabled or replaced, while the PIN was checked. */
static void on_approved(struct counter_job *job, const Trib__V1__Employee *approver)
{
	struct call *call = &job->call;
	unsigned rights = approver->rights;

	if (!take_employee(call))
		return;
	if (strcmp(job->staff, call->who.staff) != 0) {
		memcpy(call->who.approver, job->staff, sizeof(job->staff));
		call->who.lacked_rights &= ~rights;
		log_event(LOG_LEVEL_INFO, "staff_approved",
			  "lane=%u staff=%s approver=%s trace_id=%s", (unsigned)call->who.lane,
			  call->who.staff, job->staff, http_trace_id(call->http));
		counter_commit_approval(call);
	}
	enter(call, job->right, job->handle);
}

void counter_admit(struct call *call, unsigned right, void (*handle)(struct call *call))
{
	struct counter_job job = {
		.param = "approval", .done = on_approved, .handle = handle, .right = right
	};
	const char *text, *staff = NULL, *pin = NULL;
	struct body_scope approval;
	struct json_body b;
	size_t len;

	if (!take_employee(call))
		return;
	job.call = *call; /* with the employee, whom the staff log names if the PIN is wrong */
	text = http_body(call->http, &len);
	body_init(&b, text, len);
	if (body_object(&b.top, "approval", BODY_OPTIONAL, &approval)) {
		staff = counter_read_staff(&approval);
		pin = counter_read_pin(&approval, "pin", BODY_REQUIRED);
		body_end(&approval);
	}
	if (b.code != CODE_OK) /* the handler reads the other fields */
		answer_error(call->store, call->http, b.code, b.param[0] != '\0' ? b.param : NULL,
			     body_facts(&b));
	else if (staff != NULL && pin != NULL)
		counter_check_pin(&job, staff, pin);
	else
		enter(call, right, handle);
	body_finish(&b);
}

/* ---- the staff log ---- */

/* False: the store has no staff, and so no staff log. */
static bool make_event(const struct call *call, const struct counter_act *act,
		       struct staff_event *ret)
{
	const char *whose = act->whose != NULL ? act->whose : "";

	if (counter_staff(call->store)->n_employees == 0)
		return false;
	*ret = (struct staff_event){ .at_ms = store_time_ms(call->store),
				     .times = act->times != 0 ? act->times : 1,
				     .lane = act->lane != 0 ? act->lane : call->who.lane };
	randombytes_buf(&ret->id, sizeof(ret->id));
	snprintf(ret->kind, sizeof(ret->kind), "%s", act->kind);
	snprintf(ret->staff, sizeof(ret->staff), "%s",
		 call->who.staff[0] != '\0' ? call->who.staff : whose);
	memcpy(ret->approved_by, call->who.approver, sizeof(ret->approved_by));
	if (strcmp(whose, ret->staff) != 0)
		snprintf(ret->colleague, sizeof(ret->colleague), "%s", whose);
	snprintf(ret->detail, sizeof(ret->detail), "%s", act->detail != NULL ? act->detail : "");
	counter_client_address(call, ret->address);
	return true;
}

int counter_write_act(const struct call *call, const struct counter_act *act)
{
	struct staff_event e;

	return make_event(call, act, &e) ? journal_put_staff_event(call->store->journal, &e) : 0;
}

void counter_commit_act(const struct call *call, const struct counter_act *act)
{
	struct staff_event e;

	if (make_event(call, act, &e))
		staff_log_commit(call->store, &e);
}

/* The detail is an `approved_for` of api/words.json: the path up to where it could name an account. */
void counter_commit_approval(const struct call *call)
{
	char name[32];

	snprintf(name, sizeof(name), "%s", http_path(call->http) + strlen("/v1/"));
	if (strncmp(name, "cards/", strlen("cards/")) != 0)
		name[strcspn(name, "/")] = '\0';
	for (char *c = name; (c = strpbrk(c, "/-")) != NULL;)
		*c = '_';
	counter_commit_act(call, &(struct counter_act){ .kind = "approved", .detail = name });
}
