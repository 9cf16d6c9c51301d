/* Finds the URL and the token of HQ, a relay or a store. A command-line option takes precedence
 * over the environment, and the environment over the `profiles.ini` files. */
#ifndef TRIB_CTL_PROFILE_H
#define TRIB_CTL_PROFILE_H

#include "common/io/http/tls_cert.h"
#include "ctl/args.h"

#define ENDPOINT_URL_BYTES 512
#define ENDPOINT_TOKEN_BYTES 512

struct service {
	enum target target;
	char url[ENDPOINT_URL_BYTES]; /* without a slash at the end */
	char token[ENDPOINT_TOKEN_BYTES]; /* "" where none is known */
	char pin[TLS_PIN_BYTES]; /* of its certificate's key; "": an authority must have signed it */
};

/* "hq", "relay", "store". */
const char *target_name(enum target t);

/* Whether a URL for t is given by flag or environment. */
bool service_is_named(const struct ctl *ctl, enum target t);

/* Whether a URL for t is given by flag, environment or the default profile. */
bool service_is_known(const struct ctl *ctl, enum target t);

/* Choose whom to ask: HQ, or one of `others`, which has the bit 1 << enum target for each. One of
 * the others is chosen if a flag names it, or if the environment names it and nothing names HQ. */
enum target service_choose(const struct ctl *ctl, unsigned int others);

/* Find the service's URL and token. EXIT_OK, else an exit code after an error message: EXIT_USAGE
 * if nothing names a URL. */
int MUST_CHECK service_find(const struct ctl *ctl, enum target t, struct service *ret);

#endif
