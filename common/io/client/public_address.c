#include "common/io/client/public_address.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

/* The first 32 bits of a network's address, and the length of its prefix. A length of 0 ends a list. */
struct network {
	uint32_t address;
	unsigned bits;
};

#define IPV4(a, b, c) ((uint32_t)(a) << 24 | (b) << 16 | (c) << 8)

static const struct network special_ipv4[] = {
	{ IPV4(0, 0, 0), 8 },       { IPV4(10, 0, 0), 8 },
	{ IPV4(100, 64, 0), 10 },   { IPV4(127, 0, 0), 8 },
	{ IPV4(169, 254, 0), 16 },  { IPV4(172, 16, 0), 12 },
	{ IPV4(192, 0, 0), 24 },    { IPV4(192, 0, 2), 24 },
	{ IPV4(192, 168, 0), 16 },  { IPV4(198, 18, 0), 15 },
	{ IPV4(198, 51, 100), 24 }, { IPV4(203, 0, 113), 24 },
	{ IPV4(224, 0, 0), 3 },     { 0, 0 },
};

static const struct network global_ipv6[] = { { 0x20000000, 3 }, { 0, 0 } };

/* Protocol assignments with Teredo, documentation, and 6to4. */
static const struct network special_ipv6[] = { { 0x20010000, 23 },
					       { 0x20010db8, 32 },
					       { 0x20020000, 16 },
					       { 0, 0 } };

static bool is_in(const struct network *n, const void *address)
{
	uint32_t first;

	memcpy(&first, address, sizeof(first));
	while (n->bits != 0 && (ntohl(first) ^ n->address) >> (32 - n->bits) != 0)
		n++;
	return n->bits != 0;
}

bool address_is_public(const struct sockaddr *address)
{
	const struct sockaddr_in *v4 = (const void *)address;
	const struct sockaddr_in6 *v6 = (const void *)address;

	if (address->sa_family == AF_INET)
		return !is_in(special_ipv4, &v4->sin_addr);
	return address->sa_family == AF_INET6 && is_in(global_ipv6, &v6->sin6_addr) &&
	       !is_in(special_ipv6, &v6->sin6_addr);
}

bool host_is_private(const char *host)
{
	struct sockaddr_in v4 = { .sin_family = AF_INET };
	struct sockaddr_in6 v6 = { .sin6_family = AF_INET6 };
	char text[INET6_ADDRSTRLEN];
	const char *label = host;

	if (inet_aton(host, &v4.sin_addr) != 0)
		return !address_is_public((const void *)&v4);
	if (sscanf(host, "[%45[^]]", text) == 1 && inet_pton(AF_INET6, text, &v6.sin6_addr) == 1)
		return !address_is_public((const void *)&v6);
	for (const char *c = host; *c != '\0'; c++) {
		if (c[0] == '.' && c[1] != '\0')
			label = c + 1;
	}
	return strcasecmp(label, "localhost") == 0 || strcasecmp(label, "localhost.") == 0;
}
