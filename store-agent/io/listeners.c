#include "store-agent/io/listeners.h"

#include <errno.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <unistd.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/file.h"
#include "common/io/log.h"
#include "store-agent/io/json_writer.h"

#define SUBJECT_BYTES 64
#define OTHER_FILES 256 /* the journal, ZeroMQ, timers, the loop */
#define CLOSING_FILES 128 /* per listener: connections that are cut, but not closed yet */

enum {
	LISTENER_HTTP,
	LISTENER_LAN,
	LISTENER_COUNTER,
	LISTENER_SOCKET,
};

_Static_assert(LISTENER_SOCKET + 1 == LISTENERS_MAX, "a place for each");

/* Raise the limit of open files, since each connection needs one. Returns connections_max, or less
 * if the limit stays too low: then a new connection replaces an idle one instead of failing. */
static unsigned raise_file_limit(const struct listeners_options *o)
{
	rlim_t n = 1 + (rlim_t)o->lan.is_set + (rlim_t)o->counter.is_set +
		   (rlim_t)(o->socket_path != NULL),
	       each;
	rlim_t want = n * ((rlim_t)o->connections_max + CLOSING_FILES) + OTHER_FILES;
	struct rlimit l;

	if (getrlimit(RLIMIT_NOFILE, &l) != 0 || l.rlim_cur >= want)
		return o->connections_max;
	l.rlim_cur = want < l.rlim_max ? want : l.rlim_max;
	if (setrlimit(RLIMIT_NOFILE, &l) == 0 && l.rlim_cur >= want)
		return o->connections_max;
	(void)getrlimit(RLIMIT_NOFILE, &l);
	each = l.rlim_cur > OTHER_FILES ? (l.rlim_cur - OTHER_FILES) / n : 0;
	each = each > CLOSING_FILES + CONNECTIONS_MIN ? each - CLOSING_FILES : CONNECTIONS_MIN;
	log_event(LOG_LEVEL_WARNING, "few_files", "limit=%ju wanted=%ju connections_max=%ju",
		  (uintmax_t)l.rlim_cur, (uintmax_t)want, (uintmax_t)each);
	return each < o->connections_max ? (unsigned)each : o->connections_max;
}

/* Open one listener. key is the setting that it comes from, for the error text. */
static int open_one(struct http_server **ret, struct ev_loop *loop, const char *key,
		    const struct http_server_options *options, const struct http_handler *handler,
		    char *err)
{
	char why[HTTP_ERROR_BYTES];
	int r = http_server_create(loop, options, handler, ret, why);

	if (r < 0)
		snprintf(err, LISTENERS_ERROR_BYTES, "%s: %s", key, why);
	return r;
}

/* `at` is o->lan or o->counter. The result borrows `subject`. */
static struct tls_listener_options tls_options(const struct listeners_options *o,
					       const struct config_tls *at,
					       const struct listeners_site *site,
					       char subject[SUBJECT_BYTES])
{
	snprintf(subject, SUBJECT_BYTES, "store-%s", site->store);
	return (struct tls_listener_options){
		.key = at == &o->lan ? "lan_listen" : "counter_listen",
		.at = at,
		.data_dir = site->data_dir,
		.subject = subject,
		.wall_ms = site->wall_ms,
		.is_fingerprint_known = site->has_lanes,
		.has_ca = o->has_pages && (at == &o->counter || !o->counter.is_set),
		.other_names = o->allowed_hosts,
	};
}

static int open_tls(struct tls_listener *ret, struct ev_loop *loop,
		    const struct listeners_options *o, const struct config_tls *at,
		    const struct listeners_site *site, const struct http_server_options *common,
		    const struct http_handler *handler, char *err)
{
	char subject[SUBJECT_BYTES];
	const struct tls_listener_options tls = tls_options(o, at, site, subject);

	return at->is_set ? tls_listener_open(ret, loop, &tls, *common, handler, err) : 0;
}

/* Write endpoints.json, unless it says the same already. A failure is only logged, since serving
 * the tills matters more. */
static void report_endpoints(const char *data_dir, const char *text, size_t text_len)
{
	char kept[2048], path[4200];
	size_t len;

	if (file_read(data_dir, ENDPOINTS_FILE, kept, sizeof(kept), &len) == 0 && len == text_len &&
	    memcmp(kept, text, len) == 0)
		return;
	if (file_write(data_dir, ENDPOINTS_FILE, text, text_len, 0644) == 0)
		return;
	log_event(LOG_LEVEL_WARNING, "endpoints_not_written", "errno=%d", errno);
	snprintf(path, sizeof(path), "%s/%s", data_dir, ENDPOINTS_FILE);
	(void)unlink(path); /* what it says is wrong now */
}

