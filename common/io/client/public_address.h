/* Decides whether an IP address is on the public internet. */
#ifndef TRIB_IO_PUBLIC_ADDRESS_H
#define TRIB_IO_PUBLIC_ADDRESS_H

#include <stdbool.h>
#include <sys/socket.h>

/* False for loopback, private, shared, link-local, multicast and reserved addresses, and for IPv6 addresses that embed
 * an IPv4 address. Source: IANA's special-purpose address registries (RFC 6890). Cloud providers' metadata services
 * are among these: 169.254.169.254 and 100.100.100.200. */
bool address_is_public(const struct sockaddr *address);

/* Whether the host of a URL is `localhost`, a name below it, or an address that is not public. An IPv6 address has its
 * brackets. This resolves no name, so it does not replace the check of each connection. */
bool host_is_private(const char *host);

#endif
