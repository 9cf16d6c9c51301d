#include "common/io/call/call.h"

#include <sodium.h>
#include <stdalign.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/staff.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"

struct call_cleanup {
	struct call_cleanup *next;
	void (*destroy)(void *); /* or NULL */
	void *p;
	size_t size;
	alignas(max_align_t) char memory[];
};

/* ---- memory ---- */

void *call_alloc(struct call *c, size_t size)
{
	struct call_cleanup *x = xcalloc(1, sizeof(*x) + size);

	x->next = c->cleanups;
	x->size = size;
	c->cleanups = x;
	return x->memory;
}

void *call_own(struct call *c, void *p, void (*destroy)(void *))
{
	(void)call_alloc(c, 0);
	c->cleanups->destroy = destroy;
	c->cleanups->p = p;
	return p;
}

/* Arguments may be passwords, PINs or phone numbers. A value with another owner is still in use. */
static void wipe(json_t *value)
{
	const char *name;
	json_t *member;

	if (value == NULL || value->refcount != 1)
		return;
	if (json_is_string(value))
		sodium_memzero((char *)(uintptr_t)json_string_value(value),
			       json_string_length(value));
	for (size_t i = 0; i < json_array_size(value); i++)
		wipe(json_array_get(value, i));
	json_object_foreach(value, name, member)
	{
		wipe(member);
	}
}

static void release_json(void *value)
{
	wipe(value);
	json_decref(value);
}

json_t *call_own_json(struct call *c, json_t *value)
{
	return call_own(c, value, release_json);
}

static void on_released(int revents, void *call)
{
	struct call *c = call;

	(void)revents;
	/* A destructor may use memory that was allocated after it. */
	for (struct call_cleanup *x = c->cleanups; x != NULL; x = x->next) {
		if (x->destroy != NULL)
			x->destroy(x->p);
	}
	for (struct call_cleanup *x = c->cleanups, *next; x != NULL; x = next) {
		next = x->next;
		sodium_memzero(x->memory, x->size);
		free(x);
	}
	free(c);
}

void call_release(struct call *c, struct ev_loop *loop)
{
	if (c != NULL)
		ev_once(loop, -1, 0, 0., on_released, c);
}

/* ---- arguments ---- */

json_t *call_json(const struct call *c, const char *name)
{
	return json_object_get(c->arguments, name);
}

bool call_has(const struct call *c, const char *name)
{
	return call_json(c, name) != NULL;
}

const char *call_text(const struct call *c, const char *name)
{
	return json_string_value(call_json(c, name));
}

int64_t call_int(const struct call *c, const char *name)
{
	return json_integer_value(call_json(c, name));
}

bool call_bool(const struct call *c, const char *name)
{
	return json_is_true(call_json(c, name));
}

bool call_is(const struct call *c, const char *name, const char *text)
{
	const char *value = call_text(c, name);

	return value != NULL && strcmp(value, text) == 0;
}

int32_t call_day(const struct call *c, const char *name, int32_t fallback)
{
	const char *text = call_text(c, name);
	int32_t day;

	return text != NULL && (date_parse(text, &day) == 0 || month_parse(text, &day) == 0) ?
		       day :
		       fallback;
}

const uint8_t *call_account(struct call *c, const char *name)
{
	const char *text = call_text(c, name);
	uint8_t *id = call_alloc(c, ACCOUNT_ID_BYTES);

	return text != NULL && account_parse(text, id) == 0 ? id : NULL;
}

void call_set(struct call *c, const char *name, json_t *value)
{
	if (call_has(c, name)) /* the handler may still point into the old value */
		call_own_json(c, json_incref(call_json(c, name)));
	if (json_object_set_new(c->arguments, name, value != NULL ? value : json_null()) < 0)
		abort();
}

void call_set_text(struct call *c, const char *name, const char *text)
{
	call_set(c, name, text != NULL ? xcheck(json_string_nocheck(text)) : NULL);
}

void call_set_int(struct call *c, const char *name, int64_t number)
{
	call_set(c, name, xcheck(json_integer(number)));
}

void call_set_hex(struct call *c, const char *name, const void *bytes, size_t len)
{
	call_set_text(c, name,
		      bytes != NULL ?
			      sodium_bin2hex(call_alloc(c, 2 * len + 1), 2 * len + 1, bytes, len) :
			      NULL);
}

/* ---- from a request to a call ---- */

const struct route *route_find(const struct route *table, const struct http_request *req,
			       enum code *ret_why_not)
{
	struct http_match m;

	*ret_why_not = CODE_NOT_FOUND;
	for (const struct route *r = table; r->method != NULL; r++) {
		if (!http_path_match(http_path(req), r->pattern, &m))
			continue;
		if (strcmp(http_method(req), r->method) == 0)
			return r;
		*ret_why_not = CODE_METHOD_NOT_ALLOWED;
	}
	return NULL;
}

