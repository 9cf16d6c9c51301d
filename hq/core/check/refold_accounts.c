/* Compares accounts and cards with their entries; called by refold.c and hq/io/check. */
#include <sodium.h>
#include <string.h>

#include "hq/core/check/refold_private.h"

_Static_assert(ACCOUNT_TYPE_MAX <= sizeof(struct refold_text), "a type or tier fits");

/* Equal texts get the same number. The empty one has 0, as in a new row. */
static uint32_t number_of(struct refold *r, const char *text)
{
	struct refold_text key = { 0 };
	const struct refold_text *row;

	if (text[0] == '\0')
		return 0;
	memcpy(key.text, text, strnlen(text, sizeof(key.text) - 1));
	row = growing_at(&r->texts, &key);
	return (uint32_t)(row - (const struct refold_text *)growing_row(&r->texts, 0)) + 1;
}

const char *refold_text(const struct refold *r, uint32_t number)
{
	if (number == 0 || number > growing_n(&r->texts)) /* the last proof's file may be damaged */
		return "";
	return ((const struct refold_text *)growing_row(&r->texts, number - 1))->text;
}

void refold_found_account(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES],
			  const char *type, int32_t home, const char *mask, int64_t points_owed)
{
	struct refold_account *a = growing_at(&r->accounts, account);
	uint32_t type_no = number_of(r, type), mask_no = number_of(r, mask);

	if (a->is_found) { /* it was proven; only refold_set_type() changes one of these */
		a->is_home_right &= a->found_home == home;
		a->is_type_right &= a->found_type == type_no;
		a->is_mask_right &= a->found_mask == mask_no;
	}
	a->is_found = true;
	a->found_home = home;
	a->found_owed = points_owed;
	a->found_type = type_no;
	a->found_mask = mask_no;
}

void refold_found_tier(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES], const char *tier)
{
	struct refold_account *a = growing_at(&r->accounts, account);

	a->found_tier = number_of(r, tier);
}

void refold_set_tier(struct refold *r, const uint8_t *account, const char *tier)
{
	struct refold_account *a = growing_at(&r->accounts, account);

	a->tier = number_of(r, tier);
}

void refold_set_type(struct refold *r, const uint8_t *account, const char *type)
{
	struct refold_account *a = growing_at(&r->accounts, account);

	a->type = number_of(r, type);
	a->is_type_right = a->found_type == a->type;
}

static void hash_pin(const void *sealed, size_t len, uint8_t ret[HEAD_BYTES])
{
	memset(ret, 0, HEAD_BYTES);
	if (len > 0)
		crypto_generichash(ret, HEAD_BYTES, sealed, len, NULL, 0);
}

void refold_found_pin(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES], bool has_pin,
		      const void *sealed, size_t len)
{
	struct refold_account *a = growing_at(&r->accounts, account);
	uint8_t hash[HEAD_BYTES];

	hash_pin(sealed, len, hash);
	if ((a->is_opened || a->is_pin_decided) && a->found_has_pin == has_pin &&
	    memcmp(a->found_pin, hash, HEAD_BYTES) == 0)
		return; /* as it was proven */
	a->found_has_pin = has_pin;
	/* This holds until an opening or a decision has a PIN. */
	a->is_pin_right = !has_pin && !a->is_opened && !a->is_pin_decided;
	memcpy(a->found_pin, hash, HEAD_BYTES);
}

void refold_found_member(struct refold *r, const uint8_t account[ACCOUNT_ID_BYTES], bool has_member)
{
	struct refold_account *a = growing_at(&r->accounts, account);

	a->found_has_member = has_member;
}

static bool is_pin_of(const struct refold_account *a, const Trib__V1__AccountOpened *opened)
{
	uint8_t hash[HEAD_BYTES];

	hash_pin(opened->pin_sealed.data, opened->has_pin_sealed ? opened->pin_sealed.len : 0,
		 hash);
	return a->found_has_pin == (opened->has_pin != 0) &&
	       memcmp(a->found_pin, hash, sizeof(hash)) == 0;
}

static struct refold_card *card_at(struct refold *r, struct refold_card_name name)
{
	uint32_t mask = number_of(r, name.masked);
	crypto_generichash_state state;
	uint8_t digest[HEAD_BYTES];
	struct refold_card *c;

	crypto_generichash_init(&state, NULL, 0, sizeof(digest));
	crypto_generichash_update(&state, name.hash, ACCOUNT_ID_BYTES);
	crypto_generichash_update(&state, (const uint8_t *)name.masked, strlen(name.masked) + 1);
	crypto_generichash_update(&state, name.sealed.data, name.sealed.len);
	crypto_generichash_final(&state, digest, sizeof(digest));
	c = growing_at(&r->cards, digest);
	c->mask = mask;
	return c;
}

