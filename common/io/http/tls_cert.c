#include "common/io/http/tls_cert.h"

#include <arpa/inet.h>
#include <errno.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/file.h"
#include "common/io/http/tls_internal.h"
#include "common/io/keys.h"

#define PEM_MAX_BYTES 16384
#define CHAIN_MAX 8
#define SERIAL_BYTES 16
#define YEARS_S (3652 * TLS_DAY_S)
#define RENEW_MS (365 * TLS_DAY_S * 1000)

_Static_assert(TLS_CERT_ERROR_BYTES == KEYS_WHY_BYTES, "errors of key files fit");

static int gnutls_failed(char *err, const char *what, int code)
{
	snprintf(err, TLS_CERT_ERROR_BYTES, "%s: %s", what, gnutls_strerror(code));
	return ERR_INVALID;
}

static int out_of_memory(char *err)
{
	snprintf(err, TLS_CERT_ERROR_BYTES, "out of memory");
	return ERR_IO;
}

/* Copy GnuTLS's text, with a NUL behind it; wipe and free the original. NULL: no memory. */
static char *take_text(gnutls_datum_t *d)
{
	char *text = malloc((size_t)d->size + 1);

	if (text != NULL) {
		memcpy(text, d->data, d->size);
		text[d->size] = '\0';
	}
	sodium_memzero(d->data, d->size);
	gnutls_free(d->data);
	return text;
}

/* ---- making ---- */

static int generate_key(char **ret_pem, char *err)
{
	gnutls_x509_privkey_t key = NULL;
	gnutls_datum_t pem = { NULL, 0 };
	int r = gnutls_x509_privkey_init(&key);

	if (r == 0)
		r = gnutls_x509_privkey_generate2(key, GNUTLS_PK_ECDSA,
						  GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1),
						  0, NULL, 0);
	if (r == 0)
		r = gnutls_x509_privkey_export2(key, GNUTLS_X509_FMT_PEM, &pem);
	gnutls_x509_privkey_deinit(key);
	if (r != 0)
		return gnutls_failed(err, "cannot make a TLS key", r);
	*ret_pem = take_text(&pem);
	return *ret_pem != NULL ? 0 : out_of_memory(err);
}

gnutls_x509_subject_alt_name_t tls_name_bytes(const char *name, uint8_t address[16],
					      gnutls_datum_t *ret)
{
	*ret = (gnutls_datum_t){ address, 4 };
	if (inet_pton(AF_INET, name, address) == 1)
		return GNUTLS_SAN_IPADDRESS;
	ret->size = 16;
	if (inet_pton(AF_INET6, name, address) == 1)
		return GNUTLS_SAN_IPADDRESS;
	*ret = (gnutls_datum_t){ (void *)(uintptr_t)name, (unsigned)strlen(name) };
	return GNUTLS_SAN_DNSNAME;
}

int tls_set_names(gnutls_x509_crt_t crt, const char *const *names)
{
	int r = gnutls_x509_crt_set_basic_constraints(crt, 0, -1);

	for (; r == 0 && *names != NULL; names++) {
		uint8_t address[16];
		gnutls_datum_t bytes;
		gnutls_x509_subject_alt_name_t type = tls_name_bytes(*names, address, &bytes);

		r = gnutls_x509_crt_set_subject_alt_name(crt, type, bytes.data, bytes.size,
							 GNUTLS_FSAN_APPEND);
	}
	return r == 0 ? gnutls_x509_crt_set_key_usage(crt, GNUTLS_KEY_DIGITAL_SIGNATURE) : r;
}

int tls_fill_in(gnutls_x509_crt_t crt, gnutls_x509_privkey_t key, const char *common_name,
		int64_t begins_s, int64_t expires_s)
{
	uint8_t serial[SERIAL_BYTES];
	int r = gnutls_x509_crt_set_version(crt, 3);

	randombytes_buf(serial, sizeof(serial));
	serial[0] = (serial[0] & 0x7f) | 0x40; /* positive, without a leading zero */
	if (r == 0)
		r = gnutls_x509_crt_set_serial(crt, serial, sizeof(serial));
	if (r == 0)
		r = gnutls_x509_crt_set_activation_time(crt, (time_t)begins_s);
	if (r == 0)
		r = gnutls_x509_crt_set_expiration_time(crt, (time_t)expires_s);
	if (r == 0)
		r = gnutls_x509_crt_set_dn_by_oid(crt, GNUTLS_OID_X520_COMMON_NAME, 0, common_name,
						  (unsigned)strlen(common_name));
	if (r == 0)
		r = gnutls_x509_crt_set_key_purpose_oid(crt, GNUTLS_KP_TLS_WWW_SERVER, 0);
	return r == 0 ? gnutls_x509_crt_set_key(crt, key) : r;
}

