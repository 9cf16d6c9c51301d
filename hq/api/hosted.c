#include "hq/api/hosted.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/config/config.h"
#include "common/io/doctor/doctor.h"
#include "common/io/enroll/enroll.h"
#include "common/io/file.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define STORES_MAX 50 /* as in trib-hosted */
#define RUN_MAX_AGE_MS (10 * 60 * 1000)

static const char *folder_of(const struct hqd *h, char ret[PATH_MAX])
{
	snprintf(ret, PATH_MAX, "%.4000s/hosted", h->data_dir);
	return ret;
}

static const char *path_of(const struct hqd *h, const char *store, char ret[PATH_MAX])
{
	snprintf(ret, PATH_MAX, "%.4000s/hosted/%.64s", h->data_dir, store);
	return ret;
}

static const char *domain_of(const struct hqd *h)
{
	return config_string(h->config, "hq", "console_domain");
}

/* Whether the code can be part of a host name. */
static bool is_label(const char *store)
{
	for (const char *c = store; *c != '\0'; c++) {
		if (!isalnum((unsigned char)*c))
			return false;
	}
	return store_code_is_valid(store) && strcasecmp(store, "ONLINE") != 0;
}

/* A new string; NULL if HQ has no domain. */
static json_t *url_of(const struct hqd *h, const char *store)
{
	char label[STORE_CODE_MAX] = "";

	for (size_t i = 0; i + 1 < sizeof(label) && store[i] != '\0'; i++)
		label[i] = (char)tolower((unsigned char)store[i]);
	return domain_of(h) != NULL ? json_sprintf("https://s%s.%s/", label, domain_of(h)) : NULL;
}

/* The enrolment codes by their stores, as a new object. */
static json_t *read_requests(const struct hqd *h)
{
	char folder[PATH_MAX], code[ENROLL_CODE_TEXT_BYTES];
	DIR *dir = opendir(folder_of(h, folder));
	json_t *requests = json_object();
	const struct dirent *file;
	size_t len;

	while (dir != NULL && (file = readdir(dir)) != NULL) {
		if (is_label(file->d_name) &&
		    file_read(folder, file->d_name, code, sizeof(code), &len) == 0)
			(void)json_object_set_new(requests, file->d_name, json_stringn(code, len));
	}
	if (dir != NULL)
		closedir(dir);
	return requests;
}

/* What trib-hosted has found in its last run, as a new object. NULL: it has not run in the last minutes. */
static json_t *read_status(const struct hqd *h)
{
	char path[PATH_MAX];
	json_t *status;

	snprintf(path, sizeof(path), "%.4000s/hosted.status", h->data_dir);
	status = json_load_file(path, 0, NULL);
	if (llabs(hq_wall_ms() - json_integer_value(json_object_get(status, "ran_ms"))) <
	    RUN_MAX_AGE_MS)
		return status;
	json_decref(status);
	return NULL;
}

static int32_t region_of(const json_t *object)
{
	return (int32_t)json_integer_value(json_object_get(object, "region"));
}

/* Why no store can be hosted at present; HQ_ERROR_NONE: there is no such reason. */
static enum hq_error find_obstacle(const struct hqd *h, const json_t *status)
{
	/* A standby would know nothing of this machine's requests. */
	if (domain_of(h) == NULL || region_of(status) == 0 ||
	    strcmp(config_string(h->config, "hq", "failover"), "off") != 0)
		return HQ_ERROR_HOSTING_OFF;
	return json_is_true(json_object_get(status, "resolves")) ? HQ_ERROR_NONE :
								   HQ_ERROR_HOSTING_UNRESOLVED;
}

/* Host names ignore case, and codes do not. */
static bool has_namesake(const struct hqd *h, json_t *hosted, const char *store)
{
	const char *other;
	json_t *unused;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		other = h->streams[i]->code;
		if (strcasecmp(other, store) == 0 && strcmp(other, store) != 0)
			return true;
	}
	json_object_foreach(hosted, other, unused)
	{
		if (strcasecmp(other, store) == 0 && strcmp(other, store) != 0)
			return true;
	}
	return false;
}

static bool refuse(struct call *c, enum hq_error error, const char *argument)
{
	api_refuse_with(c->req, error, argument != NULL ? argument : "");
	return false;
}

bool hosted_check(struct call *c, const json_t *stores)
{
	const json_t *status = call_own_json(c, read_status(c->h));
	json_t *hosted = call_own_json(c, read_requests(c->h));
	char region[12];

	if (find_obstacle(c->h, status) != HQ_ERROR_NONE)
		return refuse(c, find_obstacle(c->h, status), domain_of(c->h));
	snprintf(region, sizeof(region), "%d", region_of(status));
	for (size_t i = 0; i < json_array_size(stores); i++) {
		const char *store = json_text(json_array_get(stores, i), "store");

		if (!is_label(store) || has_namesake(c->h, hosted, store))
			return refuse(c, HQ_ERROR_HOSTED_CODE, store);
		if (region_of(json_array_get(stores, i)) != region_of(status))
			return refuse(c, HQ_ERROR_HOSTED_REGION, region);
		(void)json_object_set_new(hosted, store, json_null());
	}
	return json_object_size(hosted) <= STORES_MAX || refuse(c, HQ_ERROR_HOSTING_FULL, NULL);
}

