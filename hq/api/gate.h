/* The gate: the checks that each request to HQ's API passes before its handler runs.
 *
 *   identify caller ──> check rights ──> may HQ decide? ──> audit log ──> handler ──> answer (logged)
 *                                                             └── known Idempotency-Key: its answer
 *
 * HQ may not decide while its books are unverified, so the gate then rejects most changes. It
 * writes each change to the audit log before the handler runs, so no change happens without a
 * record. */
#ifndef TRIB_HQ_GATE_H
#define TRIB_HQ_GATE_H

#include "hq/api/routes.h"
#include "hq/io/users/users.h"

struct proposal_kind;

enum caller_kind {
	CALLER_UNAUTHENTICATED,
	CALLER_LATE, /* with a token that has ended */
	CALLER_OUTSIDE, /* with a token of root's, where api_is_from_outside() */
	CALLER_ADMIN,
	CALLER_USER,
	CALLER_COUNTER, /* an employee at a counter, who has no user's rights: see counter_calls.h */
};

struct caller { /* exists until the request is answered */
	struct hqd *h;
	enum caller_kind kind;
	char name[USER_NAME_MAX + 1];
	char address[64];
	char scope[SCOPE_BYTES];
	char store[STORE_CODE_MAX]; /* of a counter; otherwise "" */
	unsigned rights;
	/* ROUTE_SETUP or ROUTE_RESTORE, if the caller is that command of root; otherwise 0. It is the
	 * administrator, and may also make the calls with this flag. */
	unsigned command;
	bool is_signed_in; /* the token is a session's, so they knew the password or admin.token */
	bool is_costly; /* as ROUTE_COSTLY says */
	int64_t as_of_ms; /* of figures that are older than the request; otherwise 0 */
	bool has_waited; /* for the sums, as ROUTE_SUMMED says */
	bool is_store_found; /* the store that the request names exists */
	char action[24]; /* its number in the log; "": it is not there */
	bool is_private; /* as ROUTE_PRIVATE says */
	const char *key; /* under which the answer is kept; or NULL */
	const struct route *route; /* NULL: there is none */
	struct call *call; /* owned; NULL until the request is admitted */
	struct sqltext found; /* for the log: see action_log_found() */
	json_t *details; /* for the log, in place of the body's fields. Owned, or NULL */
	json_t *permit; /* that the request has used; given back unless it succeeds. Owned, or NULL */
};

struct caller *api_caller(const struct http_request *req);

/* Find the user whose token or cookie the request has. The results are those of users_find(). */
struct user *api_find_user(const struct http_request *req, struct user_token **ret);

/* Whether this is the text of admin.token. token may be NULL. */
bool api_is_admin_token(const struct hqd *h, const char *token);

/* Whether the request may come from the Internet: through a proxy, or from another machine once HQ has a public name.
 * Root's tokens are refused then. They never end, have no second factor, and are in each backup. */
bool api_is_from_outside(const struct hqd *h, const struct http_request *req);

/* The administrator's rights at present. They are the same with the token and in the console. */
unsigned api_admin_rights(const struct hqd *h);

/* IC13 Whether the caller may get other users' tokens, and set their passwords. Only the
 * administrator's token may, with `dual_approval = no`. A session of the console never may. */
bool api_may_see_credentials(const struct http_request *req);

/* Let a session of the console last for another console_idle_s. */
void api_keep_alive(const struct hqd *h, struct user_token *session);

/* Whether `dual_approval` is on. */
bool api_has_dual_approval(const struct hqd *h);

/* Whether the caller is the administrator, and may make a change of this kind without a second user. */
bool api_admin_decides_alone(const struct caller *c, const struct proposal_kind *kind);

/* Whether this user's sessions can do nothing but set up TOTP. */
bool api_needs_totp(const struct hqd *h, const struct user *u);

/* Whether the caller has all these rights. False: the request has been answered. */
bool api_check_rights(struct http_request *req, unsigned rights);

/* Whether the route is one that only trib-crm may call. */
bool api_is_for_crm(const struct http_request *req);

/* Whether the caller needs a second user's approval, and so can only propose a change that is under
 * dual approval. */
bool api_needs_approval(const struct http_request *req);

/* The same for a change of this kind, for which the administrator may need approval too. */
struct proposal_kind;
bool api_needs_permit(const struct http_request *req, const struct proposal_kind *kind);

/* ---- action_log.c ---- */

/* Log the request, then route it again. If it cannot be logged, it is refused. */
void action_log_begin(struct http_request *req, const struct route *route);
void action_log_end(const struct http_request *req, int status, const char *answer, size_t len);

/* Add the accounts in this column to the end row of the request. A search calls this before it
 * answers. What the request itself names needs no such call: see action_subject.h. */
void action_log_found(struct http_request *req, const PGresult *rows, int column);

/* Log a request that changes nothing in the books, and is answered with this status now. */
void action_log_note(struct http_request *req, const char *who, int status);

/* ---- admin/proposals.c ---- */

/* Make a proposal instead of the requested change, and answer 202 with it. Takes terms. */
void api_propose_instead(struct http_request *req, const struct proposal_kind *kind,
			 const char *subject, json_t *terms, const char *reason);

/* The same for a kind with several actions. */
void api_propose_action(struct http_request *req, const struct proposal_kind *kind,
			const char *action, const char *subject, json_t *terms, const char *reason);

/* IC14 Verify the open proposals among these rows, whose SIGNED columns (proposal_mac.h) begin at
 * `column`. False: one is forged, and the request has been answered. */
bool api_check_macs(struct http_request *req, const PGresult *rows, int column);

/* ---- admin/permits.c ---- */

/* IC12 Return true if the caller needs no approval, or has a permit for exactly this change. The
 * permit is used up, unless the request gets an answer other than 2xx. Otherwise make a proposal,
 * which answers the request, and return false. Takes terms; reason may be NULL. */
bool api_use_permit(struct http_request *req, const struct proposal_kind *kind, const char *action,
		    const char *subject, json_t *terms, const char *reason);

/* The same for work of many requests: the permit must cover the numbers in `needs`, and is not used
 * up. Takes needs. */
bool api_check_permit(struct http_request *req, const struct proposal_kind *kind,
		      const char *subject, json_t *needs, const char *reason);

#endif
