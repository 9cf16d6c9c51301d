#include "hq/io/certificate_file.h"

#include <jansson.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/streams.h"

#define FILE_NAME "certificates"
#define CERTIFICATE_BYTES 1024

static FILE *open_file(const struct hqd *h, const char *mode)
{
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/" FILE_NAME, h->data_dir);
	return fopen(path, mode);
}

/* The file's lines as the keys of an object, which keeps their order. It is read once. */
static json_t *lines_of(const struct hqd *h)
{
	static json_t *lines; /* a process has one HQ */
	char hex[2 * CERTIFICATE_BYTES + 2];
	FILE *f;

	if (lines != NULL)
		return lines;
	lines = xcheck(json_object());
	f = open_file(h, "re");
	if (f == NULL)
		return lines;
	while (fgets(hex, sizeof(hex), f) != NULL)
		(void)json_object_setn(lines, hex, strcspn(hex, "\n"), json_true());
	fclose(f);
	return lines;
}

void certificate_file_add(const struct hqd *h, const uint8_t *certificate, size_t len)
{
	char hex[2 * CERTIFICATE_BYTES + 1];
	FILE *f;

	if (len == 0 || len > CERTIFICATE_BYTES ||
	    json_object_get(lines_of(h), sodium_bin2hex(hex, sizeof(hex), certificate, len)) !=
		    NULL)
		return;
	f = open_file(h, "ae");
	if (f != NULL) /* the newline comes first, in case a crash has cut the last line short */
		fprintf(f, "\n%s", hex);
	if (f != NULL && fclose(f) == 0)
		(void)json_object_set(lines_of(h), hex, json_true());
	else
		log_event(LOG_LEVEL_WARNING, "not_written", "file=%s", FILE_NAME);
}

static bool is_lost(struct hqd *h, const Trib__V1__Certificate *c)
{
	if (!c->has_node)
		return streams_find_relay(h, c->curve_key.data) == NULL;
	return streams_find(h, c->node, c->incarnation) == NULL;
}

void certificate_file_find_lost(struct hqd *h, bool (*found)(const Trib__V1__Signed *certificate))
{
	_Alignas(16) uint8_t memory[4 * CERTIFICATE_BYTES];
	const char *hex;
	json_t *unused;

	json_object_foreach(lines_of(h), hex, unused)
	{
		uint8_t bytes[CERTIFICATE_BYTES];
		const Trib__V1__Certificate *c;
		const Trib__V1__Signed *m;
		struct arena a;
		size_t len;

		arena_init(&a, memory, sizeof(memory));
		if (sodium_hex2bin(bytes, sizeof(bytes), hex, strlen(hex), NULL, &len, NULL) == 0 &&
		    payload_unpack_signed(&a, bytes, len, &m) == 0 &&
		    payload_unpack_certificate(&a, m->payload.data, m->payload.len, &c) == 0 &&
		    is_lost(h, c))
			(void)found(m);
	}
}
