#include "common/io/http/tls_listener.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/http/tls_ca.h"
#include "common/io/log.h"

#define NAMES 4
#define EXPIRES_SOON_MS (30 * INT64_C(24) * 3600 * 1000)

bool tls_listener_may_lack_address(const char *data_dir)
{
	char path[4200];

	snprintf(path, sizeof(path), "%s/" TLS_CERT_FILE, data_dir);
	return access(path, F_OK) == 0;
}

bool tls_listener_lacks_address(const struct tls_listener *l)
{
	char why[HTTP_ERROR_BYTES];

	return l->address != NULL && http_server_try(l->address, 0, why) < 0 &&
	       errno == EADDRNOTAVAIL;
}

static int refuse(const struct tls_listener_options *o, const char *why, int r, char *err)
{
	snprintf(err, TLS_LISTENER_ERROR_BYTES, "%s: %s", o->key, why);
	return r;
}

/* The host that others connect to. */
static const char *reached_at(const struct tls_listener_options *o)
{
	return o->at->advertise != NULL ? o->at->advertise : o->at->at.host;
}

/* Check that we can bind the address before we make a certificate for it: one for a wrong address
 * would be kept. */
static int try_address(const struct tls_listener_options *o, char *err)
{
	char why[HTTP_ERROR_BYTES];
	struct log_value v;
	int r = http_server_try(o->at->at.host, o->at->at.port, why);

	if (r == 0)
		return 0;
	if (errno != EADDRNOTAVAIL || !tls_listener_may_lack_address(o->data_dir))
		return refuse(o, why, r, err);
	log_event(LOG_LEVEL_WARNING, "lan_address_missing", "why=%s", log_quote(&v, why));
	return 0;
}

/* The result borrows `names`, which is zeroed. */
static struct tls_cert_options cert_options(const struct tls_listener_options *o,
					    const char *names[NAMES])
{
	names[0] = o->subject;
	names[1] = reached_at(o);
	if (!o->at->is_every && o->at->advertise != NULL)
		names[2] = o->at->at.host;
	return (struct tls_cert_options){ .names = names,
					  .wall_ms = o->wall_ms,
					  .is_fingerprint_known = o->is_fingerprint_known };
}

static void note_certificate(struct tls_listener *l, const struct tls_listener_options *o)
{
	if (l->certificate.is_renewed)
		log_event(LOG_LEVEL_NOTICE, "tls_certificate_renewed",
			  "pin=%s fingerprint=%s why=\"only callers that know the old fingerprint "
			  "need the new one\"",
			  l->certificate.pin, l->certificate.fingerprint);
	l->lacks_name = !tls_cert_has_name(&l->certificate, reached_at(o));
	if (l->lacks_name)
		log_event(LOG_LEVEL_WARNING, "tls_name_missing",
			  "name=%s why=\"only callers that pin the certificate will trust it\" "
			  "remedy=\"remove tls.key and tls.crt, restart, and give every caller the "
			  "new fingerprint\"",
			  reached_at(o));
	if (o->wall_ms != 0 && l->certificate.expires_ms < o->wall_ms + EXPIRES_SOON_MS)
		log_event(
			LOG_LEVEL_WARNING, "tls_certificate_expires", "in_days=%lld",
			(long long)((l->certificate.expires_ms - o->wall_ms) / (24 * 3600 * 1000)));
}

/* Let the CA certify the key. True: the listener's certificate is now another. */
static bool certify(struct tls_listener *l, const struct tls_listener_options *o)
{
	const char *names[TLS_CA_NAMES_MAX + 2] = { NULL };
	const struct tls_cert_options options = cert_options(o, names);
	struct log_value v;
	size_t n = 0;
	int r;

	while (names[n] != NULL)
		n++;
	for (const char *const *name = o->other_names; *name != NULL && n <= TLS_CA_NAMES_MAX;
	     name++)
		names[n++] = *name;
	r = tls_ca_certify(o->data_dir, &options, &l->ca, &l->certificate, l->ca_failure);
	if (r < 0 && l->ca_state != TLS_CA_FAILED)
		log_event(LOG_LEVEL_ERROR, "tls_ca_failed", "why=%s", log_quote(&v, l->ca_failure));
	l->ca_state = r < 0 ? TLS_CA_FAILED : TLS_CA_OK;
	return r > 0;
}

static int open_certificate(struct tls_listener *l, const struct tls_listener_options *o, char *err)
{
	const char *names[NAMES] = { NULL };
	const struct tls_cert_options options = cert_options(o, names);
	char why[TLS_CERT_ERROR_BYTES];
	int r = tls_cert_open(o->data_dir, &options, &l->certificate, why);

	if (r < 0)
		return refuse(o, why, r, err);
	if (o->has_ca && l->certificate.is_ours) {
		l->ca_state = TLS_CA_NOT_PRIVATE;
		if (tls_ca_permits(reached_at(o)))
			(void)certify(l, o);
	}
	note_certificate(l, o);
	return 0;
}

bool tls_listener_renew(struct tls_listener *l, const struct tls_listener_options *o)
{
	const char *names[NAMES] = { NULL };
	const struct tls_cert_options options = cert_options(o, names);
	bool is_certified = l->ca_state == TLS_CA_OK || l->ca_state == TLS_CA_FAILED;

	if (is_certified ? !certify(l, o) : !tls_cert_renew(o->data_dir, &options, &l->certificate))
		return false;
	note_certificate(l, o);
	if (http_server_set_certificate(l->server, l->certificate.key, l->certificate.certificate) <
	    0)
		log_event(LOG_LEVEL_ERROR, "tls_successor_not_shown", "remedy=restart");
	return true;
}

int tls_listener_open(struct tls_listener *l, struct ev_loop *loop,
		      const struct tls_listener_options *o, struct http_server_options http,
		      const struct http_handler *handler, char *err)
{
	char why[HTTP_ERROR_BYTES];
	int r = try_address(o, err);

	if (r == 0)
		r = open_certificate(l, o, err);
	if (r < 0)
		return r;
	http.host = o->at->at.host;
	http.port = o->at->at.port;
	http.awaits_address = true;
	http.advertised_host = o->at->advertise;
	http.tls_key = l->certificate.key;
	http.tls_certificate = l->certificate.certificate;
	r = http_server_create(loop, &http, handler, &l->server, why);
	if (r < 0)
		return refuse(o, why, r, err);
	l->address = o->at->is_every ? NULL : o->at->at.host;
	http_format_url(l->url, sizeof(l->url), "https", reached_at(o),
			http_server_port(l->server));
	log_event(LOG_LEVEL_NOTICE, "listening_with_tls", "url=%s fingerprint=%s", l->url,
		  l->certificate.fingerprint);
	return 0;
}

void tls_listener_close(struct tls_listener *l)
{
	http_server_destroy(l->server);
	tls_cert_finish(&l->certificate);
	tls_cert_finish(&l->ca);
	*l = (struct tls_listener){ .server = NULL };
}

const char *tls_listener_json(const struct tls_listener *l, char buf[TLS_LISTENER_JSON_BYTES])
{
	buf[0] = '\0';
	if (l->server != NULL) /* a URL and a pin need no escapes */
		snprintf(buf, TLS_LISTENER_JSON_BYTES, "\"https\":\"%s\",\"tls_pin\":\"%s\",",
			 l->url, l->certificate.pin);
	return buf;
}
