/* Tests how members' phone numbers that earlier versions stored are brought to the present form. */
#include <string.h>

#include "store-agent/io/members/members.h"
#include "store-agent/io/turn/store.h"
#include "tests/unit/store/store_fixture.h"

static struct members members;

/* Open a card whose member has this phone number, as the version before this one stored it. */
static void open_with(struct store_fixture *store_fixture, struct store *s, const char *card_no,
		      const char *phone)
{
	struct agent_command c = fixture_open(store_fixture, card_no);
	struct member m = { .name = "王小明" };
	uint8_t id[ACCOUNT_ID_BYTES];

	assert_true(fixture_do(store_fixture, &c)->is_append);
	account_id(store_fixture->id.account_key, card_no, strlen(card_no), id);
	strcpy(m.phone, phone);
	assert_int_equal(members_keep(s, id, &m), 0);
	assert_int_equal(journal_commit(s->journal), 0);
}

static size_t count_found(struct store *s, const char *phone)
{
	uint8_t index[MEMBER_INDEX_BYTES], ids[8][ACCOUNT_ID_BYTES];

	member_phone_index(&members.keys, phone, index);
	return journal_find_accounts(s->journal, JOURNAL_BY_PHONE, index, sizeof(index), ids, 8);
}

static void numbers_that_earlier_versions_stored_are_found_once_renewed(void **state)
{
	struct store_fixture *store_fixture = *state;
	struct store s = { .journal = store_fixture->journal, .members = &members };

	members_renew(&s); /* there is no key yet, so nothing happens */
	assert_int_equal(member_keys_need(&members.keys, store_fixture->dir), 0);
	open_with(store_fixture, &s, "4001", "13800135678");
	open_with(store_fixture, &s, "4002", "008613800135678");
	open_with(store_fixture, &s, "4003", "8613800135678");
	open_with(store_fixture, &s, "4004", "+862112345678");
	open_with(store_fixture, &s, "4005", "");
	assert_int_equal(count_found(&s, "13800135678"), 1);
	assert_int_equal(count_found(&s, "02112345678"), 0);
	members_renew(&s);
	assert_false(journal_has_writes(s.journal));
	assert_int_equal(count_found(&s, "13800135678"), 3);
	assert_int_equal(count_found(&s, "02112345678"), 1);
	open_with(store_fixture, &s, "4006", "008613800135678");
	members_renew(&s); /* it is done once, and new members have the present form */
	assert_int_equal(count_found(&s, "13800135678"), 3);
}

static void members_under_another_key_are_renewed_when_it_is_back(void **state)
{
	struct store_fixture *store_fixture = *state;
	struct store s = { .journal = store_fixture->journal, .members = &members };
	struct member_keys key;

	assert_int_equal(member_keys_need(&members.keys, store_fixture->dir), 0);
	open_with(store_fixture, &s, "4001", "008613800135678");
	key = members.keys;
	members.keys.id[0] ^= 1;
	members_renew(&s);
	members.keys = key;
	assert_int_equal(count_found(&s, "13800135678"), 0);
	members_renew(&s);
	assert_int_equal(count_found(&s, "13800135678"), 1);
}

static int setup(void **state)
{
	memset(&members, 0, sizeof(members));
	return fixture_setup(state);
}

#define T(f) cmocka_unit_test_setup_teardown(f, setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(numbers_that_earlier_versions_stored_are_found_once_renewed),
		T(members_under_another_key_are_renewed_when_it_is_back),
	};

	return cmocka_run_group_tests_name("members", tests, NULL, NULL);
}
