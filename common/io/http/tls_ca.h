/* Keeps a host's own certificate authority (CA), and lets it certify the host's TLS key.
 *
 * Android and iOS cannot trust the self-signed certificate of tls_cert.h: they install only a CA, and iOS refuses
 * a server's certificate that lasts more than 825 days. The files are beside tls.key:
 *
 *   ca.key       the CA's private key, mode 0600; written first
 *   ca.crt       the CA's certificate, which devices install
 *   issued.crt   the certificate that the CA has issued for tls.key
 *
 * Invariants
 *   C5  The CA can certify only private addresses and names below .local, and only for TLS servers. So a
 *       thief of ca.key cannot pose as a site of the Internet.
 *   C6  The daemon never replaces ca.crt, because devices have installed it.
 *   C7  It replaces issued.crt if that lacks a name, is for another key or of another CA, has not begun, or
 *       expires soon. tls.key and tls.crt never change by this.
 */
#ifndef TRIB_IO_TLS_CA_H
#define TRIB_IO_TLS_CA_H

#include "common/io/http/tls_cert.h"

#define TLS_CA_KEY_FILE "ca.key"
#define TLS_CA_CERT_FILE "ca.crt"
#define TLS_ISSUED_FILE "issued.crt"
#define TLS_CA_NAMES_MAX 40

/* Whether the CA may certify this host name or numeric address (C5). */
bool tls_ca_permits(const char *name);

/* Read or make dir's CA, and its certificate for the key of *c, which is valid for 800 days. It has the name
 * SUBJECT.local, and those of the other names, at most TLS_CA_NAMES_MAX, that the CA permits.
 *
 * *ca, which is open or zeroed, gets the CA's certificate without its key. If *c has another certificate, it gets
 * this one, and the result is 1. c->is_renewed says that the certificate was issued just now.
 * ERR_NOT_FOUND, ERR_DENIED, ERR_INVALID, ERR_IO, with one line in err (TLS_CERT_ERROR_BYTES); both then stay. */
int MUST_CHECK tls_ca_certify(const char *dir, const struct tls_cert_options *options,
			      struct tls_cert *ca, struct tls_cert *c, char *err);

#endif
