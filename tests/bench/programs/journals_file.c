/* Reads the file that bench-journals wrote (journals.h). Called by bench-feed and bench-single. */
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "tests/bench/programs/journals.h"

static const uint8_t *map(const char *path, size_t *ret_len)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	void *p = MAP_FAILED;
	struct stat st;

	if (fd >= 0 && fstat(fd, &st) == 0) {
		*ret_len = (size_t)st.st_size;
		p = mmap(NULL, *ret_len, PROT_READ, MAP_PRIVATE | MAP_POPULATE, fd, 0);
	}
	if (fd >= 0)
		close(fd);
	return p == MAP_FAILED ? NULL : p;
}

const uint8_t *journal_peek(const struct journal *j, struct batch_head *ret)
{
	memcpy(ret, j->next, sizeof(*ret)); /* it may be unaligned */
	return j->next + sizeof(*ret);
}

void journal_take(struct journal *j)
{
	struct batch_head b;

	j->next = journal_peek(j, &b) + b.len;
	j->n_taken++;
}

void journal_skip_to(struct journal *j, uint64_t seq)
{
	struct batch_head b;

	j->next = j->certificate + j->head.certificate_len;
	j->n_taken = 0;
	while (j->n_taken < j->head.n_batches) {
		(void)journal_peek(j, &b);
		if (b.n_entries > seq)
			return;
		seq -= b.n_entries;
		journal_take(j);
	}
}

bool journals_open(const char *path, struct journals *ret)
{
	size_t len = 0;
	const uint8_t *p = map(path, &len);

	if (p == NULL || len < sizeof(ret->relay))
		return false;
	memcpy(&ret->relay, p, sizeof(ret->relay));
	p += sizeof(ret->relay);
	ret->stores = calloc(ret->relay.n_stores, sizeof(*ret->stores));
	ret->n_entries = 0;
	for (uint32_t i = 0; ret->stores != NULL && i < ret->relay.n_stores; i++) {
		struct journal *j = &ret->stores[i];

		memcpy(&j->head, p, sizeof(j->head));
		j->certificate = p + sizeof(j->head);
		journal_skip_to(j, j->head.n_entries);
		p = j->next;
		journal_skip_to(j, 0);
		ret->n_entries += j->head.n_entries;
	}
	return ret->stores != NULL;
}
