#include "store-agent/io/uplink/own_run.h"

#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/doctor/store_health.h"
#include "common/io/file.h"
#include "common/io/log.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

/* A machine's id must stay on it, says machine-id(5), so we send a keyed hash. */
static uint64_t machine_hash(const struct store *s)
{
	uint8_t id[64], hash[crypto_generichash_BYTES_MIN];
	uint64_t ret;
	size_t len = 0;

	(void)!file_read("/etc", "machine-id", id, sizeof(id),
			 &len); /* a container may have none */
	crypto_generichash(hash, sizeof(hash), id, len, s->identity.chain,
			   sizeof(s->identity.chain));
	memcpy(&ret, hash, sizeof(ret));
	return ret;
}

/* Clones have the same host name, so a part of the run's id follows. */
static void set_name(struct run *r)
{
	char host[256] = "";

	(void)gethostname(host, sizeof(host) - 1);
	host[strcspn(host, ".")] = '\0';
	snprintf(r->name, sizeof(r->name), "%.32s-%06x", run_is_name(host) ? host : "host",
		 (unsigned)(r->id & 0xffffff));
}

/* Write in a transaction of its own, so that no till's order fails with it. False: the disk is full. */
static bool keep(struct store *s, const struct run *r, bool is_welcomed)
{
	turn_end(s);
	(void)!journal_put_int(s->journal, "run_counter", (int64_t)r->counter);
	(void)!journal_put_int(s->journal, "run_id", (int64_t)r->id);
	(void)!journal_put_int(s->journal, "run_last_id", (int64_t)r->last_id);
	(void)!journal_put_int(s->journal, "run_is_welcomed", is_welcomed);
	if (journal_commit(s->journal) < 0) /* it fails if a write has */
		return false;
	journal_record_run(s->journal);
	return true;
}

static void draw(struct store *s, const char *clone, bool is_welcomed)
{
	struct run next = s->uplink->run;
	uint64_t id;

	randombytes_buf(&id, sizeof(id));
	run_draw(&next, id);
	set_name(&next);
	snprintf(next.clone, sizeof(next.clone), "%s", clone);
	if (keep(s, &next, is_welcomed)) /* N2 */
		s->uplink->run = next;
}

static bool was_welcomed(struct store *s)
{
	return journal_get_int(s->journal, "run_is_welcomed", 0) != 0;
}

static void stop(struct store *s)
{
	struct agent_event ev = { .kind = AGENT_EV_OUTRUN };

	log_event(LOG_LEVEL_CRITICAL, "journal_copied", "host=%s", s->uplink->run.name);
	(void)store_step(s, &ev);
}

void own_run_open(struct store *s)
{
	struct run *r = &s->uplink->run;

	r->counter = (uint64_t)journal_get_int(s->journal, "run_counter", 0);
	r->id = (uint64_t)journal_get_int(s->journal, "run_id", 0);
	r->last_id = (uint64_t)journal_get_int(s->journal, "run_last_id", 0);
	r->machine = machine_hash(s);
	randombytes_buf(&r->process, sizeof(r->process));
	set_name(r);
	if (journal_get_int(s->journal, "run_is_old", 0) != 0)
		stop(s);
	if (r->counter == 0 || (was_welcomed(s) && !s->agent->is_rolled_back))
		draw(s, "", false);
}

void own_run_welcomed(struct store *s)
{
	if (!was_welcomed(s))
		(void)keep(s, &s->uplink->run, true); /* else the next start uses this run again */
}

bool own_run_on_clone(struct store *s, const Trib__V1__Clone *m)
{
	struct uplink *u = s->uplink;

	if (m->duplicate != NULL) {
		if (!agent_claims_run(s->agent))
			return true;
		log_event(LOG_LEVEL_WARNING, "clone_connected", "host=%s", m->duplicate);
		draw(s, m->duplicate, true);
		uplink_heartbeat(s);
		return true;
	}
	if (m->has_proof) {
		struct run other =
			store_health_claim(m->proof, s->identity.keys.sign_pub, &u->reader.arena);

		if (!run_is_old(&u->run, &other)) /* N3 */
			return false;
		turn_end(s);
		stop(s);
		(void)!journal_put_int(s->journal, "run_is_old", 1);
		(void)!journal_commit(
			/* if the disk is full, the relay sends the proof again at the next start */
			s->journal);
	}
	link_client_restart(u->client, "clone");
	return true;
}
