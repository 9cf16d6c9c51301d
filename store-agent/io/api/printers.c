#include "store-agent/io/api/printers.h"

#include <stdio.h>
#include <string.h>

#include "store-agent/io/api/api.h"
#include "store-agent/io/turn/store.h"

#define RETRY_S 3.0

bool printers_address(struct store *s, int32_t place, struct printer_address *ret)
{
	char choice[PRINTER_CHOICE_MAX + 1];

	journal_printer(s->journal, place, choice);
	if (choice[0] == '\0' || printer_parse_choice(choice, ret) < 0)
		*ret = place == PLACE_STORE ? s->api->printers.configured :
					      (struct printer_address){ .socket_len = 0 };
	return ret->name[0] != '\0';
}

static struct printer_slot *slot_of(struct store *s, int32_t place)
{
	struct printer_slot *slots = s->api->printers.slots, *idle = NULL;
	struct printer_address at;

	if (!printers_address(s, place, &at) && !printers_address(s, PLACE_STORE, &at))
		return NULL;
	for (struct printer_slot *slot = slots; slot < slots + PRINTERS_MAX; slot++) {
		if (strcmp(slot->printer.at.name, at.name) == 0)
			return slot;
		if (slot->printer.n_jobs == 0 && slot->slip[0] == '\0' &&
		    (idle == NULL || idle->printer.at.name[0] != '\0'))
			idle = slot;
	}
	if (idle != NULL) {
		*idle = (struct printer_slot){ .is_paused = false };
		printer_init(&idle->printer, s->loop, &at);
	}
	return idle;
}

static int32_t place_of(struct store *s, const struct journal_slip *slip)
{
	struct printer_address at;

	return slip->is_for_bar && printers_address(s, PLACE_BAR, &at) ? PLACE_BAR :
									 (int32_t)slip->lane;
}

struct printer *printers_find(struct store *s, int32_t place)
{
	struct printer_slot *slot = slot_of(s, place);

	return slot != NULL ? &slot->printer : NULL;
}

struct printer *printers_find_for(struct store *s, const struct journal_slip *slip)
{
	return printers_find(s, place_of(s, slip));
}

/* While the disk is full, the slot keeps the slip's name. Otherwise it would print that slip again and again. */
static void note_printed(struct store *s, struct printer_slot *slot)
{
	turn_end(s);
	if (journal_end_slip(s->journal, slot->slip) < 0 || turn_commit(s) < 0) {
		journal_rollback(s->journal);
		return;
	}
	slot->slip[0] = '\0';
	slot->is_slip_printed = false;
}

static void on_slip_sent(const struct printer_client *client, int error)
{
	struct printer_slot *slot = client->ctx;

	if (error != 0) {
		slot->slip[0] = '\0';
		slot->is_paused = true;
		return;
	}
	slot->is_slip_printed = true;
	note_printed(client->store, slot);
	printers_send_slips(client->store);
}

static void submit_slip(void *ctx, const struct journal_slip *slip)
{
	const struct printer_client *client = ctx;
	struct printer_slot *slot = client->ctx;

	snprintf(slot->slip, sizeof(slot->slip), "%s", slip->name);
	if (printer_submit(&slot->printer, &slip->paper, client) < 0)
		on_slip_sent(client, -1);
}

static void send_slip(void *ctx, const struct journal_slip *slip)
{
	struct store *s = ctx;
	struct printers *all = &s->api->printers;
	struct printer_slot *slot = slot_of(s, place_of(s, slip));
	struct printer_client client = { .done = on_slip_sent, .store = s, .ctx = slot };

	if (!ev_is_active(&all->retry)) {
		ev_timer_set(&all->retry, RETRY_S, 0);
		ev_timer_start(s->loop, &all->retry);
	}
	if (slip->at_ms < store_time_ms(s) - SLIP_KEPT_MS) {
		all->has_expired_slip = true;
		return;
	}
	if (slot == NULL || slot->slip[0] != '\0' || slot->is_paused)
		return;
	for (size_t i = 0; i < PRINTERS_MAX; i++) {
		if (strcmp(all->slots[i].slip, slip->name) == 0) /* its address has just changed */
			return;
	}
	(void)journal_read_slip(s->journal, slip->name, submit_slip, &client);
}

void printers_send_slips(struct store *s)
{
	journal_each_waiting_slip(s->journal, send_slip, s);
}

static void forget_expired(struct store *s)
{
	s->api->printers.has_expired_slip = false;
	turn_end(s);
	if (journal_forget_slips(s->journal, store_time_ms(s)) < 0 || turn_commit(s) < 0)
		journal_rollback(s->journal);
}

static void on_retry(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct store *s = timer->data;
	struct printer_slot *slots = s->api->printers.slots;

	(void)loop;
	(void)events;
	for (size_t i = 0; i < PRINTERS_MAX; i++) {
		slots[i].is_paused = false;
		if (slots[i].is_slip_printed)
			note_printed(s, &slots[i]);
	}
	if (s->api->printers.has_expired_slip)
		forget_expired(s);
	printers_send_slips(s);
}

void printers_start(struct store *s, const struct printer_address *configured)
{
	struct printers *all = &s->api->printers;

	all->configured = *configured;
	ev_timer_init(&all->retry, on_retry, RETRY_S, 0);
	all->retry.data = s;
	printers_send_slips(s);
}

void printers_stop(struct store *s)
{
	struct printers *all = &s->api->printers;

	ev_timer_stop(s->loop, &all->retry);
	for (size_t i = 0; i < PRINTERS_MAX; i++)
		printer_finish(&all->slots[i].printer);
}