int tls_import_key(const char *pem, gnutls_x509_privkey_t *ret)
{
	const gnutls_datum_t text = { (void *)(uintptr_t)pem, (unsigned)strlen(pem) };
	int r = gnutls_x509_privkey_init(ret);

	return r == 0 ? gnutls_x509_privkey_import2(*ret, &text, GNUTLS_X509_FMT_PEM, NULL, 0) : r;
}

int tls_write_certificate(const char *dir, const char *file, gnutls_x509_crt_t crt, int made,
			  char **ret_pem, char *err)
{
	gnutls_datum_t pem = { NULL, 0 };
	int r = made == 0 ? gnutls_x509_crt_export2(crt, GNUTLS_X509_FMT_PEM, &pem) : made;
	char *text;

	if (r != 0) {
		snprintf(err, TLS_CERT_ERROR_BYTES, "cannot make a certificate for %s: %s", file,
			 gnutls_strerror(r));
		return ERR_INVALID;
	}
	text = take_text(&pem);
	if (text == NULL)
		return out_of_memory(err);
	r = file_write(dir, file, text, strlen(text), 0644);
	if (r == 0) {
		*ret_pem = text;
		return 0;
	}
	snprintf(err, TLS_CERT_ERROR_BYTES, "cannot write %.300s/%s: %s", dir, file,
		 strerror(errno));
	free(text);
	return r;
}

static int create_certificate(const char *dir, const char *const *names, int64_t wall_ms,
			      struct tls_cert *c, char *err)
{
	int64_t now = wall_ms / 1000 > TLS_NOT_BEFORE_S ? wall_ms / 1000 : TLS_NOT_BEFORE_S;
	gnutls_x509_privkey_t key = NULL;
	gnutls_x509_crt_t crt = NULL;
	int r = tls_import_key(c->key, &key);

	if (r == 0)
		r = gnutls_x509_crt_init(&crt);
	if (r == 0)
		r = tls_fill_in(crt, key, names[0], TLS_NOT_BEFORE_S, now + YEARS_S);
	if (r == 0)
		r = tls_set_names(crt, names);
	if (r == 0)
		r = gnutls_x509_crt_sign2(crt, crt, key, GNUTLS_DIG_SHA256, 0);
	r = tls_write_certificate(dir, TLS_CERT_FILE, crt, r, &c->certificate, err);
	gnutls_x509_crt_deinit(crt);
	gnutls_x509_privkey_deinit(key);
	return r;
}

/* ---- reading ---- */

static void format_fingerprint(const uint8_t hash[32], char ret[TLS_FINGERPRINT_BYTES])
{
	for (size_t i = 0; i < 32; i++)
		snprintf(ret + 3 * i, 4, i < 31 ? "%02x:" : "%02x", hash[i]);
}

static int describe(gnutls_x509_crt_t crt, struct tls_cert *c)
{
	uint8_t hash[32];
	size_t size = sizeof(hash);
	int r = gnutls_x509_crt_get_fingerprint(crt, GNUTLS_DIG_SHA256, hash, &size);

	if (r != 0)
		return r;
	format_fingerprint(hash, c->fingerprint);
	size = sizeof(hash);
	r = gnutls_x509_crt_get_key_id(crt, GNUTLS_KEYID_USE_SHA256, hash, &size);
	if (r != 0)
		return r;
	strcpy(c->pin, "sha256//");
	sodium_bin2base64(c->pin + 8, sizeof(c->pin) - 8, hash, sizeof(hash),
			  sodium_base64_VARIANT_ORIGINAL);
	c->begins_ms = (int64_t)gnutls_x509_crt_get_activation_time(crt) * 1000;
	c->expires_ms = (int64_t)gnutls_x509_crt_get_expiration_time(crt) * 1000;
	return 0;
}

