/* Takes a request in and sends its answer out; libmicrohttpd and the daemon's handlers call it. */
#include <assert.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/io/http/api_error.h"
#include "common/io/http/http_internal.h"

#define HSTS "max-age=31536000" /* a year */
#define BODY_KEEP_BYTES 4096 /* a buffer up to this size stays with its connection */
#define FILE_BYTES_A_MS 32 /* the slowest client that still gets or sends a whole file */
#define DROPPED_MAX_BYTES ((size_t)1024 * 1024) /* we read so much of a refused request's body */

static void request_reset(struct http_request *req)
{
	if (req->body_cap > BODY_KEEP_BYTES) {
		free(req->body);
		req->body = NULL;
		req->body_cap = 0;
	}
	req->body_len = req->dropped = 0;
	req->is_large = false;
	req->refusal = (struct http_refusal){ 0 };
	req->gone = req->is_elsewhere = req->answered = false;
	req->method = req->origin = NULL;
	req->path[0] = '\0';
	req->data = NULL;
	req->on_reply = NULL;
	req->reply_headers_len = 0;
	req->trace_id[0] = '\0';
}

static const struct http_refusal too_large = { MHD_HTTP_CONTENT_TOO_LARGE, CODE_TOO_LARGE, NULL,
					       NULL, NULL };

static bool has_room_for_large(const struct http_server *s, uint64_t sender)
{
	const struct http_request *req;
	unsigned max = s->options.large_bodies_max, n = 0, n_own = 0;

	LIST_FOREACH(req, &s->connections, link)
	{
		n += req->is_large;
		n_own += req->is_large && req->sender == sender;
	}
	return max == 0 || (n < max && (s->handler.sender_of == NULL || 2 * n_own < max));
}

/* Admit a body of this size, or return why not. */
static struct http_refusal admit_body(struct http_request *req, unsigned long long bytes)
{
	const struct http_server_options *o = &req->server->options;
	const struct http_handler *h = &req->server->handler;

	if (bytes <= o->body_max_bytes || (req->is_large && bytes <= o->large_body_max_bytes))
		return (struct http_refusal){ 0 };
	if (bytes > o->large_body_max_bytes || h->may_be_large == NULL ||
	    !h->may_be_large(h->ctx, req))
		return too_large;
	req->sender = h->sender_of != NULL ? h->sender_of(h->ctx, req) : 0;
	if (!has_room_for_large(req->server, req->sender))
		return (struct http_refusal){ MHD_HTTP_TOO_MANY_REQUESTS, CODE_RATE_LIMITED, NULL,
					      NULL, NULL };
	req->is_large = true;
	req->limit_ms += bytes / FILE_BYTES_A_MS;
	return (struct http_refusal){ 0 };
}

static bool body_append(struct http_request *req, const char *data, size_t len)
{
	size_t need = req->body_len + len;

	if (req->refusal.status == 0)
		req->refusal = admit_body(req, need);
	if (req->refusal.status != 0) {
		req->dropped += len;
		return req->dropped <= DROPPED_MAX_BYTES;
	}
	if (need + 1 > req->body_cap) {
		size_t cap = req->body_cap == 0 ? 1024 : req->body_cap * 2;
		char *grown;

		while (cap < need + 1)
			cap *= 2;
		grown = realloc(req->body, cap);
		if (grown == NULL)
			return false;
		req->body = grown;
		req->body_cap = cap;
	}
	memcpy(req->body + req->body_len, data, len);
	req->body_len = need;
	req->body[need] = '\0';
	return true;
}

static void add_headers(struct http_request *req, struct MHD_Response *response, size_t len)
{
	const char *name, *end = req->reply_headers + req->reply_headers_len;
	bool has_type = false;

	for (name = req->reply_headers; name < end;) {
		const char *value = name + strlen(name) + 1;

		if (strcasecmp(name, MHD_HTTP_HEADER_CONTENT_TYPE) == 0)
			has_type = true;
		(void)MHD_add_response_header(response, name, value);
		name = value + strlen(value) + 1;
	}
	if (!has_type && len > 0)
		(void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE,
					      "application/json");
	http_add_origin(req, response);
	if (http_is_encrypted(req) && req->server->options.has_hsts)
		(void)MHD_add_response_header(response, "Strict-Transport-Security", HSTS);
	if (req->server->draining)
		(void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONNECTION, "close");
}

static void announce(struct http_request *req, int status, const char *body, size_t len)
{
	assert(req->state == HTTP_PENDING && status >= STATUS_MIN && status < STATUS_END);
	if (req->on_reply != NULL)
		req->on_reply(req, status, body, len);
}

