#include "ctl/client.h"

#include <curl/curl.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <time.h>

#include "common/io/json_text.h"
#include "common/io/time_zone.h"
#include "ctl/text.h"

#define ANSWER_MAX_BYTES ((size_t)96 * 1024 * 1024)
#define CONNECT_TIMEOUT_MS 5000L
#define TIMEOUT_MS 600000L /* the books of a large chain take minutes to check */
#define FILE_TIMEOUT_MS 3600000L /* HQ writes an export for up to 15 minutes, and then sends it */

struct answer {
	char *text; /* owned */
	size_t len, cap;
	CURL *curl;
	FILE *file; /* gets the body of a 200 that is no JSON, in place of `text`; or NULL */
};

static size_t on_data(char *data, size_t size, size_t n, void *user)
{
	struct answer *a = user;
	size_t len = size * n;
	long status = 0;
	char *type = NULL;

	curl_easy_getinfo(a->curl, CURLINFO_RESPONSE_CODE, &status);
	curl_easy_getinfo(a->curl, CURLINFO_CONTENT_TYPE, &type);
	if (a->file != NULL && status == 200 && (type == NULL || strstr(type, "/json") == NULL))
		return fwrite(data, 1, len, a->file);
	if (len > ANSWER_MAX_BYTES - a->len)
		return 0;
	if (a->len + len > a->cap) {
		size_t cap = a->cap == 0 ? 65536 : a->cap * 2;
		char *grown;

		while (cap < a->len + len)
			cap *= 2;
		grown = realloc(a->text, cap);
		if (grown == NULL)
			return 0;
		a->text = grown;
		a->cap = cap;
	}
	memcpy(a->text + a->len, data, len);
	a->len += len;
	return len;
}

