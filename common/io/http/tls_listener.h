/* Opens a daemon's HTTPS listener, for clients on other machines.
 *
 * The listener uses the daemon's own certificate (tls_cert.h). The first start creates the
 * certificate, and later starts reuse it. With `has_ca`, the listener shows the certificate of the
 * daemon's CA instead (tls_ca.h), unless an administrator has installed one. If that fails, it still opens.
 */
#ifndef TRIB_IO_TLS_LISTENER_H
#define TRIB_IO_TLS_LISTENER_H

#include "common/io/config/config_http.h"
#include "common/io/http/http_server.h"
#include "common/io/http/tls_cert.h"

#define TLS_LISTENER_ERROR_BYTES 640
#define TLS_LISTENER_URL_BYTES 300
#define TLS_LISTENER_JSON_BYTES 400

enum tls_ca_state {
	TLS_CA_UNUSED,
	TLS_CA_NOT_PRIVATE, /* the CA may not certify the name by which others reach us */
	TLS_CA_FAILED, /* each renewal tries again */
	TLS_CA_OK,
};

struct tls_listener { /* zeroed: not open */
	struct http_server *server;
	struct tls_cert certificate;
	enum tls_ca_state ca_state;
	struct tls_cert ca; /* zeroed until the CA has issued `certificate` */
	char ca_failure[TLS_CERT_ERROR_BYTES]; /* why it is TLS_CA_FAILED */
	bool lacks_name; /* the certificate lacks the name by which others reach us */
	char url[TLS_LISTENER_URL_BYTES]; /* or "" */
	const char *address; /* borrowed; NULL: on all, or not open */
};

struct tls_listener_options { /* all borrowed for the listener's lifetime */
	const char *key; /* the setting's name, for error texts */
	const struct config_tls *at; /* is set */
	const char *data_dir;
	const char *subject; /* the certificate's, such as "store-0101" */
	int64_t wall_ms; /* 0: not known */
	bool is_fingerprint_known; /* as in tls_cert.h */
	bool has_ca;
	const char *const *other_names; /* with has_ca: NULL-ended, for the CA to certify too */
};

/* Listen. `http` has neither address nor TLS. Call tls_listener_close() after a failure, too; err
 * (TLS_LISTENER_ERROR_BYTES) then has one line. */
int MUST_CHECK tls_listener_open(struct tls_listener *l, struct ev_loop *loop,
				 const struct tls_listener_options *options,
				 struct http_server_options http,
				 const struct http_handler *handler, char *err);
void tls_listener_close(struct tls_listener *l);

/* Renew the certificate if that is due (C4, C7), and use the new one. True: the fingerprint has
 * changed. */
bool tls_listener_renew(struct tls_listener *l, const struct tls_listener_options *options);

/* Write what endpoints.json says of the listener: "https":"URL","tls_pin":"sha256//...", with a comma at
 * the end, or nothing where it is not open. Returns buf. */
const char *tls_listener_json(const struct tls_listener *l, char buf[TLS_LISTENER_JSON_BYTES]);

/* Whether the daemon may start while this machine lacks the address. It may once there is a
 * certificate: a store must be able to sell on its own host while its network is down. The first
 * start makes the certificate, which needs the right address. */
bool tls_listener_may_lack_address(const char *data_dir);

/* Whether this machine lacks the listener's address now. */
bool tls_listener_lacks_address(const struct tls_listener *l);

#endif
