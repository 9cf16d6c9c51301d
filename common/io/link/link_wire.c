#include "common/io/link/link_wire.h"

#include <netinet/tcp.h>
#include <string.h>

static bool get_peer(int fd, struct sockaddr_in6 *ret)
{
	socklen_t len = sizeof(*ret);

	memset(ret, 0, sizeof(*ret));
	return fd >= 0 && getpeername(fd, (struct sockaddr *)ret, &len) == 0 &&
	       (ret->sin6_family == AF_INET || ret->sin6_family == AF_INET6);
}

void link_wire_note(struct link_wire *w, int fd)
{
	w->fd = fd;
	(void)get_peer(fd, &w->peer);
}

static bool get_info(const struct link_wire *w, struct tcp_info *ret)
{
	struct sockaddr_in6 peer;
	socklen_t len = sizeof(*ret);

	memset(ret, 0, sizeof(*ret));
	return w->peer.sin6_family != AF_UNSPEC && get_peer(w->fd, &peer) &&
	       memcmp(&peer, &w->peer, sizeof(peer)) == 0 &&
	       getsockopt(w->fd, IPPROTO_TCP, TCP_INFO, ret, &len) == 0;
}

bool link_wire_is_alive(const struct link_wire *w, unsigned ms)
{
	struct tcp_info info;

	return get_info(w, &info) && info.tcpi_last_data_recv < ms;
}

bool link_wire_is_open(const struct link_wire *w)
{
	struct tcp_info info;

	return get_info(w, &info) && info.tcpi_state == TCP_ESTABLISHED;
}
