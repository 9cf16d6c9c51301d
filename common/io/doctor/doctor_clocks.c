#include "common/io/doctor/doctor_clocks.h"

#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "common/io/doctor/doctor.h"
#include "common/io/http/api_error.h"
#include "common/io/xalloc.h"

#define WORST 3
#define VOTES_MAX 256 /* of relays; HQ has no more regions */
#define WARN_MS (20 * 1000)
#define DISPUTED_MS (2 * 60 * 1000) /* then a relay's stores do not follow its clock */

/* ---- the judgement ---- */

static int compare(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return x < y ? -1 : x > y;
}

static const struct doctor_clock *find(const struct doctor_clock *list, size_t n,
				       enum doctor_clock_of of)
{
	for (size_t i = 0; i < n; i++)
		if (list[i].of == of)
			return &list[i];
	return NULL;
}

/* Add the vote of all stores. */
static size_t add_stores(const struct doctor_clock *list, size_t n, int64_t *votes, size_t n_votes)
{
	int64_t *stores = xmalloc((n + 1) * sizeof(*stores));
	size_t n_stores = 0;

	for (size_t i = 0; i < n; i++)
		if (list[i].of == DOCTOR_CLOCK_OF_STORE)
			stores[n_stores++] = list[i].off_ms;
	qsort(stores, n_stores, sizeof(*stores), compare);
	if (n_stores > 0)
		votes[n_votes++] = stores[n_stores / 2];
	free(stores);
	return n_votes;
}

bool doctor_clocks_judge(const struct doctor_clock *list, size_t n, int64_t *ret)
{
	const struct doctor_clock *hq = find(list, n, DOCTOR_CLOCK_OF_HQ);
	const struct doctor_clock *database = find(list, n, DOCTOR_CLOCK_OF_DATABASE);
	int64_t votes[VOTES_MAX + 3];
	size_t n_votes = 0;

	for (size_t i = 0; i < n && n_votes < VOTES_MAX; i++)
		if (list[i].of == DOCTOR_CLOCK_OF_RELAY)
			votes[n_votes++] = list[i].off_ms;
	if (hq != NULL)
		votes[n_votes++] = hq->off_ms;
	if (database != NULL &&
	    (hq == NULL || llabs(database->off_ms - hq->off_ms) > DOCTOR_CLOCKS_AGREE_MS))
		votes[n_votes++] = database->off_ms;
	n_votes = add_stores(list, n, votes, n_votes);
	if (n_votes == 0)
		return false;
	qsort(votes, n_votes, sizeof(*votes), compare);
	if (votes[n_votes / 2] - votes[(n_votes - 1) / 2] > DOCTOR_CLOCKS_AGREE_MS)
		return false;
	*ret = votes[n_votes / 2];
	return true;
}

/* ---- the findings ---- */

/* Whole seconds, since messages are under way for some ms. */
static json_int_t rounded(int64_t ms)
{
	return (llabs(ms) + 500) / 1000 * 1000;
}

static enum doctor_state state_of(enum doctor_clock_of of, int64_t wrong_ms)
{
	if (llabs(wrong_ms) >= DISPUTED_MS &&
	    (of == DOCTOR_CLOCK_OF_RELAY || of == DOCTOR_CLOCK_OF_HQ))
		return DOCTOR_PROBLEM;
	return llabs(wrong_ms) >= WARN_MS ? DOCTOR_WARNING : DOCTOR_OK;
}

static void report(json_t *findings, const struct doctor_clock *c, int64_t wrong_ms)
{
	static const char *const codes[] = {
		[DOCTOR_CLOCK_OF_STORE] = "clock_store_off",
		[DOCTOR_CLOCK_OF_RELAY] = "clock_relay_off",
		[DOCTOR_CLOCK_OF_HQ] = "clock_hq_off",
		[DOCTOR_CLOCK_OF_DATABASE] = "clock_database_off",
	};

	doctor_add(findings, state_of(c->of, wrong_ms), "clock", codes[c->of], "{s:s, s:I, s:s}",
		   "where", c->name, "off_ms", rounded(wrong_ms), "side",
		   wrong_ms > 0 ? "fast" : "slow");
}

static void report_own(json_t *findings, const struct doctor_clock *own, int64_t wrong_ms)
{
	bool is_off = llabs(wrong_ms) > DOCTOR_CLOCKS_AGREE_MS;

	doctor_add(findings, state_of(own->of, wrong_ms), "clock",
		   is_off ? "clock_own_off" : "clock_ok", "{s:o, s:I, s:s}", "clock_at",
		   api_time((int64_t)time(NULL) * 1000), "off_ms",
		   is_off ? rounded(wrong_ms) : (json_int_t)llabs(wrong_ms), "side",
		   wrong_ms > 0 ? "fast" : "slow");
}

/* It is undecided which clock is wrong: report the first one that differs from ours. */
static void report_disagreement(json_t *findings, const struct doctor_clock *list, size_t n)
{
	static const char *const words[] = {
		[DOCTOR_CLOCK_OF_STORE] = "the_stores",
		[DOCTOR_CLOCK_OF_RELAY] = "relay",
		[DOCTOR_CLOCK_OF_HQ] = "hq",
		[DOCTOR_CLOCK_OF_DATABASE] = "postgres",
	};
	size_t i = 1;

	while (i + 1 < n && llabs(list[i].off_ms) <= DOCTOR_CLOCKS_AGREE_MS)
		i++;
	doctor_add(findings, state_of(DOCTOR_CLOCK_OF_HQ, list[i].off_ms), "clock", "clocks_apart",
		   "{s:o, s:s, s:I}", "clock_at", api_time((int64_t)time(NULL) * 1000), "other",
		   words[list[i].of], "off_ms", rounded(list[i].off_ms));
}

/* Report the stores whose clocks are the furthest off. */
static void report_stores(json_t *findings, const struct doctor_clock *list, size_t n,
			  int64_t right_ms)
{
	int64_t limit_ms = INT64_MAX;

	for (int reported = 0; reported < WORST; reported++) {
		const struct doctor_clock *worst = NULL;
		int64_t worst_ms = DOCTOR_CLOCKS_AGREE_MS;

		for (size_t i = 1; i < n; i++) {
			int64_t ms = llabs(list[i].off_ms - right_ms);

			if (list[i].of == DOCTOR_CLOCK_OF_STORE && ms > worst_ms && ms < limit_ms) {
				worst = &list[i];
				worst_ms = ms;
			}
		}
		if (worst == NULL)
			return;
		report(findings, worst, worst->off_ms - right_ms);
		limit_ms = worst_ms;
	}
}

void doctor_check_clocks(json_t *findings, const struct doctor_clock *list, size_t n,
			 bool is_own_reported)
{
	int64_t right_ms;

	if (n < 2 && !is_own_reported)
		doctor_add(findings, DOCTOR_OK, "clock", "clock_alone", "{s:o}", "clock_at",
			   api_time((int64_t)time(NULL) * 1000));
	if (n < 2)
		return;
	if (!doctor_clocks_judge(list, n, &right_ms)) {
		if (!is_own_reported)
			report_disagreement(findings, list, n);
		return;
	}
	if (!is_own_reported)
		report_own(findings, &list[0], -right_ms);
	for (size_t i = 1; i < n; i++)
		if (list[i].of != DOCTOR_CLOCK_OF_STORE &&
		    llabs(list[i].off_ms - right_ms) > DOCTOR_CLOCKS_AGREE_MS)
			report(findings, &list[i], list[i].off_ms - right_ms);
	report_stores(findings, list, n, right_ms);
}