bool hosted_check_one(struct call *c, const char *store, int32_t region)
{
	return hosted_check(c, call_own_json(c, json_pack("[{s:s, s:i}]", "store", store, "region",
							  (int)region)));
}

bool hosted_request(struct call *c, const char *store, const char *code, json_t *answer)
{
	char folder[PATH_MAX];

	if ((mkdir(folder_of(c->h, folder), 0700) != 0 && errno != EEXIST) ||
	    file_write(folder, store, code, strlen(code), 0600) < 0) {
		log_event(LOG_LEVEL_ERROR, "hosting_not_requested", "store=%s errno=%d", store,
			  errno);
		return refuse(c, HQ_ERROR_HOSTED_NOT_SAVED, NULL);
	}
	log_event(LOG_LEVEL_NOTICE, "hosting_requested", "store=%s", store);
	(void)json_object_set_new(answer, "counter_url", url_of(c->h, store));
	return true;
}

void hosted_withdraw(const struct hqd *h, const char *store)
{
	char path[PATH_MAX];

	if (unlink(path_of(h, store, path)) == 0)
		(void)!file_sync_dir(folder_of(h, path));
}

void hosted_wake(const struct hqd *h, const char *store)
{
	char path[PATH_MAX];

	(void)utimensat(AT_FDCWD, path_of(h, store, path), NULL, 0);
}

bool hosted_need_relay(struct hqd *h, int32_t region)
{
	json_t *requests = read_requests(h), *unused;
	const char *store;
	bool is_needed = false;

	json_object_foreach(requests, store, unused)
	{
		const struct hq_stream *s = streams_find_active(h, store);

		is_needed |= s != NULL && s->region == region;
	}
	json_decref(requests);
	return is_needed;
}

bool hosted_has(const struct hqd *h, const char *store)
{
	char path[PATH_MAX];

	return access(path_of(h, store, path), F_OK) == 0;
}

/* A report about an earlier request says nothing about the present one. */
static json_t *describe(const struct hqd *h, const json_t *status, const char *store,
			const json_t *code)
{
	const json_t *report = json_object_get(json_object_get(status, "stores"), store);
	const char *state = json_text(report, "state"), *cause = json_text_or_null(report, "cause");

	if (status == NULL) {
		state = "failed";
		cause = "not_running";
	} else if (!json_equal(json_object_get(report, "request"), code)) {
		state = "starting";
		cause = NULL;
	}
	return json_pack("{s:s, s:s*, s:o*}", "hosted_state", state, "hosted_cause", cause,
			 "counter_url", url_of(h, store));
}

json_t *hosted_read(const struct hqd *h)
{
	json_t *status = read_status(h), *stores = read_requests(h), *code, *hosting;
	enum hq_error obstacle = find_obstacle(h, status);
	const char *store;

	json_object_foreach(stores, store, code)
	{
		(void)json_object_set_new(stores, store, describe(h, status, store, code));
	}
	hosting = json_pack("{s:s, s:o*, s:i, s:i}", "state",
			    obstacle == HQ_ERROR_NONE        ? "on" :
			    obstacle == HQ_ERROR_HOSTING_OFF ? "off" :
							       "unresolved",
			    "region",
			    region_of(status) != 0 ? json_integer(region_of(status)) : NULL,
			    "store_count", (int)json_object_size(stores), "max_count", STORES_MAX);
	json_decref(status);
	return json_pack("{s:o, s:o}", "stores", stores, "hosting", hosting);
}

/* One cause usually stops all stores, so each cause is one finding. */
void hosted_examine(const struct hqd *h, json_t *findings)
{
	static const struct {
		const char *cause, *finding;
	} failures[] = {
		{ "not_running", "hosted_not_running" },
		{ "enrolment", "hosted_not_enrolled" },
		{ "service", "hosted_not_started" },
		{ "certificate", "hosted_not_served" },
	};
	json_t *known = hosted_read(h), *stores = json_object_get(known, "stores"), *facts;
	bool is_well = json_object_size(stores) > 0;
	const char *store;

	for (size_t i = 0; i < sizeof(failures) / sizeof(failures[0]); i++) {
		const char *first = NULL;
		int n = 0;

		json_object_foreach(stores, store, facts)
		{
			if (strcmp(json_text(facts, "hosted_cause"), failures[i].cause) != 0)
				continue;
			first = first == NULL || strcmp(store, first) < 0 ? store : first;
			n++;
		}
		if (n > 0)
			doctor_add(findings, DOCTOR_PROBLEM, "hosted", failures[i].finding,
				   "{s:i, s:s}", "stores", n, "first", first);
		is_well &= n == 0;
	}
	if (is_well)
		doctor_add(findings, DOCTOR_OK, "hosted", "hosted_ok", "{s:i}", "stores",
			   (int)json_object_size(stores));
	json_decref(known);
}
