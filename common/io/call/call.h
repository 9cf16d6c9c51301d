/* One call of the API of HQ or of trib-crm, from its checked arguments to its answer.
 *
 * api/hq/ describes each call, and the build turns it into a table of routes. When a daemon has
 * admitted a request, call_check() validates the path, the query and the body against the route.
 * Then the route's handler runs, and continues in steps:
 *
 *   static void on_renamed(struct call *c, const PGresult *rows) { ... }
 *
 *   void call_set_region(struct call *c)
 *   {
 *           call_query_row(c, via_writer, STATEMENT(rename_region), on_renamed);
 *   }
 *
 * A handler answers the request exactly once, and frees nothing. The call and all that it owns stay
 * valid until control returns to the event loop after the answer. */
#ifndef TRIB_IO_CALL_H
#define TRIB_IO_CALL_H

#include "common/core/ids.h"
#include "common/io/call/validator.h"
#include "common/io/http/api_error.h"
#include "common/io/http/http_server.h"
#include "common/io/pg/db.h"

#define CALL_MAX_PARAMETERS 24

/* The name of a caller at a counter, from the store's code and the staff number. No user's name has brackets. */
#define CALL_COUNTER_NAME "(%s/%s)"

struct call;

/* A statement of a .sql file, with the names of its parameters. The list ends with NULL. */
struct statement {
	const char *sql;
	const char *const *parameters;
};

#define STATEMENT(name) ((struct statement){ name##_sql, name##_parameters })

/* The parameters' values as text. The call owns the texts. */
struct bound_statement {
	const char *sql;
	int n_values;
	const char *values[CALL_MAX_PARAMETERS];
};

typedef void call_handler(struct call *c);

/* Continues a call after a statement has succeeded. Borrows rows. */
typedef void call_step(struct call *c, const PGresult *rows);

/* Runs a statement on one of a daemon's connections. done gets the call as its context. */
typedef void call_connection(struct call *c, const struct bound_statement *s, db_callback done);

struct route {
	const char *method, *pattern;
	unsigned rights, flags; /* at HQ; see hq/api/routes.h */
	const char *counter_right; /* at HQ: `x-counter`. NULL: no counter may make this call */
	const struct schema *path, *query, *body; /* objects, with a property for each argument */
	bool is_upload; /* only a child process may parse and validate the body */
	const char *constants; /* `x-arguments` as JSON, or NULL */
	const char *store; /* the argument that must name an existing store, or NULL */
	int status; /* of a success */
	call_handler *handler;
	struct statement statement; /* of a call without a handler of its own */
	call_connection *connection;
};

/* How a daemon answers with its own errors. */
struct call_errors {
	void (*failed)(struct http_request *req, int err, const char *message);
	void (*refused)(struct http_request *req, const char *name); /* as SQL names it */
};

struct call {
	union { /* the daemon */
		struct hqd *h;
		struct crmd *d;
	};
	struct http_request *req; /* invalid after the answer */
	const struct route *route;
	const struct call_errors *errors;
	json_t *arguments; /* of path, query and body together, with their defaults */
	json_t *body; /* only those of the body */
	void *state; /* the handler's own, usually from call_alloc() */
	/* Runs after each statement, even one that failed: its change may have been committed before
	 * the connection was lost. For waking a worker; it must not answer. Or NULL. */
	call_handler *after_query;
	call_step *next; /* of the statement that runs */
	bool needs_row;
	struct call_cleanup *cleanups;
};

/* ---- for a daemon's gate ---- */

/* The first route that matches the request, in a table that ends with a route without a method.
 * NULL: ret_why_not is CODE_NOT_FOUND or CODE_METHOD_NOT_ALLOWED. */
const struct route *route_find(const struct route *table, const struct http_request *req,
			       enum code *ret_why_not);

/* Create a call with the reserved arguments `caller`, `caller_regions` ("1,2" or "all"), `now`
 * (RFC 3339), `now_ms`, and `caller_store` and `caller_staff`, which are null unless the caller is a
 * CALL_COUNTER_NAME. No request can set these. The gate sets the daemon. */
struct call *call_create(struct http_request *req, const struct route *route,
			 const struct call_errors *errors, const char *caller, const char *regions);

/* Validate the request, and add its arguments to the call. False: the request has been answered. */
bool call_check(struct call *c);

