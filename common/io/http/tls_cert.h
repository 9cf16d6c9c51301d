/* Creates, loads and renews the self-signed TLS certificate of a listener.
 *
 * A till trusts the certificate by its fingerprint, which the till receives when it is paired. So
 * the certificate is created once and then kept, in two files:
 *
 *   tls.key   private key (ECDSA P-256), PEM, mode 0600; written first
 *   tls.crt   certificate, PEM, mode 0644
 *
 * Invariants
 *   C1  If there is a key without a certificate, the daemon creates the certificate. A crash
 *       between writing the two files leaves this state.
 *   C2  If there is a certificate without its key, the daemon never replaces it, because tills know
 *       its fingerprint.
 *   C3  An administrator may replace both files. The key must belong to the certificate.
 *   C4  The daemon renews a certificate that it created when the last year of validity begins. The
 *       key stays the same, so `pin` stays and `fingerprint` changes. It also renews a certificate
 *       whose validity begins in the future, if no till can know its fingerprint yet. Older
 *       versions created such certificates while the clock was ahead.
 */
#ifndef TRIB_IO_TLS_CERT_H
#define TRIB_IO_TLS_CERT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

#define TLS_KEY_FILE "tls.key"
#define TLS_CERT_FILE "tls.crt"
#define TLS_FINGERPRINT_BYTES 96 /* 32 pairs of hex digits, colons, NUL */
#define TLS_PIN_BYTES 56 /* "sha256//", base64 of 32 bytes, NUL */
#define TLS_CERT_ERROR_BYTES 512

struct tls_cert { /* finish with tls_cert_finish */
	char *key; /* PEM, owned */
	char *certificate; /* PEM, owned; ours first, then maybe those that signed it */
	char fingerprint[TLS_FINGERPRINT_BYTES]; /* SHA-256 of the certificate: "0a:1b:..." */
	char pin[TLS_PIN_BYTES]; /* SHA-256 of its public key, as curl's --pinnedpubkey takes it */
	int64_t begins_ms, expires_ms;
	bool is_ours; /* made by tls_cert_open() */
	bool is_renewed; /* just now (C4) */
};

struct tls_cert_options { /* borrowed for the call */
	const char *const *names;
	int64_t wall_ms; /* 0: the time is not known, so nothing is renewed */
	bool is_fingerprint_known; /* tills may know the present certificate by its fingerprint */
};

/* Read dir's certificate, or make it for these names, which end with NULL: first the subject, which
 * is also a DNS name, then host names and numeric addresses. A new one is valid for ten years from
 * now, and its validity always begins on the same, long-ago day, so it is valid even if the clock
 * is wrong.
 * ERR_NOT_FOUND (C2), ERR_DENIED, ERR_INVALID, ERR_IO, with one line in err
 * (TLS_CERT_ERROR_BYTES). */
int MUST_CHECK tls_cert_open(const char *dir, const struct tls_cert_options *options,
			     struct tls_cert *ret, char *err);

/* Renew an open certificate if that is due (C4), and if nobody has put another one into dir
 * meanwhile. True: *c is now the new certificate. */
bool tls_cert_renew(const char *dir, const struct tls_cert_options *options, struct tls_cert *c);

/* Whether the certificate is valid for this host name or numeric address. */
bool tls_cert_has_name(const struct tls_cert *c, const char *name);

void tls_cert_finish(struct tls_cert *c);

#endif
