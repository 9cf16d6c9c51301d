#include "relay/io/copier.h"

#include <jansson.h>
#include <stdlib.h>

#include "common/io/http/api_error.h"
#include "common/io/xalloc.h"
#include "relay/io/relayd.h"

static void refuse(struct http_request *req, const char *zh, const char *en)
{
	api_reply(req, 503, api_own_error(req, "unavailable_error", "not_copied", zh, en, true));
}

void copier_finish(struct relayd *d)
{
	ev_timer_stop(d->loop, &d->copier.timer);
	spool_copy_destroy(d->copier.copy);
	d->copier = (struct copier){ 0 };
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct relayd *d = w->data;
	struct http_request *req = d->copier.request;
	int r;

	(void)revents;
	relayd_commit(d);
	r = spool_copy_step(d->copier.copy);
	if (r == ERR_AGAIN) {
		ev_timer_start(loop, w);
		return;
	}
	copier_finish(d);
	if (r == 0)
		api_reply(req, 200, json_object());
	else if (r == ERR_FULL)
		refuse(req, "中继的磁盘已满，无法写入缓存队列的副本。",
		       "The relay's disk has no space for a copy of the spool.");
	else
		refuse(req, "未能写入缓存队列的副本，请重试。",
		       "The copy of the spool could not be written. Try again.");
}

/* Returns the request's cuts, for free(); NULL: the body is not as copier.h describes it. */
static struct spool_cut *read_cuts(const struct http_request *req, size_t *ret_n)
{
	size_t len, n = 0;
	const char *text = http_body(req, &len);
	json_t *body = json_loadb(text, len, 0, NULL), *list = json_object_get(body, "cuts");
	struct spool_cut *cuts = xcalloc(json_array_size(list) + 1, sizeof(*cuts));
	json_int_t up, down;
	int node, incarnation;

	while (json_unpack(json_array_get(list, n), "[iiII!]", &node, &incarnation, &up, &down) ==
		       0 &&
	       up >= 0 && down >= 0)
		cuts[n++] = (struct spool_cut){ node, (uint32_t)incarnation, (uint64_t)up,
						(uint64_t)down };
	if (!json_is_array(list) || n < json_array_size(list)) {
		free(cuts);
		cuts = NULL;
	}
	json_decref(body);
	*ret_n = n;
	return cuts;
}

void copier_on_request(struct relayd *d, struct http_request *req, const char *unused)
{
	struct copier *c = &d->copier;
	char why[SPOOL_WHY_BYTES];
	size_t n;
	struct spool_cut *cuts = read_cuts(req, &n);

	(void)unused;
	relayd_commit(d);
	if (cuts == NULL) {
		api_reply_error(req, CODE_BAD_VALUE, "cuts", NULL);
	} else if (c->copy != NULL) {
		refuse(req, "正在写入另一份副本，请稍后重试。",
		       "Another copy is being written. Try again.");
	} else if (spool_copy_create(d->spool, d->settings->data_dir, cuts, n, &c->copy, why) < 0) {
		refuse(req, why, why);
	} else {
		c->request = req;
		ev_timer_init(&c->timer, on_timer, 0.0, 0.0);
		c->timer.data = d;
		ev_timer_start(d->loop, &c->timer);
	}
	free(cuts);
}
