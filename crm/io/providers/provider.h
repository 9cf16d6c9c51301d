/* Builds the requests to the providers of SMS, mail and WeChat, and classifies their responses.
 *
 * All functions here are pure: the time and the random nonce come in with the message. They abort
 * when out of memory. */
#ifndef TRIB_CRM_PROVIDER_H
#define TRIB_CRM_PROVIDER_H

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#define PROVIDER_HEADERS_MAX 8
#define PROVIDER_TOKEN_BYTES 1024
#define PARAMETER_NAME_BYTES 33
#define SHA256_HEX_BYTES 65

/* The chain's account with a provider. The pointers are borrowed from the configuration. */
struct provider {
	const char *url; /* scheme, host and port, without a path */
	const char *sign_name; /* SMS: the approved sender */
	const char *app_id, *region; /* Tencent Cloud */
	const char *from; /* mail: the sender's address */
	char key_id[256], secret[256];
	char token[PROVIDER_TOKEN_BYTES]; /* WeChat's access token, or "" */
	bool needs_public_address; /* a user tests a URL that nobody has approved */
};

/* One attempt to send. Everything is borrowed. */
struct message {
	const char *reference; /* 32 hex digits; the same for each attempt */
	const char *to; /* a mainland mobile number, a mail address or an openid */
	const char *template,
		*template_name; /* under which refusals are counted; each may be NULL */
	bool is_retry;
	const json_t *form; /* the template's part for this channel */
	const json_t *values; /* a string for each parameter of the template */
	const char *unsubscribe_url; /* mail; NULL: the member cannot switch this class off */
	const char *nonce;
	int64_t now_s;
};

struct provider_request { /* a POST; owns its strings */
	char *url, *body;
	char *headers[PROVIDER_HEADERS_MAX + 1]; /* "name: value"; NULL ends the list */
};

enum outcome {
	OUTCOME_ACCEPTED,
	OUTCOME_REFUSED, /* not sent, and this channel will never take the message */
	OUTCOME_DEFERRED, /* not sent, but a later attempt may succeed */
	OUTCOME_BLOCKED, /* not sent, for a reason that applies to all messages of the channel */
	OUTCOME_UNKNOWN, /* it may have been sent */
};

struct provider_response {
	enum outcome outcome;
	char code[64]; /* the provider's code; for an SMS that Tencent Cloud has accepted, its serial number */
	char message[256]; /* its prose. It may quote the recipient, so it is neither stored nor logged. */
};

void provider_request_finish(struct provider_request *r);

/* Whether a refusal can only be about its recipient. An imported list may have hundreds of these in a row. */
bool provider_blames_recipient(const char *code);

/* ---- Aliyun: SendSms 2017-05-25 ---- */

/* Sign a POST without a body by ACS3-HMAC-SHA256. `query` is encoded, and sorted by name. */
struct provider_request aliyun_sign(const struct provider *p, const char *action,
				    const char *version, const char *query, int64_t now_s,
				    const char *nonce);
struct provider_request aliyun_build(const struct provider *p, const struct message *m);

/* Each classify function gets the response's JSON, or NULL if the body was none. */
struct provider_response aliyun_classify(const json_t *body);

/* ---- Tencent Cloud: SendSms 2021-01-11 ---- */

/* Return the header "Authorization: TC3-HMAC-SHA256 ..." for a POST of JSON. The caller frees it. */
char *tencent_sign(const struct provider *p, const char *service, const char *body, int64_t now_s);
struct provider_request tencent_build(const struct provider *p, const struct message *m);
struct provider_response tencent_classify(const json_t *body);

/* ---- WeChat: template and subscription messages of an official account ---- */

struct provider_request wechat_build_token(const struct provider *p);
struct provider_request wechat_build(const struct provider *p, const struct message *m);
struct provider_response wechat_classify(const json_t *body);

/* ---- mail ---- */

/* How far an SMTP dialogue came. */
struct mail_dialogue {
	enum {
		MAIL_GREETING,
		MAIL_RECIPIENT,
		MAIL_CONTENT
	} stage;
	int refusal; /* the server's first reply of 400 or more; 0: none */
	bool is_complete; /* the server has accepted the content */
};

/* Return the message in the format of RFC 5322. The caller frees it. */
char *mail_build(const struct provider *p, const char *sender_name, const struct message *m);
struct provider_response mail_classify(const struct mail_dialogue *d);

/* ---- texts with parameters: "{name}, your bonus ends on {day}" ---- */

/* Find the next {parameter}, and copy its name. Returns what follows it, or NULL if there is none. */
const char *text_next_parameter(const char *text, char ret_name[PARAMETER_NAME_BYTES]);

/* Return the text with the parameters' values. The caller frees it. */
char *text_fill(const char *text, const json_t *values);

/* ---- for the files of this folder ---- */

struct provider_code {
	const char *prefix; /* NULL ends a table */
	enum outcome outcome;
};

/* Make a response. A message that is not UTF-8 is left out. */
struct provider_response provider_response_of(enum outcome outcome, const char *code,
					      const char *message);

/* Classify a code by the first row with which it begins. The last row has the default. */
struct provider_response provider_classify(const char *code, const char *message,
					   const struct provider_code *table);

/* Each returns a string that the caller frees. provider_dump() takes its argument. */
char *provider_format(const char *format, ...) __attribute__((format(printf, 1, 2)));
char *provider_dump(json_t *value);

/* The host and port of the provider's URL, borrowed. */
const char *provider_host(const struct provider *p);

void provider_sha256(const char *text, char ret[SHA256_HEX_BYTES]);

/* HMAC-SHA256. ret may be the key. */
void provider_hmac(const void *key, size_t key_bytes, const char *text, uint8_t ret[32]);

#endif
