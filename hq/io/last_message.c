#include "hq/io/last_message.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "hq/io/streams.h"

#define NOTE_FILE "last-message"
#define NOTE_BYTES 64

static int fd = -1; /* stays open until the process ends */
static bool has_failed; /* the last note was not written */

void last_message_note(const struct hqd *h, const struct hq_stream *s)
{
	char text[NOTE_BYTES], path[PATH_MAX];
	/* All notes have the same length, so each one replaces the one before completely. */
	int len = snprintf(text, sizeof(text), "%10" PRId32 " %10" PRIu32 " %20" PRIu64 "\n",
			   s->node, s->incarnation, s->down_end.seq);
	bool had_failed = has_failed;

	if (fd < 0) {
		snprintf(path, sizeof(path), "%s/" NOTE_FILE, h->data_dir);
		fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
	}
	has_failed = fd < 0 || pwrite(fd, text, (size_t)len, 0) != len;
	if (has_failed && !had_failed)
		log_event(LOG_LEVEL_WARNING, "not_written", "file=%s", NOTE_FILE);
}

bool last_message_is_missing(const struct hqd *h)
{
	char text[NOTE_BYTES] = "";
	const struct hq_stream *s;
	uint32_t incarnation;
	uint64_t seq;
	int32_t node;
	size_t len;

	if (file_read(h->data_dir, NOTE_FILE, text, sizeof(text) - 1, &len) < 0 ||
	    sscanf(text, "%" SCNd32 " %" SCNu32 " %" SCNu64, &node, &incarnation, &seq) != 3)
		return false;
	s = streams_find(h, node, incarnation);
	return s == NULL || s->down_end.seq < seq;
}
