#include "common/io/http/http_proxies.h"

#include <arpa/inet.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/io/http/http_internal.h"

#define SEPARATORS ", \t"
#define WORD_BYTES 64
#define IPV4_AT 12 /* an IPv4 address is kept as ::ffff:a.b.c.d */

/* Copy the next word of a list, and advance behind it. A word that is too long gives "". False: the list has ended. */
static bool next_word(const char **list, char ret[WORD_BYTES])
{
	const char *word = *list + strspn(*list, SEPARATORS);
	size_t len = strcspn(word, SEPARATORS), kept = len < WORD_BYTES ? len : 0;

	memcpy(ret, word, kept);
	ret[kept] = '\0';
	*list = word + len;
	return len > 0;
}

static bool parse_address(const char *text, struct in6_addr *ret)
{
	*ret = (struct in6_addr){ .s6_addr = { [10] = 0xff, [11] = 0xff } };
	return inet_pton(AF_INET, text, &ret->s6_addr[IPV4_AT]) == 1 ||
	       inet_pton(AF_INET6, text, ret) == 1;
}

/* The same, but the address may have a port: "192.0.2.7:80", "[2001:db8::7]:80". Changes the text. */
static bool parse_endpoint(char *text, struct in6_addr *ret)
{
	if (parse_address(text, ret))
		return true;
	text[strcspn(text, text[0] == '[' ? "]" : ":")] = '\0';
	return parse_address(text + (text[0] == '['), ret);
}

/* Read "ADDRESS" or "ADDRESS/BITS". *ret_bits counts in the IPv6 form. Changes the text. */
static bool parse_network(char *text, struct in6_addr *ret, unsigned *ret_bits)
{
	unsigned skipped = strchr(text, ':') == NULL ? 8 * IPV4_AT : 0;
	char *bits = strchr(text, '/');

	*ret_bits = 128;
	if (bits != NULL) {
		*bits++ = '\0';
		if (*bits == '\0' || strlen(bits) > 3 || bits[strspn(bits, "0123456789")] != '\0')
			return false;
		*ret_bits = skipped + (unsigned)strtoul(bits, NULL, 10);
	}
	return *ret_bits <= 128 && parse_address(text, ret);
}

bool http_proxies_are_valid(const char *proxies)
{
	struct in6_addr network;
	char word[WORD_BYTES];
	unsigned bits;

	while (proxies != NULL && next_word(&proxies, word)) {
		if (!parse_network(word, &network, &bits))
			return false;
	}
	return true;
}

static bool is_within(const struct in6_addr *address, const struct in6_addr *network, unsigned bits)
{
	for (unsigned i = 0; i < bits; i++) {
		if ((address->s6_addr[i / 8] ^ network->s6_addr[i / 8]) & (0x80 >> (i % 8)))
			return false;
	}
	return true;
}

static bool is_trusted(const char *proxies, const struct in6_addr *address)
{
	struct in6_addr network;
	char word[WORD_BYTES];
	unsigned bits;

	while (proxies != NULL && next_word(&proxies, word)) {
		if (parse_network(word, &network, &bits) && is_within(address, &network, bits))
			return true;
	}
	return false;
}

struct search {
	const char *proxies;
	bool has_client;
	struct in6_addr client;
};

/* Some proxies add a header line of their own, so all lines count, in their order. */
static enum MHD_Result on_header(void *cls, enum MHD_ValueKind kind, const char *name,
				 const char *value)
{
	struct search *s = cls;
	struct in6_addr address;
	char word[WORD_BYTES];

	(void)kind;
	if (value == NULL || strcasecmp(name, "X-Forwarded-For") != 0)
		return MHD_YES;
	while (next_word(&value, word)) {
		if (!parse_endpoint(word, &address)) {
			s->has_client = false;
		} else if (!s->has_client || !is_trusted(s->proxies, &address)) {
			s->has_client = true;
			s->client = address;
		}
	}
	return MHD_YES;
}

/* False: the peer has no IP address. */
static bool find_client(const struct http_request *req, const char *proxies, struct in6_addr *ret)
{
	struct search s = { .proxies = proxies };
	char text[PEER_BYTES];

	memcpy(text, req->peer, sizeof(text));
	if (!parse_endpoint(text, ret))
		return false;
	if (is_trusted(proxies, ret))
		(void)MHD_get_connection_values(req->mhd, MHD_HEADER_KIND, on_header, &s);
	if (s.has_client)
		*ret = s.client;
	return true;
}

void http_client_range(const struct http_request *req, const char *proxies, enum http_range range,
		       char ret[HTTP_ADDRESS_BYTES])
{
	struct in6_addr address;
	size_t kept_bytes;

	if (!find_client(req, proxies, &address))
		kept_bytes = 0;
	else if (IN6_IS_ADDR_V4MAPPED(&address))
		kept_bytes = IPV4_AT + (range == HTTP_RANGE_NETWORK ? 3 : 4);
	else
		kept_bytes = range == HTTP_RANGE_NETWORK ? 6 : 8;
	sodium_bin2hex(ret, HTTP_ADDRESS_BYTES, address.s6_addr, kept_bytes);
}

void http_client_address(const struct http_request *req, const char *proxies,
			 char ret[HTTP_ADDRESS_BYTES])
{
	char host[INET6_ADDRSTRLEN];
	struct in6_addr address;

	if (!find_client(req, proxies, &address)) {
		snprintf(ret, HTTP_ADDRESS_BYTES, "%s", req->peer);
		return;
	}
	if (IN6_IS_ADDR_V4MAPPED(&address))
		(void)inet_ntop(AF_INET, &address.s6_addr[IPV4_AT], ret, HTTP_ADDRESS_BYTES);
	else if (inet_ntop(AF_INET6, &address, host, sizeof(host)) != NULL)
		snprintf(ret, HTTP_ADDRESS_BYTES, "[%s]", host);
}
