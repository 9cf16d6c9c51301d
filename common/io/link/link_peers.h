/* Keeps a link server's bounded table of user ids.
 *
 * For each user id, the table records which connections are still valid, and which is the newest.
 */
#ifndef TRIB_IO_LINK_PEERS_H
#define TRIB_IO_LINK_PEERS_H

#include "common/io/link/link_internal.h"
#include "common/io/link/link_wire.h"

/* Every admitted connection of the server has a serial of its own, higher than those before.
 *
 *   connection      first_serial <= serial      counts
 *                   serial < first_serial       forgotten, or the slot's former owner
 *                   serial < newest_serial      replaced: a later one has spoken */
struct link_peer_slot {
	char user_id[LINK_USER_ID_BYTES]; /* empty: free */
	uint64_t first_serial;
	uint64_t newest_serial; /* newest connection that sent a message; 0: none */
	struct link_route route; /* of newest_serial; len 0: none or gone */
	struct link_wire wire; /* the same connection's */
	uint32_t next; /* in its bucket or in the list of free slots; slot number + 1, 0 ends */
};

struct link_peers {
	struct link_peer_slot *slots; /* owned */
	uint32_t *buckets; /* owned; slot number + 1 */
	uint32_t n_buckets; /* a power of two */
	uint32_t n_slots; /* ever used */
	uint32_t cap_slots;
	uint32_t max_slots;
	uint32_t free; /* slot number + 1 */
	uint64_t last_serial;
};

enum link_heard {
	LINK_HEARD,
	LINK_HEARD_STALE,
	LINK_HEARD_FORGOTTEN,
	LINK_HEARD_MALFORMED
};

void link_peers_init(struct link_peers *p, unsigned max_peers);
void link_peers_finish(struct link_peers *p);

/* Enter a new connection of user_id. ret_label becomes the connection's User-Id. ERR_FULL. */
int MUST_CHECK link_peers_admit(struct link_peers *p, const char *user_id,
				char ret_label[LINK_LABEL_BYTES]);

/* Enter a message that came by the connection with this label and socket. On LINK_HEARD *ret_user_id (in the
 * table) is the sender's, and replies to it go to route. */
enum link_heard link_peers_hear(struct link_peers *p, const char *label,
				const struct link_route *route, int fd, const char **ret_user_id);

/* The slot whose newest connection the one with this label would become; else NULL. */
const struct link_peer_slot *link_peers_duplicate(struct link_peers *p, const char *label);

/* Slot of user_id, or NULL. */
struct link_peer_slot *link_peers_find(struct link_peers *p, const char *user_id);

void link_peers_forget(struct link_peers *p, const char *user_id);

#endif
