#include "crm/io/payments/signature.h"

#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"

#define BASE64 sodium_base64_VARIANT_ORIGINAL
#define BYTE_ORDER_MARK "\xef\xbb\xbf"
#define DECODED_BYTES 8192
#define NONCE_BYTES 12
#define TAG_BYTES 16

static gnutls_datum_t datum(const void *bytes, size_t len)
{
	return (gnutls_datum_t){ (void *)(uintptr_t)bytes, (unsigned)len };
}

/* Returns the length; 0 if the text is no base64, or too long. */
static size_t decode(const char *base64, uint8_t ret[DECODED_BYTES])
{
	size_t len;

	return sodium_base642bin(ret, DECODED_BYTES, base64, strlen(base64), NULL, &len, NULL,
				 BASE64) == 0 ?
		       len :
		       0;
}

/* Decode the first PEM block, whatever its label, or else the whole text. Returns as decode(). */
static size_t decode_key(const char *text, uint8_t ret[DECODED_BYTES])
{
	const char *begin = strstr(text, "-----BEGIN");
	size_t len;

	if (begin != NULL) {
		text = begin + strlen("-----BEGIN");
		text += strcspn(text, "-");
		text += strspn(text, "-");
	} else if (strncmp(text, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)) == 0) {
		text += strlen(BYTE_ORDER_MARK);
	}
	return sodium_base642bin(ret, DECODED_BYTES, text, strcspn(text, "-"), " \t\r\n", &len,
				 NULL, BASE64) == 0 ?
		       len :
		       0;
}

gnutls_privkey_t signature_read_private_key(const char *text)
{
	uint8_t bytes[DECODED_BYTES];
	gnutls_datum_t der = datum(bytes, decode_key(text, bytes));
	gnutls_privkey_t key;
	unsigned bits = 0;
	bool is_read;

	if (gnutls_privkey_init(&key) < 0)
		abort();
	is_read = der.size > 0 &&
		  gnutls_privkey_import_x509_raw(key, &der, GNUTLS_X509_FMT_DER, NULL, 0) == 0;
	sodium_memzero(bytes, sizeof(bytes));
	if (is_read && gnutls_privkey_get_pk_algorithm(key, &bits) == GNUTLS_PK_RSA && bits >= 2048)
		return key;
	gnutls_privkey_deinit(key);
	return NULL;
}

gnutls_pubkey_t signature_read_public_key(const char *text)
{
	uint8_t bytes[DECODED_BYTES];
	gnutls_datum_t der = datum(bytes, decode_key(text, bytes));
	gnutls_pubkey_t key;

	if (gnutls_pubkey_init(&key) < 0)
		abort();
	if (der.size > 0 &&
	    (gnutls_pubkey_import(key, &der, GNUTLS_X509_FMT_DER) == 0 ||
	     gnutls_pubkey_import_x509_raw(key, &der, GNUTLS_X509_FMT_DER, 0) == 0) &&
	    gnutls_pubkey_get_pk_algorithm(key, NULL) == GNUTLS_PK_RSA)
		return key;
	gnutls_pubkey_deinit(key);
	return NULL;
}

char *signature_create(gnutls_privkey_t key, const char *text)
{
	gnutls_datum_t data = datum(text, strlen(text)), signature;
	char *base64;
	size_t cap;

	if (gnutls_privkey_sign_data2(key, GNUTLS_SIGN_RSA_SHA256, 0, &data, &signature) < 0)
		abort();
	cap = sodium_base64_encoded_len(signature.size, BASE64);
	base64 = xmalloc(cap);
	sodium_bin2base64(base64, cap, signature.data, signature.size, BASE64);
	gnutls_free(signature.data);
	return base64;
}

bool signature_is_valid(gnutls_pubkey_t key, const char *bytes, size_t len, const char *base64)
{
	uint8_t decoded[DECODED_BYTES];
	gnutls_datum_t data = datum(bytes, len),
		       signature = datum(decoded, decode(base64, decoded));

	return signature.size > 0 &&
	       gnutls_pubkey_verify_data2(key, GNUTLS_SIGN_RSA_SHA256, 0, &data, &signature) >= 0;
}

bool signature_is_pair(gnutls_privkey_t private_key, gnutls_pubkey_t public_key)
{
	char *signature = signature_create(private_key, "pair");
	bool is_pair = signature_is_valid(public_key, "pair", strlen("pair"), signature);

	free(signature);
	return is_pair;
}

char *signature_decrypt(const char key[SIGNATURE_AES_KEY_BYTES], const char *nonce,
			const char *associated, const char *base64)
{
	gnutls_datum_t secret = datum(key, SIGNATURE_AES_KEY_BYTES);
	uint8_t sealed[DECODED_BYTES];
	char plain[DECODED_BYTES];
	size_t len = decode(base64, sealed), plain_len = sizeof(plain);
	gnutls_aead_cipher_hd_t cipher;
	int r;

	if (len < TAG_BYTES || strlen(nonce) != NONCE_BYTES ||
	    gnutls_aead_cipher_init(&cipher, GNUTLS_CIPHER_AES_256_GCM, &secret) < 0)
		return NULL;
	r = gnutls_aead_cipher_decrypt(cipher, nonce, NONCE_BYTES, associated, strlen(associated),
				       TAG_BYTES, sealed, len, plain, &plain_len);
	gnutls_aead_cipher_deinit(cipher);
	return r == 0 ? strndup(plain, plain_len) : NULL;
}
