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

#endif
