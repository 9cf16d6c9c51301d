/* Computes and verifies time-based one-time passwords (RFC 6238), as authenticator apps make them:
 * HMAC-SHA-1, six digits, and steps of 30 seconds. libsodium has no SHA-1, so GnuTLS computes it. */
#ifndef TRIB_HQ_TOTP_H
#define TRIB_HQ_TOTP_H

#include <stdint.h>

#define TOTP_SECRET_BYTES 20
#define TOTP_STEP_MS 30000
#define TOTP_DIGITS 6

/* The 31-bit value of a step (RFC 4226, section 5.3). The code is its last digits. */
uint32_t totp_value(const uint8_t secret[TOTP_SECRET_BYTES], int64_t step);

/* Return the step for which this is the code, or 0 if there is none. The step may be that of now_ms
 * or one beside it, since clocks differ and typing takes time. It must be after used_step, so that
 * a code that somebody has seen is worthless. */
int64_t totp_find_step(const uint8_t secret[TOTP_SECRET_BYTES], const char *code, int64_t now_ms,
		       int64_t used_step);

#endif