const char *client_segment(const char *s, char *buf)
{
	static const char hex[] = "0123456789ABCDEF";
	size_t n = 0;

	for (; *s != '\0' && n + 4 < PATH_BYTES / 2; s++) {
		unsigned char c = (unsigned char)*s;

		if ((c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
		    c == '-' || c == '_' || c == '~') {
			buf[n++] = *s;
		} else {
			buf[n++] = '%';
			buf[n++] = hex[c >> 4];
			buf[n++] = hex[c & 15];
		}
	}
	buf[n] = '\0';
	return buf;
}

const char *client_path(const char *list, const char *item, const char *rest, char ret[PATH_BYTES])
{
	char segment[PATH_BYTES / 2];

	snprintf(ret, PATH_BYTES, "%s/%s%s", list, client_segment(item, segment), rest);
	return ret;
}

static bool is_loopback(const char *url)
{
	static const char *const hosts[] = { "127.", "localhost", "[::1]" };
	const char *host = strstr(url, "://") + 3;
	size_t len = strcspn(host, "/?#");

	if (memchr(host, '@', len) != NULL)
		return false;
	for (size_t i = 0; i < 3; i++) {
		size_t n = strlen(hosts[i]);

		if (strncasecmp(host, hosts[i], n) == 0 &&
		    (i == 0 ? strspn(host, "0123456789.:") == len : host[n] == ':' || n == len))
			return true;
	}
	return false;
}

static const struct {
	const char *segment, *en, *zh, *en_end, *zh_end;
} nouns[] = {
	{ "stores", "There is no store", "没有门店", "", "" },
	{ "regions", "There is no region", "没有区域", "", "" },
	{ "accounts", "There is no account", "没有账户", "", "" },
	{ "journal", "There is no journal of a store", "没有门店", "", " 的流水" },
	{ "days", "There is no store", "没有门店", ", or it has no such business day",
	  "，或该店没有这个营业日" },
	{ "users", "There is no user", "没有用户", "", "" },
	{ "transactions", "There is no transaction", "没有交易", "", "" },
	{ "proposals", "There is no proposal", "没有申请", "", "" },
	{ "exceptions", "There is no exception", "没有异常", "", "" },
	{ "bills", "There is no bill", "没有账单", "", "" },
	{ "lanes", "There is no lane", "没有收银台", "", "" },
	{ "rules", "There is no rule set", "没有规则版本", "", "" },
};

/* If the query or the body names a store or a user that may be the missing thing, write the path of
 * that store or user. `param` is the error's parameter, or NULL. */
static bool path_of_subject(const char *path, const json_t *body, const char *param,
			    char ret[PATH_BYTES])
{
	static const char *const names[] = { "store", "user" };
	bool is_vague = param != NULL && strcmp(param, "id") == 0;

	for (size_t i = 0; param != NULL && i < sizeof(names) / sizeof(names[0]); i++) {
		const char *name = json_text_or_null(body, names[i]), *filter;
		char key[8];

		snprintf(key, sizeof(key), "%s=", names[i]);
		filter = strstr(path, key);
		if (filter != NULL)
			name = filter + strlen(key);
		if (name != NULL && (is_vague || strcmp(param, names[i]) == 0)) {
			snprintf(ret, PATH_BYTES, "/v1/%ss/%.100s", names[i], name);
			return true;
		}
	}
	return false;
}

/* Write "There is no store 9999" for /v1/stores/9999, or for a request with that `store`. False: the
 * request names none of `nouns`. */
static bool name_missing(const char *path, const json_t *body, const char *param, char *ret,
			 size_t cap)
{
	char subject[PATH_BYTES];

	if (path_of_subject(path, body, param, subject))
		path = subject;
	for (size_t i = 0; i < sizeof(nouns) / sizeof(nouns[0]); i++) {
		size_t n = strlen(nouns[i].segment);
		char what[128], *to = what;
		const char *from = path + 4 + n + 1;

		if (strncmp(path, "/v1/", 4) != 0 || strncmp(path + 4, nouns[i].segment, n) != 0 ||
		    path[4 + n] != '/')
			continue;
		while (*from != '\0' && strchr("/?&", *from) == NULL &&
		       to < what + sizeof(what) - 1) {
			unsigned int c = (unsigned char)*from++;

			if (c == '%' && strspn(from, "0123456789ABCDEFabcdef") >= 2 &&
			    sscanf(from, "%2x", &c) == 1)
				from += 2;
			*to++ = (char)c;
		}
		*to = '\0';
		if (strcmp(what, "search") == 0)
			return false;
		snprintf(ret, cap, "%s %s%s", T(nouns[i].en, nouns[i].zh), what,
			 T(nouns[i].en_end, nouns[i].zh_end));
		return true;
	}
	return false;
}

/* Copy a sentence without its full stop, because more text follows. */
static void copy_sentence(const char *sentence, char *ret, size_t cap)
{
	size_t len = strlen(sentence), stop = strlen("。");

	if (len > 0 && sentence[len - 1] == '.')
		len--;
	else if (len > stop && strcmp(sentence + len - stop, "。") == 0)
		len -= stop;
	snprintf(ret, cap, "%.*s", (int)len, sentence);
}

/* Whether an error means that the service does not know the path at all. If only the thing in the
 * path is missing, the service names a parameter; for a missing lane it does not. */
static bool is_call_unknown(const char *path, const json_t *error)
{
	return strcmp(json_text_or_null(error, "code"), "not_found") == 0 &&
	       json_text_or_null(error, "param") == NULL && strncmp(path, "/v1/lanes/", 10) != 0;
}

/* Add the store's code to a parameter such as `stores[3].phone`, because users find a code faster than
 * an index. Returns ret, or else param, which may be NULL. */
static const char *with_listed_store(const char *param, const json_t *body, char ret[PATH_BYTES])
{
	const char *code = NULL;
	size_t i;

	if (param != NULL && sscanf(param, "stores[%9zu]", &i) == 1)
		code = json_text_or_null(json_array_get(json_object_get(body, "stores"), i),
					 "store");
	if (code == NULL)
		return param;
	snprintf(ret, PATH_BYTES, "%s%s%s", param, T(": store ", "：门店 "), code);
	return ret;
}

/* Print the error JSON of a service: what is wrong, with what, why, the code and trace id. */
static void report_error(const struct service *s, const char *path, const json_t *body, long status,
			 const json_t *answer)
{
	const json_t *error = json_object_get(answer, "error");
	const char *sentence = json_text_or_null(json_object_get(error, "message"), T("en", "zh"));
	char place[PATH_BYTES];
	const char *code = json_text_or_null(error, "code");
	const char *param = with_listed_store(json_text_or_null(error, "param"), body, place);
	const char *detail = json_text_or_null(error, "detail"),
		   *trace = json_text_or_null(error, "trace_id");
	const char *english = json_text_or_null(json_object_get(error, "message"), "en");
	const char *colon = T(": ", "：");
	char text[512];

	if (code == NULL) {
		say(T("%s answered with status %ld", "%s 返回状态码 %ld"), s->url, status);
		return;
	}
	if (is_call_unknown(path, error)) {
		say(T("%s does not support %.*s: that path is wrong, or it is not the kind of "
		      "service that --%s names [%s]",
		      "%s 不支持 %.*s：路径有误，或它不是 --%s 对应的服务 [%s]"),
		    s->url, (int)strcspn(path, "?"), path, target_name(s->target), code);
		return;
	}
	if (param != NULL && param[0] == '\0') /* the whole body */
		param = NULL;
	if (param != NULL && strcmp(param, "card_last4") == 0)
		param = "--last4";
	if (detail != NULL && english != NULL && strcmp(detail, english) == 0)
		sentence = T("The rules have a mistake", "规则有误"); /* the detail follows */
	if (text_lang() == LANG_ZH && json_text_or_null(error, "detail_zh") != NULL)
		detail = json_text_or_null(error, "detail_zh");
	if ((strcmp(code, "not_found") == 0 || strcmp(code, "unknown_account") == 0) &&
	    name_missing(path, body, param, text, sizeof(text)))
		param = NULL;
	else
		copy_sentence(sentence != NULL ? sentence : code, text, sizeof(text));
	say("%s%s%s%s%s%s[%s%s%s]", text, param != NULL ? colon : "", param != NULL ? param : "",
	    detail != NULL ? colon : "", detail != NULL ? detail : "",
	    param != NULL || detail != NULL ? " " : T(". ", "。"), code, trace != NULL ? ", " : "",
	    trace != NULL ? trace : "");
}

/* Put the body of a 2xx reply into *ret, or print the reply's error. Takes the reply's body. */
static int judge(const struct service *s, const char *path, const json_t *body,
		 struct client_reply *reply, json_t **ret)
{
	bool is_done = reply->status >= 200 && reply->status < 300;

	if (is_done && reply->body != NULL) {
		*ret = reply->body;
		return EXIT_OK;
	}
	if (is_done)
		say(T("%s did not answer with JSON", "%s 的回应不是 JSON"), s->url);
	else
		report_error(s, path, body, reply->status, reply->body);
	json_decref(reply->body);
	return reply->status == 401 || reply->status == 403 ? EXIT_DENIED : EXIT_FAILED;
}

/* Fill in all of a request but its body. False where memory ran out. */
static bool prepare(CURL *curl, const struct service *s, const char *method, const char *path,
		    struct curl_slist **headers, struct answer *a)
{
	char url[ENDPOINT_URL_BYTES + PATH_BYTES], header[ENDPOINT_TOKEN_BYTES + 32];
	struct curl_slist *grown;

	snprintf(url, sizeof(url), "%s%s", s->url, path);
	*headers = curl_slist_append(NULL, "Accept: application/json");
	if (*headers != NULL && s->token[0] != '\0') {
		snprintf(header, sizeof(header), "Authorization: Bearer %s", s->token);
		grown = curl_slist_append(*headers, header);
		if (grown == NULL)
			return false;
	}
	if (is_loopback(s->url))
		curl_easy_setopt(curl, CURLOPT_PROXY, "");
	if (s->pin[0] != '\0') { /* its certificate is its own: the key alone proves who it is */
		curl_easy_setopt(curl, CURLOPT_PINNEDPUBLICKEY, s->pin);
		curl_easy_setopt(curl, CURLOPT_SSL_VERIFYPEER, 0L);
		curl_easy_setopt(curl, CURLOPT_SSL_VERIFYHOST, 0L);
	}
	curl_easy_setopt(curl, CURLOPT_PROTOCOLS_STR, "http,https");
	curl_easy_setopt(curl, CURLOPT_NOSIGNAL, 1L);
	curl_easy_setopt(curl, CURLOPT_CONNECTTIMEOUT_MS, CONNECT_TIMEOUT_MS);
	curl_easy_setopt(curl, CURLOPT_USERAGENT, "tribctl/" TRIB_VERSION);
	curl_easy_setopt(curl, CURLOPT_WRITEFUNCTION, on_data);
	curl_easy_setopt(curl, CURLOPT_WRITEDATA, a);
	return *headers != NULL && curl_easy_setopt(curl, CURLOPT_URL, url) == CURLE_OK &&
	       curl_easy_setopt(curl, CURLOPT_CUSTOMREQUEST, method) == CURLE_OK;
}

/* Show times in the zone that the first answer names. If this machine does not know that zone, its
 * own zone stays. */
static void adopt_time_zone(CURL *curl)
{
	static bool is_tried;
	struct curl_header *header;

	if (is_tried ||
	    curl_easy_header(curl, TIME_ZONE_HEADER, 0, CURLH_HEADER, -1, &header) != CURLHE_OK)
		return;
	is_tried = true;
	if (time_zone_set(header->value) < 0)
		say(T("this machine does not know the time zone %s, so it uses its own; update the package tzdata",
		      "本机没有时区 %s 的数据，暂按本机时区显示；请更新 tzdata 软件包"),
		    header->value);
}

static char as_of[40];

/* Of several pages, the first is the oldest. */
static void note_as_of(CURL *curl)
{
	struct curl_header *header;

	if (as_of[0] == '\0' &&
	    curl_easy_header(curl, AS_OF_HEADER, 0, CURLH_HEADER, -1, &header) == CURLHE_OK)
		snprintf(as_of, sizeof(as_of), "%s", header->value);
}

bool client_as_of(char ret[LOCAL_TIME_BYTES])
{
	return as_of[0] != '\0' && local_time_format(as_of, ret);
}

/* Send what is prepared; text is the body or NULL. */
static int perform(CURL *curl, struct curl_slist *headers, const char *text, const struct answer *a,
		   struct client_reply *ret)
{
	char why[CURL_ERROR_SIZE] = "";
	json_error_t error;
	CURLcode code;

	curl_easy_setopt(curl, CURLOPT_ERRORBUFFER, why);
	curl_easy_setopt(curl, CURLOPT_HTTPHEADER, headers);
	if (text != NULL) {
		curl_easy_setopt(curl, CURLOPT_POSTFIELDS, text);
		curl_easy_setopt(curl, CURLOPT_POSTFIELDSIZE_LARGE, (curl_off_t)strlen(text));
	}
	code = curl_easy_perform(curl);
	if (code != CURLE_OK) {
		ret->lost = (int)code;
		snprintf(ret->why, sizeof(ret->why), "%s",
			 why[0] != '\0' ? why : curl_easy_strerror(code));
		return EXIT_UNREACHABLE;
	}
	curl_easy_getinfo(curl, CURLINFO_RESPONSE_CODE, &ret->status);
	adopt_time_zone(curl);
	note_as_of(curl);
	ret->body = a->len > 0 ? json_loadb(a->text, a->len, 0, &error) : NULL;
	return EXIT_OK;
}

bool client_would_leak(const struct service *s)
{
	return s->token[0] != '\0' && strncasecmp(s->url, "http://", 7) == 0 &&
	       !is_loopback(s->url);
}

/* As client_try(); `file` is as in struct answer. */
static int transfer(const struct service *s, const char *method, const char *path, json_t *body,
		    long timeout_ms, FILE *file, struct client_reply *ret)
{
	struct curl_slist *headers = NULL;
	char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
	bool lost = body != NULL && text == NULL;
	CURL *curl = curl_easy_init();
	struct answer a = { .curl = curl, .file = file };
	int r = EXIT_FAILED;

	memset(ret, 0, sizeof(*ret));
	json_decref(body);
	if (!lost && curl != NULL && prepare(curl, s, method, path, &headers, &a) &&
	    curl_easy_setopt(curl, CURLOPT_TIMEOUT_MS, timeout_ms) == CURLE_OK &&
	    (text == NULL || curl_slist_append(headers, "Content-Type: application/json") != NULL))
		r = perform(curl, headers, text, &a, ret);
	curl_slist_free_all(headers);
	curl_easy_cleanup(curl);
	free(a.text);
	free(text);
	return r;
}

int client_try(const struct service *s, const char *method, const char *path, json_t *body,
	       long timeout_ms, struct client_reply *ret)
{
	return transfer(s, method, path, body, timeout_ms, NULL, ret);
}

static bool is_error(const struct client_reply *reply, const char *code)
{
	const json_t *given = json_object_get(json_object_get(reply->body, "error"), "code");

	return code != NULL && json_is_string(given) && strcmp(json_string_value(given), code) == 0;
}

/* As call(), but borrows body. */
static int call_with(const struct service *s, const char *method, const char *path, json_t *body,
		     const char *code, FILE *file, json_t **ret)
{
	struct client_reply reply;
	int r;

	if (client_would_leak(s)) {
		say(T("%s: a token may be sent over http:// only to this machine; use https://",
		      "%s：令牌只能通过 http:// 发送到本机，请改用 https://"),
		    s->url);
		return EXIT_FAILED;
	}
	r = transfer(s, method, path, json_incref(body),
		     file != NULL ? FILE_TIMEOUT_MS : TIMEOUT_MS, file, &reply);
	if (file != NULL && (fflush(file) != 0 || ferror(file)))
		return say_failed(T("cannot write the result: %s", "无法输出结果：%s"),
				  strerror(errno));
	if (r == EXIT_OK && (is_error(&reply, code) ||
			     (file != NULL && reply.status == 200 && reply.body == NULL))) {
		json_decref(reply.body);
		*ret = NULL;
		return EXIT_OK;
	}
	if (r == EXIT_OK)
		return judge(s, path, body, &reply, ret);
	if (r == EXIT_UNREACHABLE && reply.lost == CURLE_PEER_FAILED_VERIFICATION)
		say(T("%s: its certificate is not trusted; set pin = to the tls_pin of its "
		      "endpoints.json, in a profile: %s",
		      "%s：证书不受信任，请在配置档中将 pin = 设为该服务 endpoints.json 中的 tls_pin：%s"),
		    s->url, reply.why);
	else if (r == EXIT_UNREACHABLE)
		say(T("%s cannot be reached: %s", "无法连接 %s：%s"), s->url, reply.why);
	else
		say(T("out of memory", "内存不足"));
	return r;
}

/* As client_call_expecting(). `file` is as in struct answer; if it gets the body, *ret is NULL. */
static int call(const struct service *s, const char *method, const char *path, json_t *body,
		const char *code, FILE *file, json_t **ret)
{
	int r = call_with(s, method, path, body, code, file, ret);

	json_decref(body);
	return r;
}

int client_call(const struct service *s, const char *method, const char *path, json_t *body,
		json_t **ret)
{
	return client_call_expecting(s, method, path, body, NULL, ret);
}

int client_call_expecting(const struct service *s, const char *method, const char *path,
			  json_t *body, const char *code, json_t **ret)
{
	return call(s, method, path, body, code, NULL, ret);
}

int client_download(const struct ctl *ctl, enum target t, const char *path)
{
	const char *query = strchr(path, '?') + 1;
	char whole[PATH_BYTES + 16];
	struct service s;
	json_t *none = NULL;
	int r = service_find(ctl, t, &s);

	/* The language comes first, so that the query may be empty, or begin with '&'. */
	snprintf(whole, sizeof(whole), "%.*s?lang=%s%s%s", (int)strcspn(path, "?"), path,
		 T("en", "zh"), *query == '\0' || *query == '&' ? "" : "&", query);
	if (r == EXIT_OK)
		r = call(&s, "GET", whole, NULL, NULL, stdout, &none);
	json_decref(none);
	return r;
}

int client_ask_or_download(const struct ctl *ctl, const char *method, const char *path,
			   json_t *body, json_t **ret)
{
	struct service s;
	int r = service_find(ctl, TARGET_HQ, &s);

	if (r == EXIT_OK)
		r = call_with(&s, method, path, body, NULL, stdout, ret);
	json_decref(body);
	return r;
}

int client_ask(const struct ctl *ctl, enum target t, const char *method, const char *path,
	       json_t *body, json_t **ret)
{
	struct service s;
	int r = service_find(ctl, t, &s);

	if (r != EXIT_OK) {
		json_decref(body);
		return r;
	}
	return client_call(&s, method, path, body, ret);
}

int client_today(const struct ctl *ctl, enum target t, int32_t *ret_day)
{
	json_t *health = NULL;
	int r = EXIT_OK;

	if (time_zone_name() == NULL)
		r = client_ask(ctl, t, "GET", "/v1/health", NULL, &health);
	json_decref(health);
	if (r == EXIT_OK)
		*ret_day = time_zone_day((int64_t)time(NULL) * 1000);
	return r;
}