struct refold_card *refold_found_card(struct refold *r, struct refold_card_name name,
				      const uint8_t account[ACCOUNT_ID_BYTES])
{
	struct refold_card *c = card_at(r, name);

	c->is_right &= memcmp(c->found_account, account, ACCOUNT_ID_BYTES) ==
		       0; /* if it was proven */
	c->is_found = true;
	memcpy(c->found_account, account, ACCOUNT_ID_BYTES);
	return c;
}

/* True if an entry booked at b may be the first one. *ret_is_new: it is before all seen so far. */
static bool may_be_first(bool is_known, const struct refold_booking *first,
			 const struct refold_booking *b, bool *ret_is_new)
{
	*ret_is_new = !is_known || (b->no < first->no && b->at != first->at);
	return *ret_is_new || b->at == first->at;
}

void refold_name_card(struct refold *r, struct refold_card_name name,
		      const ProtobufCBinaryData *account, const struct refold_booking *b)
{
	struct refold_card *c = card_at(r, name);
	bool is_new;

	if (!may_be_first(c->is_named, &c->first, b, &is_new))
		return;
	if (is_new) {
		c->first = *b;
		c->is_named = true;
		c->is_right = false;
		memcpy(c->account, account->data, ACCOUNT_ID_BYTES);
	}
	c->is_right |= memcmp(c->found_account, account->data, ACCOUNT_ID_BYTES) == 0;
}

void refold_set_pin(struct refold *r, const uint8_t *account, uint64_t no,
		    ProtobufCBinaryData sealed)
{
	const Trib__V1__AccountOpened as = { .has_pin = 1,
					     .has_pin_sealed = 1,
					     .pin_sealed = sealed };
	struct refold_account *a = growing_at(&r->accounts, account);
	struct refold_decided *d = growing_at(&r->decided, account);

	if (no < d->pin_no)
		return;
	d->pin_no = no;
	a->is_pin_decided = true;
	a->is_pin_right = is_pin_of(a, &as);
}

static struct refold_store store_key(const char *code)
{
	struct refold_store key = { 0 };

	memcpy(key.code, code, strnlen(code, sizeof(key.code)));
	return key;
}

void refold_found_store(struct refold *r, const char *code, int32_t store)
{
	((struct refold_store *)growing_at(&r->stores, store_key(code).code))->store = store;
}

/* The store that an opening by `store` asks for as the home (MC7). */
static int32_t chosen_home(struct refold *r, const Trib__V1__AccountOpened *opened, int32_t store)
{
	const struct refold_store *online, *chosen;

	if (opened->home == NULL)
		return store;
	online = growing_find(&r->stores, store_key("ONLINE").code);
	chosen = growing_find(&r->stores, store_key(opened->home).code);
	return online != NULL && online->store == store && chosen != NULL ? chosen->store : store;
}

void refold_open_account(struct refold *r, const Trib__V1__Entry *e,
			 const Trib__V1__AccountOpened *opened, int32_t store,
			 const struct refold_booking *b)
{
	struct refold_account *a = growing_at(&r->accounts, e->account.data);
	const struct refold_card_name card = { e->account.data, opened->card_sealed,
					       opened->card_masked };
	uint32_t type_no, mask_no;
	bool is_new, is_home_right;
	int32_t home;

	a->has_member |= opened->has_member != 0;
	refold_name_card(r, card, &e->account, b);
	if (opened->has_pin && !a->is_pin_decided &&
	    may_be_first(a->has_pin, &a->first_pin, b, &is_new)) {
		a->has_pin = true;
		a->first_pin = *b;
		a->is_pin_right = (a->is_pin_right && !is_new) || is_pin_of(a, opened);
	}
	if (!may_be_first(a->is_opened, &a->first, b, &is_new))
		return;
	type_no = number_of(r, opened->account_type);
	mask_no = number_of(r, card.masked);
	home = refold_home(r, chosen_home(r, opened, store));
	if (is_new) {
		a->first = *b;
		a->is_opened = true;
		a->home = home;
		a->is_home_right = a->is_type_right = a->is_mask_right = false;
		a->type = type_no;
		a->mask = mask_no;
	}
	/* HQ's own journal may yet close the store, so then the home is compared at the end. */
	a->is_opened_by_hq = e->node == 0;
	/* No journal says whether the chosen store had enrolled by then, so ONLINE itself is right too. */
	is_home_right = a->is_opened_by_hq || a->found_home == home ||
			a->found_home == refold_home(r, store);
	a->is_home_right |= is_home_right;
	a->is_type_right |= is_home_right && a->found_type == type_no;
	a->is_mask_right |= is_home_right && a->found_mask == mask_no;
}
