/* Verifies the signatures of heads on other cores, while the proof folds. Called by check_walk.c.
 *
 * The proof fills one batch while threads verify the other one. Only the main thread reports a difference. */
#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/sign.h"
#include "hq/io/check/check_run.h"

#define BATCH 1024
#define THREADS_MAX 8
#define PAYLOAD_MAX 128

struct job {
	struct check_signature of;
	uint8_t payload[PAYLOAD_MAX], signature[SIGN_SIGNATURE_BYTES];
	size_t len;
	bool is_valid;
};

struct batch {
	struct job jobs[BATCH];
	size_t n;
	atomic_size_t n_taken;
	pthread_t threads[THREADS_MAX];
	long n_threads;
};

struct check_signatures {
	struct batch batches[2];
	size_t filling;
};

static void *verify(void *arg)
{
	struct batch *b = arg;

	for (size_t i = b->n_taken++; i < b->n; i = b->n_taken++) {
		struct job *j = &b->jobs[i];

		j->is_valid = verify_bytes(SIGN_DOMAIN_HEAD, j->payload, j->len, j->signature,
					   j->of.key) == 0;
	}
	return NULL;
}

/* It takes half of the cores, because HQ keeps booking. If no thread starts, complete() does all the work. */
static void start(struct batch *b)
{
	long wanted = sysconf(_SC_NPROCESSORS_ONLN) / 2;

	while (b->n_threads < wanted && b->n_threads < THREADS_MAX &&
	       pthread_create(&b->threads[b->n_threads], NULL, verify, b) == 0)
		b->n_threads++;
}

static void complete(struct check_run *c, struct batch *b)
{
	(void)verify(b);
	while (b->n_threads > 0)
		pthread_join(b->threads[--b->n_threads], NULL);
	for (size_t i = 0; i < b->n; i++) {
		if (!b->jobs[i].is_valid)
			check_differ_signature(c, &b->jobs[i].of, CHECK_INVALID_SIGNATURE);
	}
	b->n = 0;
	b->n_taken = 0;
}

bool check_signatures_add(struct check_run *c, const struct check_signature *of,
			  const Trib__V1__Signed *s)
{
	size_t batch = c->step_entries < BATCH ? c->step_entries : BATCH;
	uint8_t key_id[SIGN_KEY_ID_BYTES];
	struct batch *b;
	struct job *j;

	if (c->n_signatures++ < batch) /* a small proof starts no thread */
		return false;
	sign_key_id(of->key, key_id);
	if (s->payload.len > PAYLOAD_MAX || s->signature.len != SIGN_SIGNATURE_BYTES ||
	    s->key_id.len != sizeof(key_id) || memcmp(s->key_id.data, key_id, sizeof(key_id)) != 0)
		return false;
	if (c->signatures == NULL)
		c->signatures = c->refold.grower->alloc(sizeof(*c->signatures));
	b = &c->signatures->batches[c->signatures->filling];
	j = &b->jobs[b->n++];
	*j = (struct job){ .of = *of, .len = s->payload.len };
	memcpy(j->payload, s->payload.data, j->len);
	memcpy(j->signature, s->signature.data, sizeof(j->signature));
	if (b->n == batch) {
		c->signatures->filling ^= 1;
		complete(c, &c->signatures->batches[c->signatures->filling]);
		start(b);
	}
	return true;
}

void check_signatures_wait(struct check_run *c)
{
	struct check_signatures *x = c->signatures;

	if (x == NULL)
		return;
	complete(c, &x->batches[x->filling ^ 1]);
	complete(c, &x->batches[x->filling]);
	free(x);
	c->signatures = NULL;
}
