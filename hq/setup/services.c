#include "hq/setup/services.h"

#include <curl/curl.h>
#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/formats/text.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/setup/config_file.h"
#include "hq/setup/machine.h"
#include "hq/setup/record.h"

#define TIMEOUT_S 60L

const struct local_service local_hq = { "trib-hq", "trib-hq",   "tributary-hq", "hq.conf",
					"hq",      HQ_DATA_DIR, HQ_HTTP_LISTEN, HAS_BOOKS_FILE };
const struct local_service local_relay = { "trib-relay",      "trib-relay",    "tributary-relay",
					   "relay.conf",      "relay",         RELAY_DATA_DIR,
					   RELAY_HTTP_LISTEN, CERTIFICATE_FILE };
const struct local_service local_store = { "trib-store",      "trib-store",    "tributary-store",
					   "store.conf",      "store",         STORE_DATA_DIR,
					   STORE_HTTP_LISTEN, CERTIFICATE_FILE };
const struct local_service local_online = { "trib-online",     "trib-store",
					    "tributary-store", "online.conf",
					    "store",           "/var/lib/trib-online",
					    "127.0.0.1:7321",  CERTIFICATE_FILE };
const struct local_service local_crm = { "trib-crm", "trib-crm",   "tributary-crm", "crm.conf",
					 "crm",      CRM_DATA_DIR, CRM_HTTP_LISTEN, HQ_TOKEN_FILE };

bool services_is_enrolled(const struct local_service *s)
{
	return data_dir_has(s->data_dir, s->identity);
}

/* The record has the file's name until the service has read that file. */
int services_configure(const struct local_service *s, const char *const *pairs)
{
	bool is_same = true;

	for (size_t i = 0; pairs[i] != NULL; i += 2)
		is_same &= config_file_has(s->config, pairs[i], pairs[i + 1]);
	if (is_same)
		return 0;
	record_set(s->config, "changed");
	return record_save() < 0 ? ERR_IO : config_file_set(s->config, s->section, pairs);
}

int services_start(const struct local_service *s)
{
	if (machine_start(s->unit, record_get(s->config) != NULL) < 0)
		return ERR_IO;
	record_set(s->config, NULL);
	return record_save();
}

int services_refresh(const struct local_service *s)
{
	if (record_get(s->config) == NULL || !services_is_enrolled(s))
		return 0;
	if (machine_run(NULL, WORDS("systemctl", "try-restart", s->unit), NULL) < 0)
		return ERR_IO;
	record_set(s->config, NULL);
	return record_save();
}

int services_add_token(void)
{
	uint8_t bytes[32];
	char token[2 * sizeof(bytes) + 1];
	int fd;

	randombytes_buf(bytes, sizeof(bytes));
	sodium_bin2hex(token, sizeof(token), bytes, sizeof(bytes));
	if (machine_write(local_hq.unit, local_hq.data_dir, SETUP_TOKEN_FILE, token) < 0)
		return ERR_IO;
	/* HQ accepts the token only while we hold this lock, which ends with us. */
	fd = open(HQ_DATA_DIR "/" SETUP_TOKEN_FILE, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0 || flock(fd, LOCK_EX) != 0)
		return machine_fail(SETUP_TOKEN_FILE ": %s", strerror(errno));
	return 0;
}

void services_remove_token(void)
{
	(void)unlink(HQ_DATA_DIR "/" SETUP_TOKEN_FILE);
}

struct reply {
	CURLcode code;
	long status;
	json_t *body; /* owned; JSON's null if the answer is no JSON */
};

/* Takes body. */
static struct reply transfer(const struct local_service *s, const char *path, json_t *body)
{
	char url[512], token[OUTPUT_BYTES], *answer = NULL;
	char *request = body != NULL ? json_dumps(body, 0) : NULL;
	struct curl_slist *headers =
		xcheck(curl_slist_append(NULL, "Content-Type: application/json"));
	const char *token_file = data_dir_has(s->data_dir, SETUP_TOKEN_FILE) ? SETUP_TOKEN_FILE :
									       ADMIN_TOKEN_FILE;
	struct reply reply = { 0 };
	size_t len = 0;
	FILE *f = xcheck(open_memstream(&answer, &len));
	CURL *easy = xcheck(curl_easy_init());

	snprintf(url, sizeof(url), "http://%s%s", s->listen, path);
	curl_easy_setopt(easy, CURLOPT_URL, url);
	curl_easy_setopt(easy, CURLOPT_PROXY, "");
	curl_easy_setopt(easy, CURLOPT_TIMEOUT, TIMEOUT_S);
	curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
	curl_easy_setopt(easy, CURLOPT_WRITEDATA, f);
	if (data_dir_has(s->data_dir, token_file) &&
	    machine_read(s->unit, s->data_dir, token_file, token) == 0) {
		curl_easy_setopt(easy, CURLOPT_HTTPAUTH, (long)CURLAUTH_BEARER);
		curl_easy_setopt(easy, CURLOPT_XOAUTH2_BEARER, token);
	}
	if (request != NULL)
		curl_easy_setopt(easy, CURLOPT_POSTFIELDS, request);
	reply.code = curl_easy_perform(easy);
	curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &reply.status);
	if (fclose(f) != 0 || (reply.body = json_loadb(answer, len, 0, NULL)) == NULL)
		reply.body = json_null();
	curl_easy_cleanup(easy);
	curl_slist_free_all(headers);
	free(answer);
	free(request);
	json_decref(body);
	return reply;
}

/* 202 is no success: HQ has only made a proposal. */
static bool is_success(const struct reply *reply)
{
	return reply->code == CURLE_OK && (reply->status == 200 || reply->status == 201);
}

int services_call(const struct local_service *s, const char *path, json_t *body,
		  const char *harmless, json_t **ret)
{
	struct reply reply = transfer(s, path, body);
	const json_t *error = json_object_get(reply.body, "error");
	int r = 0;

	if (reply.code != CURLE_OK)
		r = machine_fail(T("%s does not answer: %s", "%s 没有应答：%s"), s->unit,
				 curl_easy_strerror(reply.code));
	else if (harmless != NULL && strcmp(json_text(error, "code"), harmless) == 0)
		r = ERR_EXISTS;
	else if (reply.status == 202)
		r = ERR_AGAIN;
	else if (!is_success(&reply))
		r = machine_fail(T("%s has answered %s with status %ld: %s",
				   "%s 对 %s 的应答状态为 %ld：%s"),
				 s->unit, path, reply.status,
				 json_text(json_object_get(error, "message"), T("en", "zh")));
	else if (ret != NULL)
		*ret = json_incref(reply.body);
	json_decref(reply.body);
	return r;
}

json_t *services_poll(const struct local_service *s, const char *path)
{
	struct reply reply = transfer(s, path, NULL);

	if (is_success(&reply))
		return reply.body;
	json_decref(reply.body);
	return NULL;
}
