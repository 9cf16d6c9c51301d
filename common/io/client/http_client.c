#include "common/io/client/http_client.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/client/public_address.h"
#include "common/io/xalloc.h"

#define TIMEOUT_MS 10000
#define MAX_BYTES (64 << 10)
#define IDLE_CONNECTIONS 64

struct transfer {
	struct transfer *next, **link; /* in the client's list */
	struct pool *pool;
	CURL *easy;
	struct curl_slist *headers;
	char *body; /* of the answer; owned */
	size_t len, max_bytes;
	unsigned n_requests; /* how often libcurl was about to send the request */
	bool is_once, is_cut, met_private_address;
	http_done *done;
	void *ctx;
};

/* Transfers that may share connections. */
struct pool {
	struct ev_loop *loop;
	CURLM *multi;
	ev_timer timer;
};

struct http_client {
	struct pool any, public; /* HC3 */
	struct transfer *transfers;
};

static void finish(struct transfer *t, CURLcode code)
{
	struct http_result r = { .body = t->body != NULL ? t->body : "",
				 .len = t->len,
				 .is_cut = t->is_cut,
				 .met_private_address = t->met_private_address,
				 .error = "",
				 .code = code,
				 .easy = t->easy };

	(void)curl_easy_getinfo(t->easy, CURLINFO_RESPONSE_CODE, &r.status);
	if (code != CURLE_OK && !t->is_cut) {
		r.outcome = t->n_requests > 0 ? HTTP_UNKNOWN : HTTP_NOT_SENT;
		r.error = t->met_private_address && code == CURLE_COULDNT_CONNECT ?
				  "The address is not public" :
			  t->n_requests > 1 && t->is_once ? "The connection was lost" :
							    curl_easy_strerror(code);
	}
	(void)curl_multi_remove_handle(t->pool->multi, t->easy);
	*t->link = t->next;
	if (t->next != NULL)
		t->next->link = t->link;
	t->done(t->ctx, &r);
	curl_easy_cleanup(t->easy);
	curl_slist_free_all(t->headers);
	free(t->body);
	free(t);
}

const char *http_result_cause(const struct http_result *r)
{
	static const struct {
		CURLcode code;
		const char *cause;
	} causes[] = {
		{ CURLE_PEER_FAILED_VERIFICATION, "certificate_untrusted" },
		{ CURLE_SSL_CACERT_BADFILE, "certificate_untrusted" },
		{ CURLE_USE_SSL_FAILED, "tls_not_offered" },
		{ CURLE_SSL_CONNECT_ERROR, "tls_failed" },
		{ CURLE_COULDNT_RESOLVE_HOST, "host_unknown" },
		{ CURLE_OPERATION_TIMEDOUT, "timeout" },
	};

	if (r->met_private_address)
		return "address_not_public";
	for (size_t i = 0; i < sizeof(causes) / sizeof(causes[0]); i++) {
		if (causes[i].code == r->code)
			return causes[i].cause;
	}
	return "unreachable";
}

/* ---- libcurl on the loop ---- */

static void act(struct pool *p, curl_socket_t fd, int events)
{
	CURLMsg *m;
	int n;

	(void)curl_multi_socket_action(p->multi, fd, events, &n);
	while ((m = curl_multi_info_read(p->multi, &n)) != NULL) {
		char *t = NULL;

		(void)curl_easy_getinfo(m->easy_handle, CURLINFO_PRIVATE, &t);
		finish((struct transfer *)(void *)t, m->data.result);
	}
}

static void on_ready(struct ev_loop *loop, ev_io *w, int revents)
{
	(void)loop;
	act(w->data, w->fd,
	    (revents & EV_READ ? CURL_CSELECT_IN : 0) |
		    (revents & EV_WRITE ? CURL_CSELECT_OUT : 0));
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	act(w->data, CURL_SOCKET_TIMEOUT, 0);
}

