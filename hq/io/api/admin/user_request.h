/* What the API's calls that change a user have in common: the body, the change, and the answer. */
#ifndef TRIB_HQ_USER_REQUEST_H
#define TRIB_HQ_USER_REQUEST_H

#include "hq/io/api/gate.h"
#include "hq/io/users/user_store.h"

struct user_request;

/* Change the copy u, as `struct user_change` describes. Returns HQ_ERROR_NONE, or the refusal. */
typedef enum hq_error user_edit(struct user_request *x, struct user *u);

struct user_request {
	struct user_change change;
	struct http_request *req;
	struct json_body body;
	const char *reason; /* or NULL */
	bool is_new; /* it adds the user */
	bool is_unlogged; /* the gate has not written it to the audit log */
	json_t *secrets; /* owned; members for the answer, which edit() adds */
	user_edit *edit;
	enum hq_error refusal;

	/* What the handler has read or computed for its edit(). */
	const struct role *role;
	char regions[USER_REGIONS_BYTES];
	int64_t token_days;
	bool enables; /* the user is disabled, and the request may enable them */
	const char *code; /* an invitation or a code of TOTP, in the body */
	char verifier[USER_VERIFIER_BYTES];
};

/* Begin to read a request that changes the user of this name. */
struct user_request *user_request_create(struct http_request *req, const char *name);
void user_request_destroy(struct user_request *x);

/* As user_request_create(), for a user who must exist. NULL: there is none, and the request has
 * been answered. */
struct user_request *user_request_for(struct http_request *req, const char *name);

/* Answer with this error. Takes x. */
void user_request_refuse(struct user_request *x, enum hq_error error);

/* Check that the body was valid. False: the request has been answered, and x is destroyed. */
bool user_request_check(struct user_request *x);

/* Make the change, and answer with the user. Takes x. */
void user_request_submit(struct user_request *x, user_edit *edit);

/* Read for how many days a new token lasts. */
void user_request_read_days(struct user_request *x);

/* For an edit(): give u a new token, which the answer will show. */
void user_request_make_token(struct user_request *x, struct user *u);

/* The user as the API shows them; a new object. */
json_t *api_user_json(const struct user *u);

#endif