static void set_time(struct call *c)
{
	struct timespec t;
	struct tm utc;
	char seconds[32];

	clock_gettime(CLOCK_REALTIME, &t);
	strftime(seconds, sizeof(seconds), "%FT%T", gmtime_r(&t.tv_sec, &utc));
	call_set(c, "now", xcheck(json_sprintf("%s.%06ldZ", seconds, t.tv_nsec / 1000)));
	call_set_int(c, "now_ms", (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000);
}

/* trib-crm gets only the caller's name from HQ, so both daemons take the store and the employee from it. */
static void set_counter(struct call *c, const char *caller)
{
	char store[STORE_CODE_MAX], staff[STAFF_NO_MAX + 1];
	bool is_counter = sscanf(caller, "(%15[^/ ]/%12[0-9])", store, staff) == 2;

	_Static_assert(sizeof(store) == 16 && sizeof(staff) == 13, "the format has these widths");
	call_set_text(c, "caller_store", is_counter ? store : NULL);
	call_set_text(c, "caller_staff", is_counter ? staff : NULL);
}

struct call *call_create(struct http_request *req, const struct route *route,
			 const struct call_errors *errors, const char *caller, const char *regions)
{
	struct call *c = xmalloc(sizeof(*c));

	*c = (struct call){ .req = req, .route = route, .errors = errors };
	c->arguments = call_own_json(c, xcheck(route->constants != NULL ?
						       json_loads(route->constants, 0, NULL) :
						       json_object()));
	call_set_text(c, "caller", caller);
	call_set_text(c, "caller_regions", regions);
	set_counter(c, caller);
	set_time(c);
	return c;
}

/* Validate the path, the query or the body, and add its arguments. Takes b's value. The schema is
 * closed and has no reserved name, so no argument is replaced. */
static bool add_arguments(struct call *c, struct json_body *b, const struct schema *schema)
{
	call_own_json(c, b->root);
	if (validator_check(b, schema) != CODE_OK) {
		api_reply_error(c->req, b->code, b->param, body_facts(b));
		return false;
	}
	if (json_object_update_missing(c->arguments, b->root) < 0)
		abort();
	return true;
}

/* Users type a store's code and an account's id. If a path has a mistyped one, it names nothing. */
static bool is_mistyped_id(const struct schema *s, const char *text)
{
	return (s->format == SCHEMA_ACCOUNT || s->format == SCHEMA_STORE_CODE) &&
	       strlen(text) <= s->max_length && !schema_has_format(text, s->format);
}

static bool check_path(struct call *c)
{
	const struct schema_property *p = c->route->path->properties;
	struct http_match m;
	struct json_body b;

	(void)http_path_match(http_path(c->req), c->route->pattern, &m);
	body_init(&b, "", 0);
	for (size_t i = 0; p[i].name != NULL; i++) {
		if (is_mistyped_id(p[i].schema, m.arg[i]))
			body_refuse(&b.top, p[i].name, CODE_NOT_FOUND, p[i].schema->hint_zh,
				    p[i].schema->hint_en);
		validator_add_parameter(&b, c->route->path, p[i].name, m.arg[i]);
	}
	return add_arguments(c, &b, c->route->path);
}

struct query {
	struct json_body values;
	const struct schema *schema;
};

static void on_parameter(void *query, const char *name, const char *value)
{
	struct query *q = query;

	if (name[0] != '\0' || value != NULL) /* "?&a=1" has an empty one */
		validator_add_parameter(&q->values, q->schema, name, value != NULL ? value : "");
}

static bool check_query(struct call *c)
{
	struct query q = { .schema = c->route->query };

	body_init(&q.values, "", 0);
	http_query_each(c->req, on_parameter, &q);
	return add_arguments(c, &q.values, q.schema);
}

static bool check_body(struct call *c)
{
	size_t len;
	const char *text = http_body(c->req, &len);
	struct json_body b;

	body_init(&b, text, len);
	c->body = b.root;
	return add_arguments(c, &b, c->route->body);
}

bool call_check(struct call *c)
{
	return check_path(c) && check_query(c) && (c->route->is_upload || check_body(c));
}

bool call_check_with(struct call *c, void (*check)(struct body_scope *body))
{
	struct json_body b;

	body_init_value(&b, c->body);
	check(&b.top);
	if (b.code != CODE_OK)
		api_reply_error(c->req, b.code, b.param, body_facts(&b));
	body_finish(&b);
	return b.code == CODE_OK;
}

/* ---- answers ---- */

void call_reply(struct call *c, json_t *body)
{
	if (body != NULL)
		api_reply(c->req, c->route->status, body);
	else
		c->errors->failed(c->req, ERR_INVALID, "the answer cannot be written as JSON");
}

void call_refuse(struct call *c, enum code code, const char *name, const char *zh, const char *en)
{
	api_reply_error(c->req, code, name, en != NULL ? api_detail(zh, en) : NULL);
}
