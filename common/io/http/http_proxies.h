/* Finds the address of a request's client, which may be behind reverse proxies.
 *
 * Each proxy appends the address of its own client to the header X-Forwarded-For. A client can send that header too. So
 * only what a trusted proxy has appended counts: the client is the last address that is not a trusted proxy's.
 *
 * A list of proxies is the value of a key `trusted_proxies`: IPv4 or IPv6 addresses or networks, separated by spaces or
 * commas, as in "10.0.0.5, 2001:db8::/64". NULL is an empty list. */
#ifndef TRIB_IO_HTTP_PROXIES_H
#define TRIB_IO_HTTP_PROXIES_H

#include "common/io/http/http_server.h"

#define HTTP_ADDRESS_BYTES 64

/* The help for the key, and the error for a wrong value. */
#define HTTP_PROXIES_HELP \
	"addresses or networks of the reverse proxies whose X-Forwarded-For is trusted, e.g. 10.0.0.5, 10.1.0.0/24"
#define HTTP_PROXIES_WRONG "must be numeric addresses or networks, such as 10.0.0.5, 2001:db8::/64"

bool http_proxies_are_valid(const char *proxies);

/* Write the client's address without a port: "192.0.2.7", "[2001:db8::7]" or "unix". If a trusted proxy has sent no
 * valid address, it is the proxy's own. */
void http_client_address(const struct http_request *req, const char *proxies,
			 char ret[HTTP_ADDRESS_BYTES]);

/* By what a limit counts clients. */
enum http_range {
	HTTP_RANGE_ADDRESS, /* an IPv4 address, or the /64 in which one IPv6 device can choose its address */
	HTTP_RANGE_NETWORK, /* a /24 or a /48: the most that one customer of a provider usually has */
};

/* Write a text that is the same for all clients in that range. */
void http_client_range(const struct http_request *req, const char *proxies, enum http_range range,
		       char ret[HTTP_ADDRESS_BYTES]);

/* For a server at which anybody can become a known caller: when it is full, let it close a connection of the network
 * that has the most, known or not (P5). Call this before the loop runs. Borrows proxies. */
void http_server_share_by_network(struct http_server *s, const char *proxies);

#endif
