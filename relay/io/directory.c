#include "relay/io/directory.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "relay/io/relayd.h"

struct manager *directory_manager(const struct directory *y, const char *name)
{
	for (size_t i = 0; i < y->n_managers; i++) {
		if (strcasecmp(y->managers[i].name, name) == 0)
			return &y->managers[i];
	}
	return NULL;
}

const Trib__V1__Store *directory_store(const struct directory *y, const char *store)
{
	for (size_t i = 0; y->said != NULL && i < y->said->n_stores; i++) {
		if (strcmp(y->said->stores[i]->store, store) == 0)
			return y->said->stores[i];
	}
	return NULL;
}

void directory_finish(struct directory *y)
{
	trib__v1__directory__free_unpacked(y->said, NULL);
	free(y->managers);
	*y = (struct directory){ 0 };
}

static int open_signed(struct relayd *d, const Trib__V1__Signed *m, const Trib__V1__Directory **ret)
{
	if (verify_signed(m, SIGN_DOMAIN_DIRECTORY, d->id.hq_sign_pub) != 0)
		return ERR_SIGNATURE;
	if (payload_unpack_directory(&d->reader.arena, m->payload.data, m->payload.len, ret) != 0 ||
	    memcmp((*ret)->chain.data, d->id.chain, CHAIN_ID_BYTES) != 0 ||
	    (*ret)->region != d->id.region)
		return ERR_INVALID;
	return 0;
}

/* The payload has been checked. */
static void replace(struct relayd *d, ProtobufCBinaryData payload)
{
	struct directory *y = &d->directory;
	struct directory next = { .said = xcheck(trib__v1__directory__unpack(NULL, payload.len,
									     payload.data)) };

	next.managers = xcalloc(next.said->n_managers + 1, sizeof(*next.managers));
	next.n_managers = next.said->n_managers;
	for (size_t i = 0; i < next.n_managers; i++) {
		const Trib__V1__Manager *m = next.said->managers[i];
		const struct manager *before = directory_manager(y, m->name);

		if (before != NULL && strcmp(before->verifier, m->verifier) == 0) /* DY3 */
			next.managers[i] = *before;
		next.managers[i].name = m->name;
		next.managers[i].verifier = m->verifier;
	}
	directory_finish(y);
	*y = next;
	upgrade_request_set_target(&d->upgrade, y->said->upgrade);
	log_event(LOG_LEVEL_NOTICE, "directory", "version=%llu managers=%zu stores=%zu",
		  (unsigned long long)y->said->version, y->n_managers, y->said->n_stores);
}

static void keep(struct relayd *d, const Trib__V1__Signed *m)
{
	const char *dir = d->settings->data_dir;
	uint8_t *bytes = malloc(trib__v1__signed__get_packed_size(m));
	char path[PATH_MAX];

	if (bytes == NULL ||
	    file_write(dir, DIRECTORY_FILE, bytes, trib__v1__signed__pack(m, bytes), 0600) != 0) {
		log_event(LOG_LEVEL_ERROR, "directory_not_kept", "errno=%d", errno);
		snprintf(path, sizeof(path), "%s/" DIRECTORY_FILE, dir);
		if (unlink(path) == 0) /* DY4 */
			(void)!file_sync_dir(dir);
	}
	free(bytes);
}

int directory_take(struct relayd *d, const Trib__V1__Signed *m)
{
	const Trib__V1__Directory *ours = d->directory.said, *next;
	int err = open_signed(d, m, &next);

	if (err != 0)
		return err;
	if ((ours != NULL && next->version <= ours->version) ||
	    next->roster_version < d->roster_version)
		return ERR_VERSION;
	keep(d, m);
	replace(d, m->payload);
	return 0;
}

void directory_load(struct relayd *d)
{
	uint8_t *bytes = xmalloc(ENVELOPE_MAX_BYTES);
	const Trib__V1__Directory *said;
	const Trib__V1__Signed *m;
	size_t len;
	int err;

	arena_reset(&d->reader.arena);
	err = file_read(d->settings->data_dir, DIRECTORY_FILE, bytes, ENVELOPE_MAX_BYTES, &len);
	if (err == 0)
		err = payload_unpack_signed(&d->reader.arena, bytes, len, &m);
	if (err == 0)
		err = open_signed(d, m, &said);
	if (err == 0)
		replace(d, m->payload);
	else if (err != ERR_NOT_FOUND)
		log_event(LOG_LEVEL_WARNING, "directory_unsound", "err=%d", err);
	free(bytes);
}