/* Whether we made the certificate: it signs itself, and its only name is our subject. */
static bool is_ours(gnutls_x509_crt_t crt, const char *subject)
{
	char dn[256], own[256];
	size_t size = sizeof(dn);

	snprintf(own, sizeof(own), "CN=%s", subject);
	return gnutls_x509_crt_check_issuer(crt, crt) != 0 &&
	       gnutls_x509_crt_get_dn(crt, dn, &size) == 0 && strcmp(dn, own) == 0;
}

int tls_import_first(const char *pem, gnutls_x509_crt_t *ret)
{
	const gnutls_datum_t text = { (void *)(uintptr_t)pem, (unsigned)strlen(pem) };
	gnutls_x509_crt_t list[CHAIN_MAX];
	unsigned n = CHAIN_MAX;
	int r = gnutls_x509_crt_list_import(list, &n, &text, GNUTLS_X509_FMT_PEM,
					    GNUTLS_X509_CRT_LIST_IMPORT_FAIL_IF_EXCEED);

	if (r < 0)
		return r;
	for (unsigned i = 1; i < n; i++)
		gnutls_x509_crt_deinit(list[i]);
	if (n == 0)
		return GNUTLS_E_NO_CERTIFICATE_FOUND;
	*ret = list[0];
	return 0;
}

/* Check that the key belongs to the certificate. */
static int check_pair(const struct tls_cert *c)
{
	const gnutls_datum_t crt = { (void *)c->certificate, (unsigned)strlen(c->certificate) };
	const gnutls_datum_t key = { (void *)c->key, (unsigned)strlen(c->key) };
	gnutls_certificate_credentials_t credentials;
	int r = gnutls_certificate_allocate_credentials(&credentials);

	if (r != 0)
		return r;
	r = gnutls_certificate_set_x509_key_mem(credentials, &crt, &key, GNUTLS_X509_FMT_PEM);
	gnutls_certificate_free_credentials(credentials);
	return r < 0 ? r : 0;
}

int tls_describe(struct tls_cert *c)
{
	gnutls_x509_crt_t crt = NULL;
	int r = tls_import_first(c->certificate, &crt);

	if (r == 0)
		r = describe(crt, c);
	gnutls_x509_crt_deinit(crt);
	return r == 0 ? check_pair(c) : r;
}

static int judge(struct tls_cert *c, const char *dir, const char *subject, char *err)
{
	gnutls_x509_crt_t crt = NULL;
	int r = tls_describe(c);

	if (r == 0)
		r = tls_import_first(c->certificate, &crt);
	if (r == 0) {
		c->is_ours = is_ours(crt, subject);
		gnutls_x509_crt_deinit(crt);
		return 0;
	}
	snprintf(err, TLS_CERT_ERROR_BYTES,
		 "%.200s: %s and %s cannot be used: %s. Restore them; or remove both to get new "
		 "ones, then give every till the new fingerprint",
		 dir, TLS_KEY_FILE, TLS_CERT_FILE, gnutls_strerror(r));
	return ERR_INVALID;
}

static int read_key(const char *path, struct tls_cert *c, char *err)
{
	char text[PEM_MAX_BYTES];
	int r = key_file_read(path, text, sizeof(text), err);

	if (r < 0)
		return r;
	c->key = strdup(text);
	sodium_memzero(text, sizeof(text));
	return c->key != NULL ? 0 : out_of_memory(err);
}

/* The certificate is public, so we accept any file mode. */
int tls_read_certificate(const char *dir, const char *file, char **ret_pem, char *err)
{
	char text[PEM_MAX_BYTES + 1];
	size_t len;
	int r = file_read(dir, file, text, PEM_MAX_BYTES, &len);

	if (r < 0) {
		snprintf(err, TLS_CERT_ERROR_BYTES, "%.300s/%s: %s", dir, file,
			 r == ERR_FULL ? "too long for a certificate" : strerror(errno));
		return r;
	}
	text[len] = '\0';
	*ret_pem = strdup(text);
	return *ret_pem != NULL ? 0 : out_of_memory(err);
}

static int create_key(const char *path, struct tls_cert *c, char *err)
{
	int r = generate_key(&c->key, err);

	return r == 0 ? key_file_write(path, c->key, strlen(c->key), err) : r;
}

