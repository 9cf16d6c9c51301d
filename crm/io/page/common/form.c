#include "crm/io/page/common/form.h"

#include <sodium.h>
#include <string.h>

#include "common/core/ledger/entry.h"

/* The encoded value, which ends at '&' or NUL; "" if there is none. */
static const char *find(const char *body, const char *name)
{
	size_t len = strlen(name);

	while (*body != '\0') {
		if (strncmp(body, name, len) == 0 && body[len] == '=')
			return body + len + 1;
		body += strcspn(body, "&");
		body += *body == '&';
	}
	return body;
}

static int decode(const char *value, char *ret, size_t cap)
{
	size_t len = 0;

	for (; *value != '\0' && *value != '&'; value++) {
		uint8_t c = *value == '+' ? ' ' : (uint8_t)*value;

		if (*value == '%') {
			if (strnlen(value, 3) < 3 ||
			    sodium_hex2bin(&c, 1, value + 1, 2, NULL, NULL, NULL) != 0)
				return ERR_INVALID;
			value += 2;
		}
		if (c == '\r')
			continue;
		if (c == '\n' || c == '\t')
			c = ' ';
		if (c == '\0' || len + 1 == cap)
			return ERR_INVALID;
		if (c != ' ' || len > 0)
			ret[len++] = (char)c;
	}
	while (len > 0 && ret[len - 1] == ' ')
		len--;
	ret[len] = '\0';
	return text_is_valid(ret, len) ? 0 : ERR_INVALID;
}

int form_read(const char *body, const char *name, char *ret, size_t cap)
{
	int r = decode(find(body, name), ret, cap);

	if (r < 0)
		ret[0] = '\0';
	return r;
}