static int watch_socket(CURL *easy, curl_socket_t fd, int what, void *pool, void *watcher)
{
	struct pool *p = pool;
	ev_io *w = watcher;

	(void)easy;
	if (w != NULL)
		ev_io_stop(p->loop, w);
	if (what == CURL_POLL_REMOVE) {
		free(w);
		return 0;
	}
	if (w == NULL) {
		w = xcalloc(1, sizeof(*w));
		(void)curl_multi_assign(p->multi, fd, w);
	}
	ev_io_init(w, on_ready, fd,
		   (what & CURL_POLL_IN ? EV_READ : 0) | (what & CURL_POLL_OUT ? EV_WRITE : 0));
	w->data = p;
	ev_io_start(p->loop, w);
	return 0;
}

static int set_timer(CURLM *multi, long timeout_ms, void *pool)
{
	struct pool *p = pool;

	(void)multi;
	ev_timer_stop(p->loop, &p->timer);
	if (timeout_ms >= 0) {
		/* libcurl counts from now, and libev from the beginning of the loop's turn. */
		ev_now_update(p->loop);
		ev_timer_set(&p->timer, (double)timeout_ms / 1000, 0.);
		ev_timer_start(p->loop, &p->timer);
	}
	return 0;
}

static void pool_init(struct pool *p, struct ev_loop *loop)
{
	p->loop = loop;
	p->multi = xcheck(curl_multi_init());
	ev_init(&p->timer, on_timer);
	p->timer.data = p;
	(void)curl_multi_setopt(p->multi, CURLMOPT_SOCKETFUNCTION, watch_socket);
	(void)curl_multi_setopt(p->multi, CURLMOPT_SOCKETDATA, p);
	(void)curl_multi_setopt(p->multi, CURLMOPT_TIMERFUNCTION, set_timer);
	(void)curl_multi_setopt(p->multi, CURLMOPT_TIMERDATA, p);
	(void)curl_multi_setopt(p->multi, CURLMOPT_MAXCONNECTS, (long)IDLE_CONNECTIONS);
}

static void pool_finish(struct pool *p)
{
	(void)curl_multi_cleanup(p->multi);
	ev_timer_stop(p->loop, &p->timer);
}

int http_client_create(struct ev_loop *loop, struct http_client **ret)
{
	struct http_client *c = calloc(1, sizeof(*c));

	if (c == NULL || curl_global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) {
		free(c);
		return ERR_FULL;
	}
	pool_init(&c->any, loop);
	pool_init(&c->public, loop);
	*ret = c;
	return 0;
}

void http_client_destroy(struct http_client *c)
{
	if (c == NULL)
		return;
	while (c->transfers != NULL)
		finish(c->transfers, CURLE_ABORTED_BY_CALLBACK);
	pool_finish(&c->any);
	pool_finish(&c->public);
	free(c);
}

/* ---- one transfer ---- */

static size_t on_data(char *data, size_t size, size_t n, void *transfer)
{
	struct transfer *t = transfer;

	(void)size; /* it is always 1 */
	t->is_cut = n > t->max_bytes - t->len;
	if (t->is_cut)
		return 0;
	t->body = xrealloc(t->body, t->len + n + 1);
	memcpy(t->body + t->len, data, n);
	t->len += n;
	t->body[t->len] = '\0';
	return n;
}

/* The connection is open, and the request is about to leave (HC4). */
static int on_request(void *transfer, char *peer, char *local, int peer_port, int local_port)
{
	struct transfer *t = transfer;

	(void)peer;
	(void)local;
	(void)peer_port;
	(void)local_port;
	return ++t->n_requests > 1 && t->is_once ? CURL_PREREQFUNC_ABORT : CURL_PREREQFUNC_OK;
}

static curl_socket_t open_if_public(void *transfer, curlsocktype purpose, struct curl_sockaddr *to)
{
	struct transfer *t = transfer;

	(void)purpose;
	if (address_is_public(&to->addr))
		return socket(to->family, to->socktype | SOCK_CLOEXEC, to->protocol);
	t->met_private_address = true;
	return CURL_SOCKET_BAD;
}

