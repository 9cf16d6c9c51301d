/* Looks up the address of a link's host. libzmq would do so in the thread that serves all other
 * links, too: they would stand still while no name server answers. Called by link_client.c. */
#include <arpa/inet.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/link/link_internal.h"
#include "common/io/xalloc.h"

#define SCHEME "tcp://"
#define SCHEME_LEN (sizeof(SCHEME) - 1)
#define ADDRESSES_MAX 32

struct look_up {
	char host[LINK_ENDPOINT_BYTES]; /* without brackets */
	char port[8]; /* with its colon */
	char found[LINK_ENDPOINT_BYTES]; /* the result; "": none */
	void (*done)(void *ctx, const char *endpoint);
	void *ctx;
	unsigned failures;
};

static void split(const char *endpoint, struct look_up *ret)
{
	const char *colon = strrchr(endpoint, ':'), *host = endpoint + SCHEME_LEN;
	int brackets = *host == '[';

	snprintf(ret->host, sizeof(ret->host), "%.*s", (int)(colon - host) - 2 * brackets,
		 host + brackets);
	snprintf(ret->port, sizeof(ret->port), "%s", colon);
}

bool link_name_is_address(const char *endpoint)
{
	struct look_up l;
	struct in6_addr address; /* large enough for both */

	split(endpoint, &l);
	return inet_pton(AF_INET, l.host, &address) == 1 ||
	       inet_pton(AF_INET6, l.host, &address) == 1;
}

static int by_address(const void *a, const void *b)
{
	const struct addrinfo *const *x = a, *const *y = b;

	return memcmp((*x)->ai_addr, (*y)->ai_addr, (*x)->ai_addrlen);
}

/* Turn 0 takes the address that the resolver prefers. Later turns sort the list, because a name
 * server that rotates its answers could otherwise give each turn the same address. */
static const struct addrinfo *choose(const struct addrinfo *found, unsigned turn)
{
	const struct addrinfo *list[ADDRESSES_MAX] = { found };
	size_t n = 1;

	for (; turn > 0 && n < ADDRESSES_MAX && list[n - 1]->ai_next != NULL; n++)
		list[n] = list[n - 1]->ai_next;
	qsort(list, n, sizeof(list[0]), by_address);
	return list[turn % n];
}

static bool find(struct look_up *l, int family, unsigned turn)
{
	const struct addrinfo hints = { .ai_family = family, .ai_socktype = SOCK_STREAM };
	const struct addrinfo *chosen;
	struct addrinfo *found;
	char address[INET6_ADDRSTRLEN];

	if (getaddrinfo(l->host, NULL, &hints, &found) != 0)
		return false;
	chosen = choose(found, turn);
	if (getnameinfo(chosen->ai_addr, chosen->ai_addrlen, address, sizeof(address), NULL, 0,
			NI_NUMERICHOST) == 0)
		snprintf(l->found, sizeof(l->found),
			 family == AF_INET6 ? SCHEME "[%s]%s" : SCHEME "%s%s", address, l->port);
	freeaddrinfo(found);
	return l->found[0] != '\0';
}

/* We ask for one family after the other: some name servers never answer if they are asked for both at
 * once. */
static void work(void *job)
{
	struct look_up *l = job;
	bool prefers_v6 = l->failures % 2 == 1;

	if (!find(l, prefers_v6 ? AF_INET6 : AF_INET, l->failures / 2))
		(void)find(l, prefers_v6 ? AF_INET : AF_INET6, (l->failures + 1) / 2);
}

static void done(void *job)
{
	struct look_up l = *(struct look_up *)job;

	free(job);
	l.done(l.ctx, l.found[0] != '\0' ? l.found : NULL);
}

struct background *link_name_look_up(struct ev_loop *loop, const char *endpoint, unsigned failures,
				     void (*on_found)(void *ctx, const char *endpoint), void *ctx)
{
	static const struct background_job how = { work, done, free };
	struct look_up *l = xcalloc(1, sizeof(*l));

	split(endpoint, l);
	l->failures = failures;
	l->done = on_found;
	l->ctx = ctx;
	return background_start(loop, &how, l);
}

/* The length of a host: a name, an address, or an IPv6 address in brackets. 0: it is none. */
static size_t host_length(const char *host)
{
	char address[INET6_ADDRSTRLEN];
	struct in6_addr in6;
	size_t len;

	if (host[0] != '[')
		return strspn(host, "0123456789abcdefghijklmnopqrstuvwxyz"
				    "ABCDEFGHIJKLMNOPQRSTUVWXYZ.-_");
	len = strcspn(host + 1, "]");
	if (host[1 + len] == '\0' || len >= sizeof(address))
		return 0;
	memcpy(address, host + 1, len);
	address[len] = '\0';
	return inet_pton(AF_INET6, address, &in6) == 1 ? len + 2 : 0;
}

bool link_name_is_valid(const char *endpoint)
{
	const char *host = endpoint + 6;
	size_t host_len;
	unsigned long port;
	char *end;

	if (strlen(endpoint) >= LINK_ENDPOINT_BYTES || strncmp(endpoint, "tcp://", 6) != 0)
		return false;
	host_len = host_length(host);
	if (host_len == 0 || host[host_len] != ':' || host[host_len + 1] < '0' ||
	    host[host_len + 1] > '9')
		return false;
	port = strtoul(host + host_len + 1, &end, 10);
	return *end == '\0' && port >= 1 && port <= 65535;
}