/* Takes the response, which is NULL if memory ran out. */
static void send_response(struct http_request *req, int status, struct MHD_Response *response,
			  size_t len)
{
	bool queued = false;

	if (response != NULL) {
		add_headers(req, response, len);
		queued = MHD_queue_response(req->mhd, (unsigned)status, response) == MHD_YES;
		MHD_destroy_response(response);
	}
	http_look_at_clock(req->server);
	req->server->statuses[status - STATUS_MIN]++;
	histogram_add(&req->server->durations, &histogram_us, req->server->now_us - req->taken_us);
	/* Without memory there is no answer, and http_on_access() has the connection closed. */
	req->answered = queued;
	http_request_move(req, HTTP_ANSWERING);
	if (req->is_large) /* large_bodies_max also bounds these answers, which stay in memory */
		req->limit_ms += len / FILE_BYTES_A_MS;
	if (req->suspended) {
		req->suspended = false;
		req->server->resumed = true;
		MHD_resume_connection(req->mhd);
	}
}

void http_reply_take(struct http_request *req, int status, char *body, size_t len)
{
	static char empty[1];
	struct MHD_Response *response;

	announce(req, status, body, len);
	response = MHD_create_response_from_buffer(len, body != NULL ? body : empty,
						   body != NULL ? MHD_RESPMEM_MUST_FREE :
								  MHD_RESPMEM_PERSISTENT);
	if (response == NULL)
		free(body);
	send_response(req, status, response, len);
}

void http_reply_borrow(struct http_request *req, const char *body, size_t len,
		       void (*release)(void *ctx), void *ctx)
{
	struct MHD_Response *response;

	announce(req, MHD_HTTP_OK, body, len);
	response = MHD_create_response_from_buffer_with_free_callback_cls(len, (void *)body,
									  release, ctx);
	if (response == NULL)
		release(ctx);
	send_response(req, MHD_HTTP_OK, response, len);
}

void http_reply_file(struct http_request *req, int fd, size_t len)
{
	struct MHD_Response *response;

	announce(req, MHD_HTTP_OK, "", 0);
	response = MHD_create_response_from_fd(len, fd);
	if (response == NULL)
		close(fd);
	send_response(req, MHD_HTTP_OK, response, len);
	req->limit_ms += len / FILE_BYTES_A_MS;
}

void http_reply(struct http_request *req, int status, const char *body, size_t len)
{
	char *copy = NULL;

	if (len > 0) {
		copy = malloc(len);
		if (copy != NULL)
			memcpy(copy, body, len);
		else
			status = 500;
	}
	http_reply_take(req, status, copy, copy != NULL ? len : 0);
}

static void reply_refusal(struct http_request *req, const struct http_refusal *why)
{
	json_t *facts = why->en != NULL ? api_detail(why->zh, why->en) : NULL;

	api_reply(req, why->status,
		  api_error_json(why->code, why->param, facts, http_trace_id(req)));
	json_decref(facts);
}

/* Answer with the refusal's error; the request never reaches the daemon. */
static enum MHD_Result refuse(struct http_request *req)
{
	http_request_move(req, HTTP_PENDING);
	if (req->refusal.code == CODE_UNAUTHORIZED)
		http_reply_refused_header(req, req->refusal.param);
	else
		reply_refusal(req, &req->refusal);
	return req->answered ? MHD_YES : MHD_NO;
}

static void answer_preflight(struct http_request *req)
{
	http_request_move(req, HTTP_PENDING);
	http_answer_preflight(req);
	http_reply_take(req, MHD_HTTP_NO_CONTENT, NULL, 0);
}

/* The request's Content-Length, or 0. libmicrohttpd has refused one that is no number. */
static unsigned long long body_length(const struct http_request *req)
{
	const char *length = http_header(req, MHD_HTTP_HEADER_CONTENT_LENGTH);

	return length != NULL ? strtoull(length, NULL, 10) : 0;
}

static size_t header_bytes(const struct http_request *req)
{
	const union MHD_ConnectionInfo *info =
		MHD_get_connection_info(req->mhd, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);

	return info != NULL ? info->header_size : 0;
}

/* Whether a body of this type is in UTF-8, as JSON must be. Only a declared charset can deny it: text
 * in GBK may happen to be valid UTF-8, and would be kept as another text. */
static bool is_utf8(const char *type)
{
	static const char *const names[] = { "utf-8", "utf8", "us-ascii" };
	const char *at = type != NULL ? strchr(type, ';') : NULL;
	size_t len;

	for (; at != NULL; at = strchr(at, ';')) {
		at += strspn(at, "; \t");
		if (strncasecmp(at, "charset", 7) != 0)
			continue;
		at += 7;
		at += strspn(at, " \t");
		if (*at != '=')
			continue;
		at += 1 + strspn(at + 1, " \t\"'");
		len = strcspn(at, " \t\"';,");
		for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
			if (strlen(names[i]) == len && strncasecmp(at, names[i], len) == 0)
				return true;
		return false;
	}
	return true;
}

