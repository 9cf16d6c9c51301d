#include "store-agent/io/api/lanes.h"

#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/encode.h"
#include "common/io/keys.h"
#include "common/io/log.h"

#define ADMIN_TOKEN_MIN 16
#define ADMIN_TOKEN_MAX 128
#define REPORT_REFUSED_MS 60000
#define TOKEN_RANDOM_BYTES 32
#define LAST_NUMBER "last_counter" /* journal's meta: the number that was chosen last */

static void hash(const char *text, uint8_t ret[JOURNAL_HASH_BYTES])
{
	crypto_generichash(ret, JOURNAL_HASH_BYTES, (const uint8_t *)text, strlen(text), NULL, 0);
}

static void token_create(bool is_counter, char ret_token[LANE_TOKEN_BYTES])
{
	uint8_t random[TOKEN_RANDOM_BYTES];

	randombytes_buf(random, sizeof(random));
	if (is_counter)
		sodium_bin2hex(ret_token, LANE_TOKEN_BYTES, random, LANE_KEY_DIGITS / 2);
	else
		sodium_bin2base64(ret_token, LANE_TOKEN_BYTES, random, sizeof(random),
				  sodium_base64_VARIANT_URLSAFE_NO_PADDING);
	sodium_memzero(random, sizeof(random));
}

/* The table being read, and the one that it replaces. */
struct loading {
	struct lanes *lanes;
	const struct lane *old;
	size_t n_old;
};

static void add_lane(void *ctx, const struct journal_lane *kept,
		     const uint8_t token_hash[JOURNAL_HASH_BYTES])
{
	struct loading *loading = ctx;
	struct lanes *l = loading->lanes;
	struct lane *lane = &l->list[l->n];

	if (l->n == LANES_MAX)
		return;
	l->n++;
	memset(lane, 0, sizeof(*lane));
	for (size_t i = 0; i < loading->n_old; i++)
		if (loading->old[i].number == kept->number)
			*lane = loading->old[i];
	lane->number = kept->number;
	lane->is_manager = kept->is_manager;
	lane->has_daily_numbers = kept->has_daily_numbers;
	lane->has_chain_prices = kept->has_chain_prices;
	lane->is_counter = kept->is_counter;
	lane->is_for_online = kept->is_for_online;
	if (memcmp(lane->token_hash, token_hash, JOURNAL_HASH_BYTES) != 0) /* another browser */
		lane->session.staff[0] = '\0';
	memcpy(lane->token_hash, token_hash, JOURNAL_HASH_BYTES);
}

void lanes_load(struct lanes *l, struct journal *j)
{
	struct lane old[LANES_MAX];
	struct loading loading = { .lanes = l, .old = old, .n_old = l->n };

	memcpy(old, l->list, sizeof(old));
	l->n = 0;
	journal_each_lane(j, add_lane, &loading);
}

static int read_admin_token(const char *path, char token[ADMIN_TOKEN_MAX], char *err)
{
	int r = key_file_read(path, token, ADMIN_TOKEN_MAX, err);
	size_t len;

	if (r < 0)
		return r;
	len = strlen(token);
	while (len > 0 && isspace((unsigned char)token[len - 1]))
		len--;
	token[len] = '\0';
	return len < ADMIN_TOKEN_MIN ? ERR_INVALID : 0;
}

/* Selling does not need the token. If the file cannot be written, nobody knows the token, and the
 * next start tries again. */
static void create_admin_token(const char *path, char token[ADMIN_TOKEN_MAX])
{
	char line[ADMIN_TOKEN_MAX + 1], why[KEYS_WHY_BYTES];
	struct log_value v;

	if (unlink(path) == 0)
		log_event(LOG_LEVEL_WARNING, "admin_token_replaced", NULL);
	token_create(false, token);
	snprintf(line, sizeof(line), "%s\n", token);
	if (key_file_write(path, line, strlen(line), why) < 0)
		log_event(LOG_LEVEL_WARNING, "no_admin_token", "why=%s", log_quote(&v, why));
	sodium_memzero(line, sizeof(line));
}

int lanes_init(struct lanes *l, const char *dir, struct journal *j, unsigned rate, char *err)
{
	char token[ADMIN_TOKEN_MAX], path[4200];
	int r;

	memset(l, 0, sizeof(*l));
	l->rate = rate;
	lanes_load(l, j);
	snprintf(path, sizeof(path), "%s/%s", dir, ADMIN_TOKEN_FILE);
	r = read_admin_token(path, token, err);
	if (r == ERR_DENIED)
		return r;
	if (r < 0)
		create_admin_token(path, token);
	hash(token, l->admin_hash);
	sodium_memzero(token, sizeof(token));
	return 0;
}

