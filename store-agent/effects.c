#include "store-agent/effects.h"

#include <string.h>

#include "common/io/log.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

static void alarm_log(const struct agent_effect *e)
{
	log_event(LOG_LEVEL_CRITICAL, agent_alarm_name(e->alarm.what), "own_seq=%llu peer_seq=%llu",
		  (unsigned long long)e->alarm.own_seq, (unsigned long long)e->alarm.peer_seq);
}

/* Entries may now be dated by another time. Load the rules again: other ones may be in force at that
 * time. */
static void on_clock_level(struct store *s)
{
	const struct agent_clock *c = &s->agent->clock;

	log_event(c->level > 0                    ? LOG_LEVEL_CRITICAL :
		  c->why == AGENT_CLOCK_OFF_RELAY ? LOG_LEVEL_WARNING :
						    LOG_LEVEL_NOTICE,
		  c->level > 0                    ? "clock_untrusted" :
		  c->why == AGENT_CLOCK_OFF_RELAY ? "clock_of_relay" :
						    "clock_trusted",
		  "level=%u why=%s off_ms=%lld wall_ms=%lld", c->level,
		  agent_clock_why_name(c->why), (long long)c->off_ms, (long long)clock_wall_ms());
	store_load_rules(s);
}

/* Copy the core's list first: judging the first command may already change it. */
static void judge_all(struct store *s, const struct agent_effect *e)
{
	const struct agent_command *commands[AGENT_MAX_WANTS];
	size_t n = e->judge.n;

	memcpy(commands, e->judge.commands, n * sizeof(commands[0]));
	for (size_t i = 0; i < n; i++)
		requests_judge_held(s, commands[i]);
}

void effects_run(struct store *s, const struct agent_effect *e)
{
	switch (e->kind) {
	case AGENT_DO_LOAD:
		requests_load(s, e->load);
		break;
	case AGENT_DO_CHECK_PIN:
		requests_check_pin(s, e->load);
		break;
	case AGENT_DO_LEARN_PIN:
		requests_learn_pin(s, e->load);
		break;
	case AGENT_DO_SUM_DAY:
		day_close_sum_day(s, e->load);
		break;
	case AGENT_DO_ASK:
		requests_ask(s, e->want);
		break;
	case AGENT_DO_JUDGE:
		judge_all(s, e);
		break;
	case AGENT_DO_SETTLE:
		turn_settled(s, e->load);
		break;
	case AGENT_DO_POSTPONE:
		break;
	case AGENT_DO_APPEND:
		requests_append(s, &e->append);
		break;
	case AGENT_DO_ANSWER:
		requests_answer(s, &e->answer);
		break;
	case AGENT_DO_RELEASE:
		requests_release(s, e->finish.requests, e->finish.n);
		break;
	case AGENT_DO_REFUSE:
		requests_refuse(s, e->finish.requests, e->finish.n, e->finish.code);
		break;
	case AGENT_DO_SEND_HELLO:
		uplink_hello(s);
		break;
	case AGENT_DO_SEND_BATCH:
		s->uplink->has_send = true;
		s->uplink->send_first = e->send.first_seq;
		s->uplink->send_end = e->send.end_seq;
		s->uplink->send_max_bytes = e->send.max_bytes;
		break;
	case AGENT_DO_KEEP_BOOKED:
		uplink_keep_booked(s);
		break;
	case AGENT_DO_KEEP_PROOF:
		uplink_keep_proof(s);
		break;
	case AGENT_DO_DOWN_COMPARE:
		uplink_down_compare(s, e->compare_seq);
		break;
	case AGENT_DO_DOWN_PERSIST:
		uplink_down_persist(s, e->persist.skip);
		break;
	case AGENT_DO_DOWN_ACK:
		uplink_down_ack(s, e->down_ack.seq, e->down_ack.credit_total);
		break;
	case AGENT_DO_DOWN_PULL:
		uplink_down_pull(s, e->down_pull.from_seq, e->down_pull.credit_total);
		break;
	case AGENT_DO_HEARTBEAT:
		uplink_heartbeat(s);
		break;
	case AGENT_DO_RESTART_LINK:
		/* The core sees whole messages only, and a long one may still be coming in. */
		if (strcmp(e->why, "silence") != 0 ||
		    !link_client_is_receiving(s->uplink->client, AGENT_SILENCE_MS))
			link_client_restart(s->uplink->client, e->why);
		break;
	case AGENT_DO_ALARM:
		alarm_log(e);
		break;
	case AGENT_DO_MAKE_BALLAST:
		disk_make_ballast(s, e->ballast_bytes);
		break;
	case AGENT_DO_GIVE_UP_BALLAST:
		disk_give_up_ballast(s);
		break;
	case AGENT_DO_REPORT_CLOCK:
		on_clock_level(s);
		break;
	case AGENT_DO_REPORT_DISK:
		disk_report(s);
		break;
	}
}
