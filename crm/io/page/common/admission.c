#include "crm/io/page/common/admission.h"

#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "crm/io/messages/public_listener.h"

#define REFUSAL_LOG_US UINT64_C(10000000)
#define EVERYBODY_MAX 192
#define DELAYED_MAX 350
#define DELAY_S 1.

_Static_assert(4 * EVERYBODY_MAX + DELAYED_MAX <= PUBLIC_CONNECTIONS_MAX * 3 / 4, "CR23");

enum level {
	LEVEL_BROWSER,
	LEVEL_ADDRESS,
	LEVEL_NETWORK,
	LEVEL_EVERYBODY,
	N_LEVELS
};

/* A page takes milliseconds, so even the members in a mall's Wi-Fi rarely have to wait. */
static const struct {
	const char *name;
	unsigned running_max, waiting_max;
} levels[N_LEVELS] = {
	[LEVEL_BROWSER] = { "browser", 2, 8 },
	[LEVEL_ADDRESS] = { "address", 16, 48 },
	[LEVEL_NETWORK] = { "network", 32, 96 },
	[LEVEL_EVERYBODY] = { "everybody", EVERYBODY_MAX, EVERYBODY_MAX },
};

/* Exists while it has a request. */
struct group {
	LIST_ENTRY(group) link;
	char key[HTTP_ADDRESS_BYTES];
	unsigned n_running, n_waiting;
};

struct admission {
	TAILQ_ENTRY(admission) link; /* in `waiting` */
	struct group *groups[N_LEVELS];
	struct page_request *request;
	page_handler *run;
};

static LIST_HEAD(groups, group) groups[2][N_LEVELS]; /* by has_entered_code */
static TAILQ_HEAD(, admission) waiting = TAILQ_HEAD_INITIALIZER(waiting);
static ev_timer resume;

/* Refused requests that have no response yet. */
static struct {
	struct page_request *requests[DELAYED_MAX];
	size_t n;
	ev_timer timer;
} delayed;

static struct group *group_of(const struct page_request *r, enum level level, const char *key)
{
	struct groups *list = &groups[r->has_entered_code][level];
	struct group *g;

	LIST_FOREACH(g, list, link)
	{
		if (strcmp(g->key, key) == 0)
			return g;
	}
	g = xcalloc(1, sizeof(*g));
	snprintf(g->key, sizeof(g->key), "%s", key);
	LIST_INSERT_HEAD(list, g, link);
	return g;
}

static struct admission *admission_create(struct page_request *r, page_handler *run)
{
	struct admission *a = xmalloc(sizeof(*a));
	char key[HTTP_ADDRESS_BYTES];

	*a = (struct admission){ .request = r, .run = run };
	a->groups[LEVEL_BROWSER] = group_of(r, LEVEL_BROWSER, r->browser);
	a->groups[LEVEL_ADDRESS] =
		group_of(r, LEVEL_ADDRESS, page_client_range(r, HTTP_RANGE_ADDRESS, key));
	a->groups[LEVEL_NETWORK] =
		group_of(r, LEVEL_NETWORK, page_client_range(r, HTTP_RANGE_NETWORK, key));
	a->groups[LEVEL_EVERYBODY] = group_of(r, LEVEL_EVERYBODY, "");
	return a;
}

static void admission_destroy(struct admission *a)
{
	for (size_t i = 0; i < N_LEVELS; i++) {
		if (a->groups[i]->n_running + a->groups[i]->n_waiting == 0) {
			LIST_REMOVE(a->groups[i], link);
			free(a->groups[i]);
		}
	}
	free(a);
}

static bool can_run(const struct admission *a)
{
	for (size_t i = 0; i < N_LEVELS; i++) {
		if (a->groups[i]->n_running >= levels[i].running_max)
			return false;
	}
	return true;
}

/* The name of a level at which no further request may wait, or NULL. */
static const char *full_level(const struct admission *a)
{
	for (size_t i = 0; i < N_LEVELS; i++) {
		if (a->groups[i]->n_waiting >= levels[i].waiting_max)
			return levels[i].name;
	}
	return NULL;
}

/* The request may end in this call, and `a` with it. */
static void start(struct admission *a)
{
	for (size_t i = 0; i < N_LEVELS; i++)
		a->groups[i]->n_running++;
	a->request->admission = a;
	a->run(a->request);
}

static void on_resume(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)revents;
	ev_timer_stop(loop, w);
	for (struct admission *a = TAILQ_FIRST(&waiting), *next; a != NULL; a = next) {
		next = TAILQ_NEXT(a, link);
		if (!can_run(a))
			continue;
		TAILQ_REMOVE(&waiting, a, link);
		for (size_t i = 0; i < N_LEVELS; i++)
			a->groups[i]->n_waiting--;
		start(a);
	}
}

static bool is_resume_due(void)
{
	return ev_is_active(&resume) || ev_is_pending(&resume);
}

/* Anybody can cause this line, so it is written at most every ten seconds. */
static void log_refusal(const struct page_request *r, const char *level)
{
	char address[HTTP_ADDRESS_BYTES];
	static uint64_t next_us;

	if (metrics_now_us() < next_us)
		return;
	next_us = metrics_now_us() + REFUSAL_LOG_US;
	log_event(LOG_LEVEL_WARNING, "page_limited", "limit=%s client=%s", level,
		  page_client_address(r, address));
}

static void refuse(struct page_request *r)
{
	http_reply_header(r->req, "Retry-After", "1");
	page_refuse(
		r, 429, "同时发来的请求过多，本次请求未处理。请稍后再试。",
		"There are too many requests at once, so we have ignored this one. Please try again.");
}

static void on_delayed(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop, (void)w, (void)revents;
	while (delayed.n > 0)
		refuse(delayed.requests[--delayed.n]);
}

/* A client that asks again after each response would otherwise keep the loop busy with refusals. */
static void refuse_later(struct page_request *r)
{
	if (delayed.n == DELAYED_MAX) {
		refuse(r);
		return;
	}
	if (delayed.n == 0) {
		ev_timer_init(&delayed.timer, on_delayed, DELAY_S, 0.);
		ev_timer_start(r->d->loop, &delayed.timer);
	}
	delayed.requests[delayed.n++] = r;
}

void admission_enter(struct page_request *r, page_handler *run)
{
	struct admission *a;
	const char *level;

	if (is_resume_due()) /* or new requests could overtake a waiting one for ever */
		on_resume(r->d->loop, &resume, 0);
	a = admission_create(r, run);
	if (can_run(a)) {
		start(a);
		return;
	}
	level = full_level(a);
	if (level != NULL) {
		log_refusal(r, level);
		admission_destroy(a);
		refuse_later(r);
		return;
	}
	for (size_t i = 0; i < N_LEVELS; i++)
		a->groups[i]->n_waiting++;
	TAILQ_INSERT_TAIL(&waiting, a, link);
}

/* The next request starts from the loop, because requests also end while the daemon closes its connections. */
void admission_leave(struct page_request *r)
{
	if (r->admission == NULL)
		return;
	for (size_t i = 0; i < N_LEVELS; i++)
		r->admission->groups[i]->n_running--;
	admission_destroy(r->admission);
	r->admission = NULL;
	if (!TAILQ_EMPTY(&waiting) && !is_resume_due()) {
		ev_timer_init(&resume, on_resume, 0., 0.);
		ev_timer_start(r->d->loop, &resume);
	}
}
