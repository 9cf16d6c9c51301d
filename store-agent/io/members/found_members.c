#include "store-agent/io/members/found_members.h"

#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"

#define WAIT_MS (3600 * 1000)

/* Move the answer to the journal if this is the usual store. If the disk is full, the answer is lost,
 * and the member's next search brings it again. */
static void keep_if_usual(struct store *s, struct found_waiting *w)
{
	const struct account *a = journal_read_account(s->journal, w->found.account);

	if (a == NULL || a->usual_store != ACCOUNT_USUAL_HERE || a->cards.is_merged)
		return;
	(void)!journal_put_found(s->journal, w->phone_index, &w->found);
	*w = (struct found_waiting){ 0 };
}

/* Whether the account's own record is here, and has this number. */
static bool has_record(struct store *s, const char *phone, const uint8_t *id)
{
	uint8_t index[MEMBER_INDEX_BYTES], ids[MEMBER_SEARCH_MAX][ACCOUNT_ID_BYTES];
	size_t n;

	member_phone_index(&s->members->keys, phone, index);
	n = journal_find_accounts(s->journal, JOURNAL_BY_PHONE, index, sizeof(index), ids,
				  MEMBER_SEARCH_MAX);
	while (n > 0 && memcmp(ids[n - 1], id, ACCOUNT_ID_BYTES) != 0)
		n--;
	return n > 0;
}

void found_members_note(struct store *s, const char *phone, const uint8_t *id, const char *masked)
{
	struct found_members *f = &s->members->found;
	struct found_waiting *w = &f->waiting[f->next];
	struct member m = { 0 };
	json_t *record;

	if (member_keys_need(&s->members->keys, s->data_dir) < 0 || has_record(s, phone, id))
		return;
	record = json_loads(masked, 0, NULL);
	snprintf(m.name, sizeof(m.name), "%s", json_text(record, "name"));
	json_decref(record);
	memcpy(w->found.account, id, ACCOUNT_ID_BYTES);
	member_seal(&s->members->keys, id, &m, w->found.sealed);
	member_phone_index(&s->members->keys, phone, w->phone_index);
	w->until_ms = clock_monotonic_ms() + WAIT_MS;
	f->next = (f->next + 1) % FOUND_WAITING_MAX;
	keep_if_usual(s, w);
}

void found_members_keep(struct store *s)
{
	struct found_members *f = &s->members->found;
	uint64_t now_ms = clock_monotonic_ms();

	for (size_t i = 0; i < FOUND_WAITING_MAX; i++) {
		if (f->waiting[i].until_ms <= now_ms)
			f->waiting[i] = (struct found_waiting){ 0 };
		else if (f->down_seq != s->agent->down.durable.seq)
			keep_if_usual(s, &f->waiting[i]);
	}
	f->down_seq = s->agent->down.durable.seq;
	(void)!turn_commit(s);
}

size_t found_members_find(struct store *s, const char *phone,
			  struct found_member ret[MEMBER_SEARCH_MAX])
{
	const struct member_keys *keys = &s->members->keys;
	struct journal_found kept[MEMBER_SEARCH_MAX];
	uint8_t index[MEMBER_INDEX_BYTES];
	size_t n_kept, n = 0;

	if (keys->state != MEMBER_KEY_READY)
		return 0;
	member_phone_index(keys, phone, index);
	n_kept = journal_read_found(s->journal, index, kept, MEMBER_SEARCH_MAX);
	for (size_t i = 0; i < n_kept; i++) {
		json_t *record, *masked;
		struct member m;

		if (member_open(keys, kept[i].account, kept[i].sealed, &m) < 0)
			continue;
		record = json_pack("{s:s, s:s}", "name", m.name, "phone", phone);
		masked = member_masked(record);
		ret[n] = (struct found_member){ 0 };
		memcpy(ret[n].account, kept[i].account, ACCOUNT_ID_BYTES);
		(void)json_dumpb(masked, ret[n++].masked, FOUND_MASKED_BYTES - 1, JSON_COMPACT);
		json_decref(masked);
		json_decref(record);
	}
	return n;
}

int found_members_forget(struct store *s, const uint8_t *id)
{
	struct found_members *f = &s->members->found;

	f->n_forgotten++;
	for (size_t i = 0; i < FOUND_WAITING_MAX; i++) {
		if (id == NULL || memcmp(f->waiting[i].found.account, id, ACCOUNT_ID_BYTES) == 0)
			f->waiting[i] = (struct found_waiting){ 0 };
	}
	return journal_forget_found(s->journal, id);
}