/* What is wrong with the request, judging by its header alone. */
static struct http_refusal judge_header(struct http_request *req, bool has_body,
					unsigned long long length)
{
	const char *wrong = http_refused_header(req);
	const char *exempt = req->server->options.any_charset_path;

	if (wrong != NULL)
		return (struct http_refusal){ MHD_HTTP_FORBIDDEN, CODE_UNAUTHORIZED, wrong, NULL,
					      NULL };
	if (header_bytes(req) > HTTP_HEADER_MAX_BYTES)
		return (struct http_refusal){ MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE,
					      CODE_TOO_LARGE, NULL, "请求头超过 16 KiB",
					      "the headers have more than 16 KiB" };
	if (has_body && !is_utf8(http_header(req, MHD_HTTP_HEADER_CONTENT_TYPE)) &&
	    (exempt == NULL || strncmp(req->path, exempt, strlen(exempt)) != 0))
		return (struct http_refusal){ MHD_HTTP_BAD_REQUEST, CODE_BAD_VALUE,
					      MHD_HTTP_HEADER_CONTENT_TYPE, "字符集必须是 UTF-8",
					      "the charset must be UTF-8" };
	return admit_body(req, length);
}

void http_hurry_bodies(struct http_server *s)
{
	const int on = 1;
	struct http_request *req;

	if (s->n_bodies_due == 0)
		return;
	LIST_FOREACH(req, &s->connections, link)
	{
		if (req->is_body_due) /* this fails on a unix socket */
			(void)setsockopt(req->fd, IPPROTO_TCP, TCP_QUICKACK, &on, sizeof(on));
		req->is_body_due = false;
	}
	s->n_bodies_due = 0;
}

/* We read a refused request's body (up to 1 MiB) before replying; otherwise the client may lose the
 * reply. We reply at once if the body is longer, or if the client waits for our consent. */
static enum MHD_Result on_header(struct http_request *req, const char *method)
{
	unsigned long long length = body_length(req);
	bool has_body = length > 0 || http_header(req, MHD_HTTP_HEADER_TRANSFER_ENCODING) != NULL;

	req->method = method;
	http_request_move(req, HTTP_BODY);
	req->is_body_due = has_body;
	req->server->n_bodies_due += has_body;
	req->refusal = judge_header(req, has_body, length);
	if (req->refusal.status == 0)
		return MHD_YES;
	if (length <= DROPPED_MAX_BYTES && http_header(req, MHD_HTTP_HEADER_EXPECT) == NULL)
		return MHD_YES;
	return refuse(req);
}

static enum MHD_Result on_whole(struct http_request *req)
{
	struct http_server *s = req->server;

	if (req->refusal.status != 0)
		return refuse(req);
	if (http_is_preflight(req)) {
		answer_preflight(req);
		return req->answered ? MHD_YES : MHD_NO;
	}
	if (req->body == NULL && !body_append(req, "", 0))
		return MHD_NO;
	req->body[req->body_len] = '\0';
	http_request_move(req, HTTP_PENDING);
	s->handed_out = true;
	s->handler.on_request(s->handler.ctx, req);
	if (req->state != HTTP_PENDING)
		return req->answered ? MHD_YES : MHD_NO;
	req->suspended = true;
	MHD_suspend_connection(req->mhd);
	return MHD_YES;
}

/* Keep the request's target as sent: libmicrohttpd calls this before it decodes the target. */
void *http_on_target(void *cls, const char *target, struct MHD_Connection *connection)
{
	const union MHD_ConnectionInfo *info =
		MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);
	struct http_request *req = info != NULL ? info->socket_context : NULL;
	size_t len;

	(void)cls;
	if (req == NULL)
		return NULL;
	http_handshake_end(req);
	target = http_target_path(req, target);
	len = strcspn(target, "?");
	if (len >= sizeof(req->path))
		len = 0;
	memcpy(req->path, target, len);
	req->path[len] = '\0';
	return NULL; /* on_access finds the request by itself */
}

enum MHD_Result http_on_access(void *cls, struct MHD_Connection *connection, const char *url,
			       const char *method, const char *version, const char *upload,
			       size_t *upload_size, void **con_cls)
{
	struct http_request *req = *con_cls;

	(void)cls;
	(void)url; /* already decoded: an encoded '/' would split its segment */
	(void)version;
	if (req == NULL) {
		const union MHD_ConnectionInfo *info =
			MHD_get_connection_info(connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT);

		req = info != NULL ? info->socket_context : NULL;
		if (req == NULL)
			return MHD_NO;
		*con_cls = req;
		return on_header(req, method);
	}
	if (req->state != HTTP_BODY) /* resumed: without an answer the connection closes */
		return req->answered ? MHD_YES : MHD_NO;
	if (*upload_size > 0) {
		if (!body_append(req, upload, *upload_size))
			return MHD_NO;
		*upload_size = 0;
		return MHD_YES;
	}
	return on_whole(req);
}

void http_on_completed(void *cls, struct MHD_Connection *connection, void **con_cls,
		       enum MHD_RequestTerminationCode code)
{
	struct http_request *req = *con_cls;

	(void)cls;
	(void)connection;
	(void)code;
	if (req == NULL)
		return;
	*con_cls = NULL;
	http_request_move(req, HTTP_READING);
	request_reset(req);
}
