#include "hq/io/approvals/approval_file.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"

#define FILE_NAME "approvals"

static const char *directory;
static struct approval_file contents;

static void release(struct approval_file *f)
{
	json_decref(f->approved);
	json_decref(f->permits);
	json_decref(f->campaigns);
	json_decref(f->recipients);
	json_decref(f->merchants);
}

/* Takes `all`, which may be NULL. */
static int unpack(json_t *all, struct approval_file *ret)
{
	struct approval_file f = { 0 };
	int is_complete = 0, renews = 0;
	int r = json_unpack(all,
			    "{s:b, s:I, s:O, s:O, s:O, s:O, s:O, s:I, s:b, s:{s:I, s:I, s:I, s:I}}",
			    "is_complete", &is_complete, "last_proposal", &f.last_proposal,
			    "approved", &f.approved, "permits", &f.permits, "campaigns",
			    &f.campaigns, "recipients", &f.recipients, "merchants", &f.merchants,
			    "version", &f.version, "renews_from_balance", &renews, "retention",
			    "years", &f.retention.years, "set_ms", &f.retention.set_ms, "run_ms",
			    &f.retention.run_ms, "epoch", &f.retention.epoch);

	json_decref(all);
	if (r != 0 || !json_is_object(f.approved) || !json_is_object(f.permits) ||
	    !json_is_object(f.campaigns) || !json_is_object(f.recipients) ||
	    !json_is_object(f.merchants)) {
		release(&f);
		return ERR_INVALID;
	}
	f.renews_from_balance = renews != 0;
	f.is_complete = is_complete != 0;
	*ret = f;
	return 0;
}

int approval_file_load(const char *data_dir)
{
	char path[4096];

	directory = data_dir;
	snprintf(path, sizeof(path), "%s/" FILE_NAME, data_dir);
	if (access(path, F_OK) != 0 && errno == ENOENT) {
		contents.approved = json_object();
		contents.permits = json_object();
		contents.campaigns = json_object();
		contents.recipients = json_object();
		contents.merchants = json_object();
		return 0;
	}
	if (unpack(json_load_file(path, 0, NULL), &contents) < 0) {
		fprintf(stderr,
			"trib-hq: cannot read %s. Check its owner and mode. If it is damaged, remove it: "
			"unused permits, campaigns and recipients of alerts must then be approved again\n",
			path);
		return ERR_INVALID;
	}
	return 0;
}

struct approval_file *approval_file(void)
{
	return &contents;
}

char *approval_file_dump(void)
{
	json_t *all = json_pack(
		"{s:b, s:I, s:O, s:O, s:O, s:O, s:O, s:I, s:b, s:{s:I, s:I, s:I, s:I}}",
		"is_complete", contents.is_complete, "last_proposal", contents.last_proposal,
		"approved", contents.approved, "permits", contents.permits, "campaigns",
		contents.campaigns, "recipients", contents.recipients, "merchants",
		contents.merchants, "version", contents.version, "renews_from_balance",
		contents.renews_from_balance, "retention", "years", contents.retention.years,
		"set_ms", contents.retention.set_ms, "run_ms", contents.retention.run_ms, "epoch",
		contents.retention.epoch);
	char *text = xcheck(json_dumps(all, JSON_INDENT(1)));

	json_decref(all);
	return text;
}

static bool write_file(void)
{
	char *text = approval_file_dump();
	bool is_saved = file_write(directory, FILE_NAME, text, strlen(text), 0600) == 0;

	if (!is_saved)
		log_event(LOG_LEVEL_ERROR, "not_written", "file=" FILE_NAME " errno=%d", errno);
	free(text);
	return is_saved;
}

bool approval_file_save(void)
{
	int64_t now_ms = hq_wall_ms();

	/* With the time in it, the file is also newer than one that this HQ has never seen. */
	contents.version = contents.version < now_ms ? now_ms : contents.version + 1;
	if (!write_file())
		return false;
	if (contents.on_saved != NULL)
		contents.on_saved();
	return true;
}

int approval_file_take(const char *text)
{
	struct approval_file f;

	if (unpack(json_loads(text, 0, NULL), &f) < 0)
		return ERR_INVALID;
	if (f.version <= contents.version) {
		release(&f);
		return 0;
	}
	release(&contents);
	contents = f;
	(void)write_file();
	return 0;
}

bool approval_file_add(const char *mac, const char *proposal)
{
	if (json_object_get(contents.approved, mac) != NULL)
		return false;
	(void)json_object_set_new(contents.approved, mac, json_pack("{s:s}", "proposal", proposal));
	return true;
}

static bool is_of(const json_t *approval, const char *proposal)
{
	const char *id = json_string_value(json_object_get(approval, "proposal"));

	return id != NULL && strcmp(id, proposal) == 0;
}

void approval_file_set_outcome(const char *proposal, const char *outcome)
{
	const char *mac;
	json_t *approval;

	json_object_foreach(contents.approved, mac, approval)
	{
		if (is_of(approval, proposal))
			(void)json_object_set_new(approval, "outcome", json_string(outcome));
	}
}

void approval_file_remove(const char *proposal)
{
	size_t before = json_object_size(contents.approved);
	const char *mac;
	json_t *approval;
	void *next;

	json_object_foreach_safe(contents.approved, next, mac, approval)
	{
		if (is_of(approval, proposal))
			(void)json_object_del(contents.approved, mac);
	}
	if (json_object_size(contents.approved) != before)
		(void)approval_file_save();
}