static void require_public_address(struct http_client *c, struct transfer *t)
{
	t->pool = &c->public;
	(void)curl_easy_setopt(t->easy, CURLOPT_PROXY, "");
	(void)curl_easy_setopt(t->easy, CURLOPT_OPENSOCKETFUNCTION, open_if_public);
	(void)curl_easy_setopt(t->easy, CURLOPT_OPENSOCKETDATA, t);
}

static struct transfer *transfer_create(struct http_client *c, CURL *easy, http_done *done,
					void *ctx)
{
	struct transfer *t = xmalloc(sizeof(*t));

	*t = (struct transfer){ .next = c->transfers,
				.link = &c->transfers,
				.pool = &c->any,
				.easy = easy,
				.max_bytes = MAX_BYTES,
				.done = done,
				.ctx = ctx };
	if (t->next != NULL)
		t->next->link = &t->next;
	c->transfers = t;
	(void)curl_easy_setopt(easy, CURLOPT_PRIVATE, t);
	(void)curl_easy_setopt(easy, CURLOPT_NOSIGNAL, 1L);
	/* Otherwise the end of a transfer waits for a name server that does not answer, and blocks the loop. */
	(void)curl_easy_setopt(easy, CURLOPT_QUICK_EXIT, 1L);
	(void)curl_easy_setopt(easy, CURLOPT_WRITEFUNCTION, on_data);
	(void)curl_easy_setopt(easy, CURLOPT_WRITEDATA, t);
	(void)curl_easy_setopt(easy, CURLOPT_PREREQFUNCTION, on_request);
	(void)curl_easy_setopt(easy, CURLOPT_PREREQDATA, t);
	return t;
}

static void start(struct transfer *t)
{
	if (curl_multi_add_handle(t->pool->multi, t->easy) != CURLM_OK)
		abort();
}

void http_client_perform(struct http_client *c, CURL *easy, bool needs_public_address,
			 http_done *done, void *ctx)
{
	struct transfer *t = transfer_create(c, easy, done, ctx);

	t->is_once = true;
	if (needs_public_address)
		require_public_address(c, t);
	start(t);
}

void http_client_call(struct http_client *c, const struct http_call *call, http_done *done,
		      void *ctx)
{
	CURL *easy = xcheck(curl_easy_init());
	struct transfer *t = transfer_create(c, easy, done, ctx);

	t->is_once = call->is_once;
	t->max_bytes = call->max_bytes != 0 ? call->max_bytes : MAX_BYTES;
	t->headers = xcheck(curl_slist_append(NULL, "Expect:"));
	for (const char *const *h = call->headers; h != NULL && *h != NULL; h++)
		t->headers = xcheck(curl_slist_append(t->headers, *h));
	(void)curl_easy_setopt(easy, CURLOPT_URL, call->url);
	(void)curl_easy_setopt(easy, CURLOPT_PROTOCOLS_STR, "http,https");
	(void)curl_easy_setopt(easy, CURLOPT_PATH_AS_IS, 1L);
	(void)curl_easy_setopt(easy, CURLOPT_CUSTOMREQUEST, call->method);
	(void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, t->headers);
	(void)curl_easy_setopt(easy, CURLOPT_USERAGENT, "Tributary/" TRIB_VERSION);
	(void)curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS,
			       call->timeout_ms != 0 ? call->timeout_ms : TIMEOUT_MS);
	if (call->body != NULL) {
		(void)curl_easy_setopt(easy, CURLOPT_POSTFIELDSIZE_LARGE,
				       (curl_off_t)call->body_len);
		(void)curl_easy_setopt(easy, CURLOPT_COPYPOSTFIELDS, call->body);
	}
	if (call->ca_file != NULL)
		(void)curl_easy_setopt(easy, CURLOPT_CAINFO, call->ca_file);
	if (call->pin != NULL &&
	    curl_easy_setopt(easy, CURLOPT_PINNEDPUBLICKEY, call->pin) == CURLE_OK) {
		(void)curl_easy_setopt(easy, CURLOPT_SSL_VERIFYPEER, 0L);
		(void)curl_easy_setopt(easy, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	if (call->is_local)
		(void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
	if (call->needs_public_address)
		require_public_address(c, t);
	start(t);
}