bool lanes_find(const struct lanes *l, const char *token, struct caller *ret)
{
	uint8_t h[JOURNAL_HASH_BYTES];
	bool found = false;

	if (token == NULL)
		return false;
	hash(token, h);
	if (sodium_memcmp(h, l->admin_hash, sizeof(h)) == 0) {
		*ret = (struct caller){ .is_admin = true };
		found = true;
	}
	for (size_t i = 0; i < l->n; i++) {
		if (sodium_memcmp(h, l->list[i].token_hash, sizeof(h)) == 0) {
			*ret = (struct caller){
				.lane = l->list[i].number,
				.index = i,
				.is_manager = l->list[i].is_manager,
				.has_daily_numbers = l->list[i].has_daily_numbers,
				.has_chain_prices = l->list[i].has_chain_prices,
				.is_counter = l->list[i].is_counter,
				.is_for_online = l->list[i].is_for_online,
			};
			found = true;
		}
	}
	return found;
}

/* Log rate limiting at most once a minute per lane. It shows a till that sends in a loop. */
static void report_refused(struct lane *lane, uint64_t now_ms)
{
	lane->refused++;
	if (now_ms < lane->report_refused_ms)
		return;
	log_event(LOG_LEVEL_WARNING, "lane_rate_limited", "lane=%u refused=%u",
		  (unsigned)lane->number, lane->refused);
	lane->refused = 0;
	lane->report_refused_ms = now_ms + REPORT_REFUSED_MS;
}

bool lanes_take(struct lanes *l, const struct caller *who, uint64_t now_ms)
{
	if (who->is_admin)
		return true;
	l->list[who->index].has_called = true;
	if (l->rate == 0)
		return true;
	if (rate_take(&l->list[who->index].bucket, rate_per_second(l->rate), now_ms))
		return true;
	report_refused(&l->list[who->index], now_ms);
	return false;
}

struct lane *lanes_get(struct lanes *l, uint32_t number)
{
	for (size_t i = 0; i < l->n; i++) {
		if (l->list[i].number == number)
			return &l->list[i];
	}
	return NULL;
}

static bool has_room(struct lanes *l, uint32_t lane)
{
	return l->n < LANES_MAX || lanes_get(l, lane) != NULL;
}

int lanes_next_number(struct lanes *l, struct journal *j, uint32_t *ret)
{
	uint32_t number = (uint32_t)journal_get_int(j, LAST_NUMBER, LANE_MAX);
	int r;

	do
		number = number < LANE_MAX ? number + 1 : LANE_FIRST_COUNTER;
	while (lanes_get(l, number) != NULL);
	r = journal_put_int(j, LAST_NUMBER, number);
	if (r == 0)
		*ret = number;
	return r;
}

int lanes_put(struct lanes *l, struct journal *j, const struct journal_lane *lane,
	      char ret_token[LANE_TOKEN_BYTES])
{
	uint8_t h[JOURNAL_HASH_BYTES];

	if (!has_room(l, lane->number))
		return ERR_INVALID;
	token_create(lane->is_counter, ret_token);
	hash(ret_token, h);
	return journal_put_lane(j, lane, h);
}

int lanes_create_code(struct lanes *l, struct journal *j, const struct journal_lane *lane,
		      int64_t wall_ms, char ret_code[PAIRING_CODE_BYTES])
{
	uint8_t random[5], h[JOURNAL_HASH_BYTES];

	if (!has_room(l, lane->number))
		return ERR_INVALID;
	randombytes_buf(random, sizeof(random));
	base32_encode(random, sizeof(random), ret_code);
	hash(ret_code, h);
	return journal_put_pairing(j, h, lane, wall_ms + PAIRING_TTL_MS);
}

int lanes_pair(struct lanes *l, struct journal *j, const char *code, const char *client,
	       int64_t wall_ms, uint64_t now_ms, struct journal_lane *ret_lane,
	       char ret_token[LANE_TOKEN_BYTES])
{
	char upper[PAIRING_CODE_BYTES];
	uint8_t h[JOURNAL_HASH_BYTES];
	struct journal_lane lane;
	int r;

	if (guessers_is_stopped(&l->guessers, client, now_ms))
		return ERR_AGAIN;
	snprintf(upper, sizeof(upper), "%s", code);
	for (char *p = upper; *p != '\0'; p++)
		*p = (char)toupper((unsigned char)*p);
	hash(strlen(code) < PAIRING_CODE_BYTES ? upper : code, h);
	r = journal_take_pairing(j, h, wall_ms, PAIRING_TTL_MS + AGENT_CLOCK_TOLERANCE_MS, &lane);
	if (r == ERR_NOT_FOUND)
		guessers_count(&l->guessers, client, now_ms);
	if (r < 0)
		return r;
	r = lanes_put(l, j, &lane, ret_token);
	if (r == 0)
		*ret_lane = lane;
	return r;
}
