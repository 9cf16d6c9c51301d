#include "hq/io/action_chain.h"

#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "common/io/file.h"

/* The file is one line of a fixed length, "SEQ MAC", so that a single write replaces all of it. */
#define SEQ_DIGITS 19
#define LINE_BYTES (SEQ_DIGITS + 1 + ACTION_MAC_TEXT_BYTES)

static void mac_in_hex(const struct node_keys *keys, const char *purpose, const char *const *texts,
		       size_t n, char ret[ACTION_MAC_TEXT_BYTES])
{
	uint8_t mac[SEALING_MAC_BYTES];

	sealing_mac(keys, purpose, texts, n, mac);
	sodium_bin2hex(ret, ACTION_MAC_TEXT_BYTES, mac, sizeof(mac));
}

void action_chain_mac(const struct node_keys *keys, const char *const *columns,
		      char ret[ACTION_MAC_TEXT_BYTES])
{
	mac_in_hex(keys, "trib.action.v1", columns, ACTION_COLUMNS, ret);
}

void action_chain_first_mac(const struct node_keys *keys, const char *n_older, const char *digest,
			    char ret[ACTION_MAC_TEXT_BYTES])
{
	mac_in_hex(keys, "trib.older-actions.v1", (const char *const[]){ n_older, digest }, 2, ret);
}

struct action_position action_chain_read_last(const char *data_dir)
{
	char line[LINE_BYTES + 1] = "", before[LINE_BYTES + 1];
	struct action_position last;
	long long seq;
	size_t len;

	do { /* a read that overlaps the daemon's write could mix two lines */
		memcpy(before, line, sizeof(line));
		if (file_read(data_dir, ACTION_LAST_FILE, line, LINE_BYTES, &len) < 0 ||
		    len != LINE_BYTES)
			return (struct action_position){ .seq = -1 };
	} while (memcmp(before, line, sizeof(line)) != 0);
	if (sscanf(line, "%19lld %64[0-9a-f]", &seq, last.mac) != 2 || seq < 0 ||
	    strlen(last.mac) != sizeof(last.mac) - 1)
		return (struct action_position){ .seq = -1 };
	last.seq = seq;
	return last;
}

int action_chain_note_last(const char *data_dir, const struct action_position *last)
{
	char path[4096], line[2 * LINE_BYTES];
	bool is_written;
	int fd;

	snprintf(path, sizeof(path), "%s/" ACTION_LAST_FILE, data_dir);
	snprintf(line, sizeof(line), "%0*lld %-64s\n", SEQ_DIGITS, (long long)last->seq, last->mac);
	fd = open(path, O_WRONLY | O_CREAT | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return ERR_IO;
	is_written = write(fd, line, LINE_BYTES) == LINE_BYTES && ftruncate(fd, LINE_BYTES) == 0;
	return close(fd) == 0 && is_written ? 0 : ERR_IO;
}
