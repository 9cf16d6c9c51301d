/* The cookie of the console's sessions; see console.h. */
#include <stdio.h>
#include <string.h>

#include "common/io/console/console.h"

#define CALLER_HEADER "Trib-Console"
#define NAME_BYTES 40

bool console_is_caller(const struct http_request *req)
{
	return http_header(req, CALLER_HEADER) != NULL;
}

bool console_is_active(const struct http_request *req)
{
	return console_is_caller(req) && strcmp(http_header(req, CALLER_HEADER), "refresh") != 0;
}

/* Browsers store cookies by host name, and a relay may run on the same host as HQ. So the cookie's
 * name contains the port. With the prefix __Host-, browsers accept the cookie only over TLS, and
 * from no other host of the domain. */
static const char *cookie_name(const struct http_request *req, char ret[NAME_BYTES])
{
	snprintf(ret, NAME_BYTES, "%strib_%u", http_is_encrypted(req) ? "__Host-" : "",
		 (unsigned)http_own_port(req));
	return ret;
}

const char *console_token(const struct http_request *req, char ret[CONSOLE_TOKEN_BYTES])
{
	char name[NAME_BYTES];
	const char *value = http_cookie(req, cookie_name(req, name));

	if (!console_is_caller(req) || value == NULL || strlen(value) != CONSOLE_TOKEN_BYTES - 1)
		return NULL;
	return memcpy(ret, value, CONSOLE_TOKEN_BYTES);
}

static void set_cookie(struct http_request *req, const char *token, const char *lifetime)
{
	char name[NAME_BYTES], cookie[NAME_BYTES + CONSOLE_TOKEN_BYTES + 80];

	snprintf(cookie, sizeof(cookie), "%s=%s; Path=/; HttpOnly; SameSite=Strict%s%s",
		 cookie_name(req, name), token, http_is_encrypted(req) ? "; Secure" : "", lifetime);
	http_reply_header(req, "Set-Cookie", cookie);
}

void console_set_token(struct http_request *req, const char *token)
{
	set_cookie(req, token != NULL ? token : "", token != NULL ? "" : "; Max-Age=0");
}

void console_keep_token(struct http_request *req, const char *token)
{
	set_cookie(req, token, "; Max-Age=34560000");
}
