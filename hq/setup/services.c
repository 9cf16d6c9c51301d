#include "hq/setup/services.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/formats/text.h"
#include "common/io/xalloc.h"
#include "hq/setup/machine.h"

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
	if (data_dir_has(s->data_dir, ADMIN_TOKEN_FILE) &&
	    machine_read(s->unit, s->data_dir, ADMIN_TOKEN_FILE, token) == 0) {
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

const char *services_text(const json_t *answer, const char *field)
{
	const char *text = json_string_value(json_object_get(answer, field));

	return text != NULL ? text : "";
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
	else if (harmless != NULL && strcmp(services_text(error, "code"), harmless) == 0)
		r = ERR_EXISTS;
	else if (!is_success(&reply))
		r = machine_fail(T("%s has answered %s with status %ld: %s",
				   "%s 对 %s 的应答状态为 %ld：%s"),
				 s->unit, path, reply.status,
				 services_text(json_object_get(error, "message"), T("en", "zh")));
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
