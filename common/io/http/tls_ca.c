#include "common/io/http/tls_ca.h"

#include <assert.h>
#include <gnutls/x509-ext.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/http/tls_internal.h"
#include "common/io/xalloc.h"

#define CA_S (30 * 365 * TLS_DAY_S)
#define ISSUED_S (800 * TLS_DAY_S)
#define RENEW_MS (90 * TLS_DAY_S * 1000)
#define COMMON_NAME_BYTES 65
#define KEY_ID_BYTES 20

/* C5. The caller deinitialises *ret if it is set. */
static int make_constraints(gnutls_x509_name_constraints_t *ret)
{
	static const char *const networks[] = { "10.0.0.0/8",  "172.16.0.0/12", "192.168.0.0/16",
						"127.0.0.0/8", "fc00::/7",      "::1/128" };
	static unsigned char domain[] = "local";
	const gnutls_datum_t local = { domain, sizeof(domain) - 1 };
	int r = gnutls_x509_name_constraints_init(ret);

	if (r == 0)
		r = gnutls_x509_name_constraints_add_permitted(*ret, GNUTLS_SAN_DNSNAME, &local);
	for (size_t i = 0; r == 0 && i < sizeof(networks) / sizeof(networks[0]); i++) {
		gnutls_datum_t network = { NULL, 0 };

		r = gnutls_x509_cidr_to_rfc5280(networks[i], &network);
		if (r == 0)
			r = gnutls_x509_name_constraints_add_permitted(*ret, GNUTLS_SAN_IPADDRESS,
								       &network);
		gnutls_free(network.data);
	}
	return r;
}

bool tls_ca_permits(const char *name)
{
	gnutls_x509_name_constraints_t constraints = NULL;
	uint8_t address[16];
	gnutls_datum_t bytes;
	gnutls_x509_subject_alt_name_t type = tls_name_bytes(name, address, &bytes);
	bool is_permitted = make_constraints(&constraints) == 0 &&
			    gnutls_x509_name_constraints_check(constraints, type, &bytes) != 0;

	if (constraints != NULL)
		gnutls_x509_name_constraints_deinit(constraints);
	return is_permitted;
}

/* Strict clients want the ids of both keys. */
static int sign(gnutls_x509_crt_t crt, gnutls_x509_crt_t issuer, gnutls_x509_privkey_t issuer_key)
{
	uint8_t id[KEY_ID_BYTES];
	size_t size = sizeof(id);
	int r = gnutls_x509_crt_get_key_id(crt, 0, id, &size);

	if (r == 0)
		r = gnutls_x509_crt_set_subject_key_id(crt, id, size);
	if (r == 0)
		r = gnutls_x509_crt_get_key_id(issuer, 0, id, &size);
	if (r == 0)
		r = gnutls_x509_crt_set_authority_key_id(crt, id, size);
	return r == 0 ? gnutls_x509_crt_sign2(crt, issuer, issuer_key, GNUTLS_DIG_SHA256, 0) : r;
}

/* The name has a random part, since a device may still have the CA of the store's earlier host. */
static int create_ca(const char *dir, const struct tls_cert_options *o, struct tls_cert *ca,
		     char *err)
{
	int64_t now = o->wall_ms / 1000 > TLS_NOT_BEFORE_S ? o->wall_ms / 1000 : TLS_NOT_BEFORE_S;
	gnutls_x509_name_constraints_t constraints = NULL;
	gnutls_x509_privkey_t key = NULL;
	gnutls_x509_crt_t crt = NULL;
	char name[COMMON_NAME_BYTES];
	int r = tls_import_key(ca->key, &key);

	snprintf(name, sizeof(name), "Tributary %.40s %08x", o->names[0], randombytes_random());
	if (r == 0)
		r = gnutls_x509_crt_init(&crt);
	if (r == 0)
		r = tls_fill_in(crt, key, name, TLS_NOT_BEFORE_S, now + CA_S);
	if (r == 0)
		r = gnutls_x509_crt_set_basic_constraints(crt, 1, 0);
	if (r == 0)
		r = gnutls_x509_crt_set_key_usage(crt, GNUTLS_KEY_KEY_CERT_SIGN);
	if (r == 0)
		r = make_constraints(&constraints);
	if (r == 0)
		r = gnutls_x509_crt_set_name_constraints(crt, constraints, 1);
	if (r == 0)
		r = sign(crt, crt, key);
	r = tls_write_certificate(dir, TLS_CA_CERT_FILE, crt, r, &ca->certificate, err);
	if (constraints != NULL)
		gnutls_x509_name_constraints_deinit(constraints);
	gnutls_x509_crt_deinit(crt);
	gnutls_x509_privkey_deinit(key);
	return r;
}

static int open_ca(const char *dir, const struct tls_cert_options *o, struct tls_cert *ca,
		   char *err)
{
	int r = tls_read_pair(dir, TLS_CA_KEY_FILE, TLS_CA_CERT_FILE, ca, err);

	if (r == 0 && ca->certificate == NULL)
		r = create_ca(dir, o, ca, err);
	if (r < 0 || tls_describe(ca) == 0)
		return r;
	snprintf(err, TLS_CERT_ERROR_BYTES,
		 TLS_CA_KEY_FILE " and " TLS_CA_CERT_FILE " are damaged, or not a pair");
	return ERR_INVALID;
}

