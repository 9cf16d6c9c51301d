/* What tls_cert.c shares with tls_ca.c. Functions with `err` return 0 or ERR_*, and put one line into it
 * (TLS_CERT_ERROR_BYTES). The others return GnuTLS's codes. PEM texts are malloc'ed. */
#ifndef TRIB_IO_TLS_INTERNAL_H
#define TRIB_IO_TLS_INTERNAL_H

#include <gnutls/x509.h>

#include "common/io/http/tls_cert.h"

#define TLS_DAY_S ((int64_t)24 * 3600)
#define TLS_NOT_BEFORE_S ((int64_t)1767225600) /* 2026: a clock that says less is wrong */

/* Read both files of dir into c->key and c->certificate. A missing certificate stays NULL, and its key is
 * then made if that is missing too (C1). ERR_NOT_FOUND: there is a certificate without its key (C2). */
int MUST_CHECK tls_read_pair(const char *dir, const char *key_file, const char *cert_file,
			     struct tls_cert *c, char *err);

int MUST_CHECK tls_read_certificate(const char *dir, const char *file, char **ret_pem, char *err);

/* Write a signed certificate to dir/file. If `made` is an error of GnuTLS, only report that. */
int MUST_CHECK tls_write_certificate(const char *dir, const char *file, gnutls_x509_crt_t crt,
				     int made, char **ret_pem, char *err);

/* The caller deinitialises *ret, also after a failure. */
int tls_import_key(const char *pem, gnutls_x509_privkey_t *ret);
int tls_import_first(const char *pem, gnutls_x509_crt_t *ret);

/* Set what all our certificates have: the key, a common name, the validity, a serial number, and the purpose
 * of serving TLS. */
int tls_fill_in(gnutls_x509_crt_t crt, gnutls_x509_privkey_t key, const char *common_name,
		int64_t begins_s, int64_t expires_s);

/* Make it a server's certificate for these NULL-ended host names and numeric addresses. */
int tls_set_names(gnutls_x509_crt_t crt, const char *const *names);

/* The type of a host name or numeric address, and its bytes, which are in `address` or are the name's. */
gnutls_x509_subject_alt_name_t tls_name_bytes(const char *name, uint8_t address[16],
					      gnutls_datum_t *ret);

/* Set the fingerprint, pin and dates of c from its certificate, and check that the key belongs to it. */
int tls_describe(struct tls_cert *c);

#endif