/* There is a certificate without its key (C2). */
static int key_is_gone(const char *dir, char *err)
{
	snprintf(err, TLS_CERT_ERROR_BYTES,
		 "%.200s: %s is gone, but tills know its %s. Restore it; or remove %s to get new "
		 "ones, then give every till the new fingerprint",
		 dir, TLS_KEY_FILE, TLS_CERT_FILE, TLS_CERT_FILE);
	return ERR_NOT_FOUND;
}

int tls_read_pair(const char *dir, const char *key_file, const char *cert_file, struct tls_cert *c,
		  char *err)
{
	int r = tls_read_certificate(dir, cert_file, &c->certificate, err);
	char path[4200];

	if (r < 0 && r != ERR_NOT_FOUND)
		return r;
	snprintf(path, sizeof(path), "%s/%s", dir, key_file);
	r = read_key(path, c, err);
	if (r == ERR_NOT_FOUND && c->certificate == NULL) {
		r = create_key(path, c, err);
		FAULT_POINT("tls.after_key");
	}
	return r;
}

/* Read both files, or make those that we may make (C1, C2). */
static int read_or_create(const char *dir, const char *const *names, int64_t wall_ms,
			  struct tls_cert *c, char *err)
{
	int r = tls_read_pair(dir, TLS_KEY_FILE, TLS_CERT_FILE, c, err);

	if (r == ERR_NOT_FOUND)
		return key_is_gone(dir, err);
	if (r < 0 || c->certificate != NULL)
		return r;
	return create_certificate(dir, names, wall_ms, c, err);
}

static bool needs_successor(const struct tls_cert *c, const struct tls_cert_options *o)
{
	return c->is_ours && o->wall_ms != 0 &&
	       (c->expires_ms < o->wall_ms + RENEW_MS ||
		(c->begins_ms > o->wall_ms && !o->is_fingerprint_known));
}

/* Replace the certificate (C4). If that fails, for example because the disk is full, the old one
 * serves on, and we try again later. */
static void renew(const char *dir, const struct tls_cert_options *o, struct tls_cert *c)
{
	char err[TLS_CERT_ERROR_BYTES];
	struct tls_cert next = { .key = strdup(c->key) };
	int r = next.key != NULL ? create_certificate(dir, o->names, o->wall_ms, &next, err) :
				   ERR_IO;

	if (r == 0)
		r = judge(&next, dir, o->names[0], err);
	if (r < 0) {
		tls_cert_finish(&next);
		return;
	}
	tls_cert_finish(c);
	*c = next;
	c->is_renewed = true;
}

int tls_cert_open(const char *dir, const struct tls_cert_options *o, struct tls_cert *ret,
		  char *err)
{
	struct tls_cert c = { .key = NULL };
	int r = read_or_create(dir, o->names, o->wall_ms, &c, err);

	if (r == 0)
		r = judge(&c, dir, o->names[0], err);
	if (r == 0 && needs_successor(&c, o))
		renew(dir, o, &c);
	if (r == 0)
		*ret = c;
	else
		tls_cert_finish(&c);
	return r;
}

bool tls_cert_renew(const char *dir, const struct tls_cert_options *o, struct tls_cert *c)
{
	struct tls_cert kept = { .key = NULL };
	char err[TLS_CERT_ERROR_BYTES];

	c->is_renewed = false;
	if (needs_successor(c, o) &&
	    tls_read_certificate(dir, TLS_CERT_FILE, &kept.certificate, err) == 0 &&
	    strcmp(kept.certificate, c->certificate) == 0)
		renew(dir, o, c);
	tls_cert_finish(&kept);
	return c->is_renewed;
}

bool tls_cert_has_name(const struct tls_cert *c, const char *name)
{
	gnutls_x509_crt_t crt;
	bool has;

	if (tls_import_first(c->certificate, &crt) != 0)
		return false;
	has = gnutls_x509_crt_check_hostname2(crt, name, 0) != 0;
	gnutls_x509_crt_deinit(crt);
	return has;
}

void tls_cert_finish(struct tls_cert *c)
{
	if (c->key != NULL)
		sodium_memzero(c->key, strlen(c->key));
	free(c->key);
	free(c->certificate);
	memset(c, 0, sizeof(*c));
}
