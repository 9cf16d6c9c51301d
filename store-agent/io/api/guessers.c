#include "store-agent/io/api/guessers.h"

#include <stdio.h>
#include <string.h>

static bool is_old(const struct guesser *x, uint64_t now_ms)
{
	return now_ms - x->since_ms >= GUESSES_MS;
}

bool guessers_is_stopped(const struct guessers *g, const char *address, uint64_t now_ms)
{
	for (size_t i = 0; i < GUESSERS_MAX; i++)
		if (strcmp(g->list[i].address, address) == 0)
			return g->list[i].wrong >= GUESSES_MAX && !is_old(&g->list[i], now_ms);
	return false;
}

void guessers_count(struct guessers *g, const char *address, uint64_t now_ms)
{
	struct guesser *x = &g->list[0];

	for (size_t i = 0; i < GUESSERS_MAX; i++) {
		if (strcmp(g->list[i].address, address) == 0) {
			x = &g->list[i];
			break;
		}
		if (g->list[i].since_ms < x->since_ms)
			x = &g->list[i];
	}
	if (strcmp(x->address, address) != 0 || is_old(x, now_ms)) {
		*x = (struct guesser){ .since_ms = now_ms };
		snprintf(x->address, sizeof(x->address), "%s", address);
	}
	x->wrong++;
	g->unreported++;
}

unsigned guessers_take_report(struct guessers *g, uint64_t now_ms)
{
	unsigned n = g->unreported;

	if (n == 0 || now_ms < g->report_ms)
		return 0;
	g->unreported = 0;
	g->report_ms = now_ms + GUESSES_MS;
	return n;
}
