/* Authenticates the counter's browsers and employees, and checks their rights.
 *
 *   cookie ──> lane ──> its employee ──> the approver's PIN ──> the route's right ──> handler
 *                       (signed in)      (if there is one)
 *
 * Invariants; docs/internals/stores/counter.md has the reasons, and CT1 to CT5 are in handlers/drafts.c.
 *   CT6  A request of a counter's lane has the rights of the employee who is signed in, and those of
 *        the approver whose number and PIN it carries. An approval lasts for that request only.
 *   CT11 A counter's token is accepted only in the cookie (CS3), and a till's only as a bearer token.
 *   CT12 Each request finds its employees in HQ's newest list, so a change applies at once.
 *   CT13 Only a code from HQ, or the present PIN, sets the PIN of an employee who has STAFF_MANAGE.
 *   CT14 The cookie is the lane's token, followed by a key that each sign-in chooses anew. So a copy of
 *        the cookie never has the rights of an employee who signs in later. */
#ifndef TRIB_STORE_COUNTER_H
#define TRIB_STORE_COUNTER_H

#include "down.pb-c.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/settings.h"

/* The rights to serve customers. Whoever only counts stock sees no members and none of their orders. */
#define COUNTER_SERVING (STAFF_SELL | STAFF_TOP_UP | STAFF_REFUND | STAFF_MANAGE)

struct counter {
	bool is_on;
	char console_dir[4096];
	uint64_t idle_ms;
	struct pin_worker
		*pins; /* owned; its own, so that sign-ins cannot fill the queue of cards' PINs */
	uint64_t refuse_pins_until_ms; /* monotonic; set when a wrong PIN could not be counted */
	bool has_read;
	int64_t settings_seq; /* of STORE_SETTINGS_SEQ, when `settings` was read */
	Trib__V1__DownMessage *settings; /* owned; or NULL */
};

/* ERR_IO: the thread for PINs cannot be started. */
int MUST_CHECK counter_init(struct store *s, const struct settings *settings);
void counter_finish(struct counter *c);

/* HQ's newest list; never NULL. It and its employees are valid until control returns to the event loop. */
const Trib__V1__StoreStaff *counter_staff(struct store *s);

/* The employee with that number; NULL: there is none, or they are disabled. */
const Trib__V1__Employee *counter_employee(struct store *s, const char *staff);

/* Find the counter's lane whose token is in the request's cookie. False: there is none. */
bool counter_find_caller(struct store *s, const struct http_request *req, struct caller *ret,
			 char ret_token[LANE_TOKEN_BYTES]);

/* Who is signed in at the caller's browser. If that is nobody, return NULL, and set *ret_why to the refusal. */
const Trib__V1__Employee *counter_signed_in(const struct call *call, enum code *ret_why);

/* Let the call's answer set the cookie of the lane, which has that token. The employee, who may be NULL, is
 * then signed in at the caller's browser, in place of whoever was at the lane. */
void counter_sign_in(struct call *call, uint32_t lane, const char *token,
		     const Trib__V1__Employee *e);

void counter_sign_out(struct store *s, uint32_t lane);

/* Call `handle` for a request of a counter's lane, if an employee is signed in and the request has the
 * right, which may be 0. Otherwise answer it. With an approval, either happens later. */
void counter_admit(struct call *call, unsigned right, void (*handle)(struct call *call));

/* Whether an admitted request has the right, or one of several. A till's request always has.
 * False: it is answered. */
bool counter_check_right(struct call *call, unsigned right);

/* The caller's IP address, also behind a trusted proxy. */
void counter_client_address(const struct call *call, char ret[HTTP_ADDRESS_BYTES]);

/* The facts of the refusal `approval_required`; a new reference. */
json_t *counter_right_facts(unsigned right);

/* Read "data", which only the page interprets, as text for free(). It must satisfy CT5. NULL: the
 * body has an error. */
char *counter_read_data(struct body_scope *top);

/* The session's members that are about printing; a new reference. */
json_t *counter_printing_json(struct store *s);

/* ---- the staff log ---- */

/* What a call has done, for the staff log. Only `kind` is required. */
struct counter_act {
	const char *kind; /* a `staff_event` of api/words.json */
	const char *
		whose; /* PIN or draft it is; they count as the actor if the call has no employee */
	const char *detail;
	uint32_t lane; /* if it is not the caller's */
	uint32_t times; /* if it stands for several */
};

/* Write the act in the transaction of its change, which the caller commits. ERR_FULL. */
int MUST_CHECK counter_write_act(const struct call *call, const struct counter_act *act);

/* End the turn, and commit an act that a full disk must not prevent. Call it before the answer. */
void counter_commit_act(const struct call *call, const struct counter_act *act);

/* The same for the approval that the call carries. */
void counter_commit_approval(const struct call *call);

/* ---- counter_pins.c ---- */

/* Read a required employee's number, or a PIN. NULL: it is absent or wrong. */
const char *counter_read_staff(struct body_scope *scope);
const char *counter_read_pin(struct body_scope *scope, const char *name, enum body_need need);

/* Read the employee's PIN row. False: they have no PIN that is valid. */
bool counter_has_pin(struct store *s, const Trib__V1__Employee *e, struct journal_staff_pin *ret);

/* A request that waits for a PIN to be checked or hashed. The functions below copy it. They call `done`
 * later, or else answer the request: also if the employee was disabled meanwhile. */
struct counter_job {
	struct call call;
	const char *param; /* static; the field that refusals name */
	void (*done)(struct counter_job *job, const Trib__V1__Employee *e);
	/* For `done`: */
	void (*handle)(struct call *call);
	unsigned right;
	char text[LANE_LABEL_MAX + 1];
	/* Set by the functions: */
	char staff[STAFF_NO_MAX + 1];
	int64_t pin_no;
	char verifier[PIN_VERIFIER_BYTES];
	uint8_t code_hash[STAFF_CODE_HASH_BYTES]; /* the caller's, if a manager's code sets the PIN */
};

/* Call `done` if the PIN is the employee's. Wrong PINs are counted, and lock it as they lock a card's. */
void counter_check_pin(const struct counter_job *job, const char *staff, const char *pin);

/* Call `done` with the verifier of a new PIN. A run or a repeat is refused. */
void counter_hash_pin(const struct counter_job *job, const Trib__V1__Employee *e, const char *pin);

/* Write the job's verifier as the employee's PIN, which ends a lock, and sign them out at all lanes but
 * the caller's. Also write it to the staff log. The caller commits. ERR_FULL. */
int MUST_CHECK counter_set_pin(const struct counter_job *job, bool uses_code);

#endif