static void write_endpoints(const struct listeners *l, const struct listeners_options *o,
			    const char *data_dir)
{
	char url[TLS_LISTENER_URL_BYTES], *path;
	struct json_writer w = { .data = NULL };

	http_format_url(url, sizeof(url), "http", o->http.host, listeners_port(l));
	writer_raw(&w, "{");
	writer_key_string(&w, "http", url);
	if (o->socket_path != NULL) {
		path = realpath(o->socket_path, NULL);
		writer_key_string(&w, "socket", path != NULL ? path : o->socket_path);
		free(path);
	}
	if (o->lan.is_set) {
		writer_key_string(&w, "https", l->lan.url);
		writer_key_string(&w, "fingerprint", l->lan.certificate.fingerprint);
	}
	if (o->counter.is_set)
		writer_key_string(&w, "counter", l->counter.url);
	writer_raw(&w, "}\n");
	report_endpoints(data_dir, w.data, w.len);
	writer_finish(&w);
}

int listeners_open(struct listeners *l, struct ev_loop *loop, const struct listeners_options *o,
		   const struct listeners_site *site, const struct http_handler *handler, char *err)
{
	struct http_server_options common = { .connections_max = raise_file_limit(o),
					      .request_timeout_ms = o->request_timeout_ms,
					      .idle_timeout_ms = o->idle_timeout_ms,
					      .allowed_hosts = o->allowed_hosts,
					      .allowed_origins = o->allowed_origins,
					      .hosts_key = "allowed_hosts",
					      .origins_key = "allowed_origins",
					      .has_pages = o->has_pages };
	struct http_server_options http = common, socket = common;
	int r = open_tls(&l->lan, loop, o, &o->lan, site, &common, handler, err);

	if (r == 0)
		r = open_tls(&l->counter, loop, o, &o->counter, site, &common, handler, err);
	l->options = o;
	l->list[LISTENER_LAN] = l->lan.server;
	l->list[LISTENER_COUNTER] = l->counter.server;
	http.host = o->http.host;
	http.port = o->http.port;
	http.advertised_host = o->counter_domain;
	http.has_public_proxy = http.has_hsts = o->counter_domain != NULL;
	if (r == 0)
		r = open_one(&l->list[LISTENER_HTTP], loop, "http_listen", &http, handler, err);
	socket.socket_path = o->socket_path;
	if (r == 0 && o->socket_path != NULL)
		r = open_one(&l->list[LISTENER_SOCKET], loop, "http_socket", &socket, handler, err);
	if (r == 0)
		write_endpoints(l, o, site->data_dir);
	return r;
}

static bool renew(struct tls_listener *l, const struct listeners_options *o,
		  const struct config_tls *at, const struct listeners_site *site)
{
	char subject[SUBJECT_BYTES];
	struct tls_listener_options tls = tls_options(o, at, site, subject);

	tls.is_fingerprint_known = true; /* it may just have been shown with a pairing code */
	return l->server != NULL && tls_listener_renew(l, &tls);
}

void listeners_renew(struct listeners *l, const struct listeners_site *site)
{
	const struct listeners_options *o = l->options;

	if (renew(&l->lan, o, &o->lan, site))
		write_endpoints(l, o, site->data_dir);
	(void)renew(&l->counter, o, &o->counter, site);
}

const struct tls_listener *listeners_for_counter(const struct listeners *l)
{
	return l->counter.server != NULL ? &l->counter : &l->lan;
}

void listeners_close(struct listeners *l)
{
	tls_listener_close(&l->lan);
	tls_listener_close(&l->counter);
	l->list[LISTENER_LAN] = l->list[LISTENER_COUNTER] = NULL;
	for (size_t i = 0; i < LISTENERS_MAX; i++) {
		http_server_destroy(l->list[i]);
		l->list[i] = NULL;
	}
}

void listeners_drain(struct listeners *l)
{
	for (size_t i = 0; i < LISTENERS_MAX; i++)
		if (l->list[i] != NULL)
			http_server_drain(l->list[i]);
}

unsigned listeners_pending(const struct listeners *l)
{
	unsigned n = 0;

	for (size_t i = 0; i < LISTENERS_MAX; i++)
		if (l->list[i] != NULL)
			n += http_server_pending(l->list[i]);
	return n;
}

uint16_t listeners_port(const struct listeners *l)
{
	return http_server_port(l->list[LISTENER_HTTP]);
}
