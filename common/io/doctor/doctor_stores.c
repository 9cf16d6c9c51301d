/* Checks the stores below a node; relays and HQ call it. */
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/doctor/doctor.h"
#include "common/io/doctor/store_health.h"
#include "common/io/http/api_error.h"

#define WORST 5
#define LONG_OFFLINE_MS (INT64_C(24) * 3600 * 1000) /* longer than any night */
#define BEHIND 1000 /* entries; a busy moment leaves fewer */

/* 0: the store stopped something; 1: it is offline; 2: neither. The lowest rank comes first. */
static int rank_of(const struct doctor_store *s)
{
	char trouble[STORE_TROUBLE_BYTES];

	store_health_trouble(s->health, trouble);
	if (strstr(trouble, "journal_rolled_back") !=
	    NULL) /* that does not end while it is offline */
		return 0;
	return !s->is_online ? 1 : s->health->whys != 0 ? 0 : 2;
}

/* Sort by rank, then the longest offline first, then the most unbooked entries first. */
static int by_trouble(const void *a, const void *b)
{
	const struct doctor_store *x = a, *y = b;

	if (rank_of(x) != rank_of(y))
		return rank_of(x) - rank_of(y);
	if (!x->is_online && x->seen_ms != y->seen_ms)
		return x->seen_ms < y->seen_ms ? -1 : 1;
	return x->unbooked > y->unbooked ? -1 : x->unbooked < y->unbooked;
}

static void report_store(json_t *findings, const struct doctor_store *s)
{
	bool is_long = (int64_t)time(NULL) * 1000 - s->seen_ms > LONG_OFFLINE_MS;
	const char *code = s->is_online ? "store_behind" : "store_offline";
	char trouble[STORE_TROUBLE_BYTES];

	if (rank_of(s) == 0) {
		store_health_trouble(s->health, trouble);
		doctor_add(findings, DOCTOR_PROBLEM, "stores", "store_troubled", "{s:s, s:s}",
			   "store", s->store, "trouble", trouble);
		return;
	}
	if (s->seen_ms == 0)
		code = "store_never_seen";
	doctor_add(findings, !s->is_online && is_long ? DOCTOR_PROBLEM : DOCTOR_WARNING, "stores",
		   code, "{s:s, s:o, s:I}", "store", s->store, "since_at", api_time(s->seen_ms),
		   "unbooked", (json_int_t)s->unbooked);
}

void doctor_check_stores(json_t *findings, struct doctor_store *list, size_t n)
{
	size_t offline = 0, troubled = 0, reported = 0;

	qsort(list, n, sizeof(*list), by_trouble);
	while (troubled < n && (rank_of(&list[troubled]) < 2 || list[troubled].unbooked > BEHIND)) {
		offline += !list[troubled].is_online;
		troubled++;
	}
	doctor_add(findings, n > 0 ? DOCTOR_OK : DOCTOR_WARNING, "stores",
		   n > 0 ? "stores_ok" : "stores_none", "{s:I, s:I}", "stores", (json_int_t)n,
		   "online", (json_int_t)(n - offline));
	for (size_t i = 0; i < troubled; i++) {
		if (!list[i].is_relay_offline && reported++ < WORST)
			report_store(findings, &list[i]);
	}
	if (reported > WORST)
		doctor_add(findings, DOCTOR_WARNING, "stores", "stores_more", "{s:I}", "more",
			   (json_int_t)(reported - WORST));
}