/* Wipe and free the call in the loop's next turn. c may be NULL. */
void call_release(struct call *c, struct ev_loop *loop);

/* ---- arguments ---- */

/* An argument by its name; the call owns it. An absent one gives NULL, 0 or false. So does an
 * argument that is null, except that call_has() and call_json() report it. */
bool call_has(const struct call *c, const char *name);
json_t *call_json(const struct call *c, const char *name);
const char *call_text(const struct call *c, const char *name);
int64_t call_int(const struct call *c, const char *name);
bool call_bool(const struct call *c, const char *name);

/* Whether the argument is this text. */
bool call_is(const struct call *c, const char *name, const char *text);

/* An argument of the format `date`, or the first day of one of the format `month`, in days since
 * 1970. If it is absent: fallback. */
int32_t call_day(const struct call *c, const char *name, int32_t fallback);

/* The ACCOUNT_ID_BYTES of an argument of the format `account`, or NULL. The call owns them. */
const uint8_t *call_account(struct call *c, const char *name);

/* Add or replace an argument, for a later step or statement. call_set() takes the value. NULL is
 * null. call_set_hex() writes bytes as PostgreSQL reads a uuid, or `decode(@name, 'hex')`. */
void call_set(struct call *c, const char *name, json_t *value);
void call_set_text(struct call *c, const char *name, const char *text);
void call_set_int(struct call *c, const char *name, int64_t number);
void call_set_hex(struct call *c, const char *name, const void *bytes, size_t len);

/* Check what a schema cannot express, such as a rule across fields, or an `x-checked-by` document.
 * `check` gets the validated body, and reports with body_refuse(); the first error counts. False:
 * the request has been answered. */
bool call_check_with(struct call *c, void (*check)(struct body_scope *body));

/* ---- memory ---- */

/* Zeroed memory, which is wiped and freed with the call. */
void *call_alloc(struct call *c, size_t size);

/* Run destroy(p) when the call is freed, in the reverse order of these calls. Returns p. */
void *call_own(struct call *c, void *p, void (*destroy)(void *));

/* Take a JSON value, which may be NULL, and release it with the call. Returns the value. */
json_t *call_own_json(struct call *c, json_t *value);

/* ---- statements ---- */

/* Give each parameter the argument of its name: a list or an object as JSON, an `account` as a uuid,
 * a `month` as its first day, and an absent argument as NULL. @request_body is the whole body.
 * False: neither the contract nor the handler supplies a parameter, and the answer was 500. */
bool call_bind(struct call *c, struct statement s, struct bound_statement *ret);

/* Bind and run a statement. A call runs one at a time. `next` runs only on success. Otherwise the
 * request is answered here: if the query fails, or if the first row has a column `error` that is
 * not null. That column names one of the daemon's errors, or is 'not_found FIELD'. */
void call_query(struct call *c, call_connection *via, struct statement s, call_step *next);

/* The same, but without a row the answer is 404. It names the path's last parameter. */
void call_query_row(struct call *c, call_connection *via, struct statement s, call_step *next);

/* ---- answers ---- */

/* Answer with the first status that the contract lists. Takes the body. */
void call_reply(struct call *c, json_t *body);

/* Answer with an error about an argument. zh and en say what is wrong with it, or are both NULL. */
void call_refuse(struct call *c, enum code code, const char *name, const char *zh, const char *en);

/* A step for call_query_row(): the first column is the whole answer as JSON. If there is a second
 * column, it must be `error`. */
call_step call_reply_row;

/* A step for call_query(): answers {items, next, as_of}. The columns are a cursor and an item as
 * JSON. `next` is the last cursor if there are as many rows as the argument `limit` allows. */
call_step call_reply_page;

/* Turns a row into a new JSON value. */
typedef json_t *call_item(struct call *c, const PGresult *rows, int row);

/* A new {items, as_of}; and a new {items, next, as_of}, whose cursor is the first column. If an item
 * is NULL, so is the result, which call_reply() answers with 500: no list lacks items silently. */
json_t *call_list_of(struct call *c, const PGresult *rows, call_item *item);
json_t *call_page_of(struct call *c, const PGresult *rows, call_item *item);

/* The handlers of calls that name a statement in the contract. */
call_handler call_run_for_row, call_run_for_page;

#endif
