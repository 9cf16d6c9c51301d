#include "store-agent/io/members/members.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/member/privacy_notice.h"
#include "common/io/xalloc.h"
#include "store-agent/io/turn/store.h"

#define NOTICE "privacy_notice" /* in the journal's meta */

int members_keep(struct store *s, const uint8_t id[ACCOUNT_ID_BYTES], const struct member *m)
{
	uint8_t sealed[MEMBER_SEALED_BYTES];
	uint8_t phone[MEMBER_INDEX_BYTES], last4[MEMBER_INDEX_BYTES];
	bool has_phone = m->phone[0] != '\0';

	member_seal(&s->members->keys, id, m, sealed);
	if (has_phone) {
		member_phone_index(&s->members->keys, m->phone, phone);
		member_last4_index(&s->members->keys, m->phone, last4);
	}
	return journal_put_member(s->journal, id, sealed, has_phone ? phone : NULL,
				  has_phone ? last4 : NULL);
}

bool members_read(struct store *s, const uint8_t *id, struct member *ret)
{
	struct journal_owner owner;

	if (s->members->keys.state != MEMBER_KEY_READY)
		return false;
	journal_read_owner(s->journal, id, &owner);
	return owner.has_member && member_open(&s->members->keys, id, owner.sealed, ret) == 0;
}

bool members_has_other(struct store *s, const uint8_t *id, const json_t *record)
{
	struct member m;

	return members_read(s, id, &m) && (strcmp(m.name, json_text(record, "name")) != 0 ||
					   strcmp(m.phone, json_text(record, "phone")) != 0 ||
					   strcmp(m.birthday, json_text(record, "birthday")) != 0);
}

/* ---- to and from HQ ---- */

static int keep_record(struct store *s, const uint8_t *id, const json_t *record)
{
	struct member m;

	snprintf(m.name, sizeof(m.name), "%s", json_text(record, "name"));
	snprintf(m.phone, sizeof(m.phone), "%s", json_text(record, "phone"));
	snprintf(m.birthday, sizeof(m.birthday), "%s", json_text(record, "birthday"));
	return members_keep(s, id, &m);
}

int members_register(struct store *s, const uint8_t *id, const json_t *record)
{
	ProtobufCBinaryData sealed =
		member_post_seal_change(s->identity.hq_key, id, store_time_ms(s), record);
	int r = journal_put_change(s->journal, id, sealed);

	free(sealed.data);
	member_sync_wake(s, MEMBER_SEND);
	return r == 0 ? keep_record(s, id, record) : r;
}

int members_take_account(struct store *s, const Trib__V1__MemberFound *found, uint8_t *ret_id)
{
	Trib__V1__AccountFacts *f =
		trib__v1__account_facts__unpack(NULL, found->facts.len, found->facts.data);
	bool is_known = false;
	int r = 0;

	if (f != NULL && f->account.len == ACCOUNT_ID_BYTES)
		r = journal_put_facts(s->journal, f, &is_known);
	if (r == 0 && is_known)
		memcpy(ret_id, f->account.data, ACCOUNT_ID_BYTES);
	trib__v1__account_facts__free_unpacked(f, NULL);
	return r == 0 && !is_known ? ERR_INVALID : r;
}

int members_take_back(struct store *s, const Trib__V1__MemberFound *found)
{
	json_t *record = json_loads(found->record, 0, NULL);
	uint8_t id[ACCOUNT_ID_BYTES];
	int r = record != NULL ? members_take_account(s, found, id) : ERR_INVALID;

	if (r == 0)
		r = keep_record(s, id, record);
	json_decref(record);
	return r;
}

int members_keep_notice(struct store *s, const char *notice)
{
	return journal_put(s->journal, NOTICE, notice, strlen(notice));
}

json_t *members_read_notice(struct store *s)
{
	char *text = xcalloc(1, PRIVACY_NOTICE_MAX_BYTES + 1);
	json_t *notice;
	size_t len;

	(void)journal_get(s->journal, NOTICE, text, PRIVACY_NOTICE_MAX_BYTES, &len);
	notice = privacy_notice_load(text);
	free(text);
	return notice;
}

/* ---- birthdays ---- */

/* Where HQ's list of today's birthdays names the account last, counted from 1; 0: nowhere. */
static size_t find_todays(const struct member_birthdays *b, const struct account *a, bool is_second)
{
	uint8_t name[ACCOUNT_ID_BYTES];
	size_t i = b->n;

	if (i > 0)
		member_post_birthday(a->id, b->day, is_second, name);
	while (i > 0 && memcmp(b->accounts[i - 1], name, ACCOUNT_ID_BYTES) != 0)
		i--;
	return i;
}

void members_load_birthday(struct store *s, struct account *a)
{
	const struct member_birthdays *b = &s->members->sync.birthdays;
	time_t midnight = (time_t)b->day * 86400;
	size_t listed = find_todays(b, a, false);
	struct member m;
	struct tm day;

	if (find_todays(b, a, true) > listed)
		return;
	if (members_read(s, a->id, &m) && strlen(m.birthday) == MEMBER_BIRTHDAY_BYTES) {
		a->birth_month = (uint8_t)atoi(m.birthday + strlen("yyyy-"));
		a->birth_day = (uint8_t)atoi(m.birthday + strlen("yyyy-mm-"));
	} else if (listed > 0 &&
		   gmtime_r(&midnight, &day) != NULL) { /* another store has the record */
		a->birth_month = (uint8_t)(day.tm_mon + 1);
		a->birth_day = (uint8_t)day.tm_mday;
	}
	sodium_memzero(&m, sizeof(m));
}
