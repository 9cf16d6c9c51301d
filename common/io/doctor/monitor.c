#include "common/io/doctor/monitor.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/http/api_error.h"
#include "common/io/keys.h"
#include "common/io/log.h"

#define PLAIN "text/plain; charset=utf-8"
#define METRICS_TYPE "text/plain; version=0.0.4; charset=utf-8"
#define READY_BYTES 2048

void monitor_init(struct monitor *m, const char *dir, const struct monitor_handler *handler)
{
	char path[4200], why[KEYS_WHY_BYTES];
	uint8_t token[MONITOR_TOKEN_BYTES];
	struct log_value v;
	int r;

	*m = (struct monitor){ .handler = *handler };
	snprintf(path, sizeof(path), "%s/" MONITOR_TOKEN_FILE, dir);
	r = secret_file_load_or_create(path, token, sizeof(token), why);
	if (r == 0)
		sodium_bin2hex(m->token, sizeof(m->token), token, sizeof(token));
	else
		log_event(LOG_LEVEL_WARNING, "no_metrics_token", "why=%s", log_quote(&v, why));
	sodium_memzero(token, sizeof(token));
}

static void reply_text(struct http_request *req, int status, const char *text, size_t len)
{
	http_reply_header(req, "Content-Type", PLAIN);
	http_reply_header(req, "Cache-Control", "no-store");
	http_reply(req, status, text, len);
}

static void show_live(const struct monitor *m, struct http_request *req)
{
	(void)m;
	reply_text(req, 200, "ok\n", 3);
}

/* The text has the format that Kubernetes' own servers use. */
static void show_ready(const struct monitor *m, struct http_request *req)
{
	struct monitor_check checks[MONITOR_CHECKS_MAX];
	size_t n = m->handler.check(m->handler.ctx, checks), len = 0;
	bool is_verbose = http_has_query(req, "verbose"), is_ready = true;
	char text[READY_BYTES];

	for (size_t i = 0; i < n; i++)
		is_ready &= checks[i].fault == NULL;
	for (size_t i = 0; i < n && (is_verbose || !is_ready) && len < sizeof(text); i++) {
		const char *fault = checks[i].fault;

		len += (size_t)snprintf(
			text + len, sizeof(text) - len, "[%c]%s %s%s\n", fault == NULL ? '+' : '-',
			checks[i].name,
			fault == NULL ? "ok" : "failed: ", fault == NULL ? "" : fault);
	}
	if (len < sizeof(text))
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s\n",
					!is_ready  ? "readyz check failed" :
					is_verbose ? "readyz check passed" :
						     "ok");
	reply_text(req, is_ready ? 200 : 503, text, len < sizeof(text) ? len : sizeof(text) - 1);
}

static bool has_token(const struct monitor *m, const struct http_request *req)
{
	const char *token = http_bearer(req);

	return token != NULL && m->token[0] != '\0' && strlen(token) == strlen(m->token) &&
	       sodium_memcmp(token, m->token, strlen(token)) == 0;
}

static void show_metrics(const struct monitor *m, struct http_request *req)
{
	struct metrics text;
	size_t len;
	char *data;

	http_set_known(req, true); /* the caller asks again soon: keep its connection */
	metrics_begin(&text, m->handler.labels);
	metrics_family(&text, "tributary_build_info", METRICS_GAUGE,
		       "Always 1; the labels name the program and its version.");
	metrics_sample(&text, "tributary_build_info",
		       METRICS_LABELS({ "program", m->handler.program },
				      { "version", TRIB_VERSION }),
		       1, 0);
	metrics_process(&text);
	m->handler.measure(m->handler.ctx, &text);
	data = metrics_end(&text, &len);
	http_reply_header(req, "Content-Type", METRICS_TYPE);
	http_reply_take(req, 200, data, len);
}

/* Answer a request for one of the three paths; false if it is for another path. is_open: the caller
 * needs no token (O1, O2). */
static bool serve(const struct monitor *m, struct http_request *req, bool is_open)
{
	static const struct {
		const char *path;
		void (*show)(const struct monitor *m, struct http_request *req);
		bool needs_token;
	} pages[] = {
		{ "/livez", show_live, false },
		{ "/readyz", show_ready, false },
		{ "/metrics", show_metrics, true },
	};
	const char *path = http_path(req), *method = http_method(req);

	for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
		if (strcmp(path, pages[i].path) != 0)
			continue;
		http_set_known(req, false);
		if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0)
			api_reply_error(req, CODE_METHOD_NOT_ALLOWED, NULL, NULL);
		else if (pages[i].needs_token && !is_open && !has_token(m, req))
			api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
		else
			pages[i].show(m, req);
		return true;
	}
	return false;
}

bool monitor_on_request(const struct monitor *m, struct http_request *req)
{
	return serve(m, req, http_is_local(req));
}

/* ---- an address of its own ---- */

static void on_request(void *ctx, struct http_request *req)
{
	if (!serve(ctx, req, false))
		api_reply_error(req, CODE_NOT_FOUND, NULL, NULL);
}

static void listen_now(struct monitor *m)
{
	const struct http_server_options options = {
		.host = m->at->host,
		.port = m->at->port,
		.connections_max = 64,
		.is_any_host_allowed = true,
	};
	const struct http_handler handler = { .on_request = on_request, .ctx = m };
	char why[HTTP_ERROR_BYTES];
	struct log_value v;

	if (http_server_create(m->loop, &options, &handler, &m->server, why) == 0)
		return;
	log_event(LOG_LEVEL_ERROR, "metrics_unserved", "why=%s retry_s=%.0f", log_quote(&v, why),
		  MONITOR_RETRY_S);
	ev_timer_set(&m->retry, MONITOR_RETRY_S, 0.);
	ev_timer_start(m->loop, &m->retry);
}

static void on_retry(struct ev_loop *loop, struct ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	listen_now(w->data);
}

void monitor_listen(struct monitor *m, struct ev_loop *loop, const struct endpoint *at)
{
	m->loop = loop;
	m->at = at;
	ev_init(&m->retry, on_retry);
	m->retry.data = m;
	listen_now(m);
}

void monitor_finish(struct monitor *m)
{
	if (m->loop != NULL)
		ev_timer_stop(m->loop, &m->retry);
	http_server_destroy(m->server);
	m->server = NULL;
}
