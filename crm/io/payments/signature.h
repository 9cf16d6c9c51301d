/* The cryptography of the payment gateways, by GnuTLS: RSA signatures with SHA-256, and AES-256-GCM. */
#ifndef TRIB_CRM_SIGNATURE_H
#define TRIB_CRM_SIGNATURE_H

#include <gnutls/abstract.h>
#include <stdbool.h>

#define SIGNATURE_AES_KEY_BYTES 32

/* Each reads an RSA key in base64, with any PEM lines or with none, as Alipay shows it. A private key is PKCS #1 or
 * PKCS #8; a public one may be a certificate. NULL: the text is none. */
gnutls_privkey_t signature_read_private_key(const char *text);
gnutls_pubkey_t signature_read_public_key(const char *text);

/* Return the PKCS #1 v1.5 signature of a text in base64. The caller frees it. */
char *signature_create(gnutls_privkey_t key, const char *text);

/* Whether `base64` is such a signature of these bytes. */
bool signature_is_valid(gnutls_pubkey_t key, const char *bytes, size_t len, const char *base64);

/* Whether the public key is that of this private key. */
bool signature_is_pair(gnutls_privkey_t private_key, gnutls_pubkey_t public_key);

/* Decrypt a ciphertext that ends in its tag. Returns a string that the caller frees, or NULL if anything is wrong. */
char *signature_decrypt(const char key[SIGNATURE_AES_KEY_BYTES], const char *nonce,
			const char *associated, const char *base64);

#endif