static bool is_signed_by(const struct tls_cert *c, const struct tls_cert *ca)
{
	const unsigned any_time = GNUTLS_VERIFY_DISABLE_TIME_CHECKS |
				  GNUTLS_VERIFY_DISABLE_TRUSTED_TIME_CHECKS;
	gnutls_x509_crt_t crt = NULL, issuer = NULL;
	unsigned status = 0;
	bool is_signed = tls_import_first(c->certificate, &crt) == 0 &&
			 tls_import_first(ca->certificate, &issuer) == 0 &&
			 gnutls_x509_crt_verify(crt, &issuer, 1, any_time, &status) == 0 &&
			 status == 0;

	gnutls_x509_crt_deinit(crt);
	gnutls_x509_crt_deinit(issuer);
	return is_signed;
}

/* C7. While the time is not known, any dates will do. */
static bool is_fit(struct tls_cert *c, const struct tls_cert *ca, const char *const *names,
		   int64_t wall_ms)
{
	if (tls_describe(c) != 0 || !is_signed_by(c, ca))
		return false;
	for (; *names != NULL; names++) {
		if (!tls_cert_has_name(c, *names))
			return false;
	}
	return wall_ms == 0 || (c->begins_ms <= wall_ms && c->expires_ms >= wall_ms + RENEW_MS);
}

/* It begins a day ago, for devices whose clocks are behind. */
static int issue(const char *dir, const struct tls_cert *ca, const char *const *names,
		 int64_t wall_ms, struct tls_cert *c, char *err)
{
	int64_t begins = wall_ms / 1000 - TLS_DAY_S;
	gnutls_x509_privkey_t key = NULL, ca_key = NULL;
	gnutls_x509_crt_t crt = NULL, issuer = NULL;
	int r = tls_import_key(c->key, &key);

	if (r == 0)
		r = tls_import_key(ca->key, &ca_key);
	if (r == 0)
		r = tls_import_first(ca->certificate, &issuer);
	if (r == 0)
		r = gnutls_x509_crt_init(&crt);
	if (r == 0)
		r = tls_fill_in(crt, key, names[0], begins, begins + ISSUED_S);
	if (r == 0)
		r = tls_set_names(crt, names);
	if (r == 0)
		r = sign(crt, issuer, ca_key);
	r = tls_write_certificate(dir, TLS_ISSUED_FILE, crt, r, &c->certificate, err);
	gnutls_x509_crt_deinit(crt);
	gnutls_x509_crt_deinit(issuer);
	gnutls_x509_privkey_deinit(key);
	gnutls_x509_privkey_deinit(ca_key);
	return r;
}

/* Give *c, which has only its key, a certificate. One name beyond the CA's constraints would void it for all
 * names. Some clients check the common name too, so that is below .local. */
static int open_issued(const char *dir, const struct tls_cert_options *o, const struct tls_cert *ca,
		       struct tls_cert *c, char *err)
{
	char common_name[COMMON_NAME_BYTES];
	const char *names[TLS_CA_NAMES_MAX + 2] = { common_name };
	size_t n = 1;
	int r;

	snprintf(common_name, sizeof(common_name), "%.40s.local", o->names[0]);
	for (size_t i = 1; o->names[i] != NULL; i++) {
		assert(i <= TLS_CA_NAMES_MAX);
		if (tls_ca_permits(o->names[i]))
			names[n++] = o->names[i];
	}
	if (tls_read_certificate(dir, TLS_ISSUED_FILE, &c->certificate, err) == 0 &&
	    is_fit(c, ca, names, o->wall_ms))
		return 0;
	if (o->wall_ms == 0) {
		snprintf(err, TLS_CERT_ERROR_BYTES, "this host's clock is not trusted");
		return ERR_INVALID;
	}
	free(c->certificate);
	c->certificate = NULL;
	c->is_renewed = true;
	r = issue(dir, ca, names, o->wall_ms, c, err);
	if (r < 0 || tls_describe(c) == 0)
		return r;
	snprintf(err, TLS_CERT_ERROR_BYTES, "cannot read the new " TLS_ISSUED_FILE);
	return ERR_INVALID;
}

static void swap(struct tls_cert *a, struct tls_cert *b)
{
	const struct tls_cert kept = *a;

	*a = *b;
	*b = kept;
}

int tls_ca_certify(const char *dir, const struct tls_cert_options *o, struct tls_cert *ca,
		   struct tls_cert *c, char *err)
{
	struct tls_cert found = { .key = NULL },
			issued = { .key = xstrdup(c->key), .is_ours = true };
	int r = open_ca(dir, o, &found, err);

	if (r == 0)
		r = open_issued(dir, o, &found, &issued, err);
	if (r == 0) {
		sodium_memzero(found.key, strlen(found.key));
		swap(ca, &found);
		r = strcmp(issued.certificate, c->certificate) != 0;
	}
	if (r > 0)
		swap(c, &issued);
	tls_cert_finish(&found);
	tls_cert_finish(&issued);
	return r;
}
