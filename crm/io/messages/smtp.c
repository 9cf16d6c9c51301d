#include "crm/io/messages/smtp.h"

#include <curl/curl.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/client/http_client.h"
#include "common/io/config/config.h"
#include "common/io/xalloc.h"

struct mail {
	char *text; /* owned */
	FILE *unsent; /* reads text */
	struct curl_slist *recipients;
	struct mail_dialogue dialogue;
	char reply[256]; /* the line of the dialogue's refusal */
	void (*done)(void *ctx, struct provider_response r);
	void *ctx;
};

/* libcurl's result does not say which command was refused, so we follow the dialogue. */
static int on_traffic(CURL *easy, curl_infotype type, char *data, size_t len, void *ctx)
{
	struct mail *mail = ctx;
	struct mail_dialogue *d = &mail->dialogue;

	(void)easy;
	if (d->refusal != 0 || len < 4)
		return 0;
	if (type == CURLINFO_HEADER_OUT && memcmp(data, "RCPT", 4) == 0)
		d->stage = MAIL_RECIPIENT;
	if (type == CURLINFO_HEADER_IN && memcmp(data, "354", 3) == 0)
		d->stage = MAIL_CONTENT;
	else if (type == CURLINFO_HEADER_IN && data[0] == '2' && d->stage == MAIL_CONTENT)
		d->is_complete = true;
	else if (type == CURLINFO_HEADER_IN && (data[0] == '4' || data[0] == '5'))
		d->refusal = atoi((char[]){ data[0], data[1], data[2], '\0' });
	if (d->refusal != 0)
		snprintf(mail->reply, sizeof(mail->reply), "%.*s", (int)len - 2, data);
	return 0;
}

static void on_performed(void *ctx, const struct http_result *result)
{
	struct mail *mail = ctx;
	struct provider_response r = mail_classify(&mail->dialogue);

	mail->done(mail->ctx,
		   provider_response_of(
			   r.outcome,
			   strcmp(r.code, "unreachable") == 0 ? http_result_cause(result) : r.code,
			   mail->dialogue.refusal != 0 ? mail->reply : result->error));
	curl_slist_free_all(mail->recipients);
	fclose(mail->unsent);
	free(mail->text);
	free(mail);
}

/* libcurl greets with the URL's path. Without one it uses this machine's short name, which strict servers refuse. */
static void set_url(CURL *easy, const struct provider *p, const char *public_url)
{
	const char *host = public_url != NULL ? strrchr(public_url, '/') + 1 : "";
	char *url;

	if (host[0] == '[' || host[strspn(host, "0123456789.:")] == '\0') /* it has no name */
		host = strchr(p->from, '@') + 1;
	url = provider_format("%s/%.*s", p->url, (int)strcspn(host, ":"), host);
	curl_easy_setopt(easy, CURLOPT_URL, url);
	free(url);
}

void smtp_send(struct crmd *d, const struct provider *p, const struct message *m, long timeout_ms,
	       void (*done)(void *ctx, struct provider_response r), void *ctx)
{
	const char *ca_file = config_string(d->config, "crm", "mail_ca_file");
	struct mail *mail = xmalloc(sizeof(*mail));
	CURL *easy = xcheck(curl_easy_init());

	*mail = (struct mail){ .text = mail_build(p, d->chain_name, m),
			       .recipients = xcheck(curl_slist_append(NULL, m->to)),
			       .done = done,
			       .ctx = ctx };
	mail->unsent = xcheck(fmemopen(mail->text, strlen(mail->text), "r"));
	set_url(easy, p, config_string(d->config, "crm", "public_url"));
	/* A server ends an idle connection with a reply, which libcurl would take for that to the next mail. */
	curl_easy_setopt(easy, CURLOPT_FORBID_REUSE, 1L);
	curl_easy_setopt(easy, CURLOPT_USE_SSL, (long)CURLUSESSL_ALL);
	if (ca_file != NULL)
		curl_easy_setopt(easy, CURLOPT_CAINFO, ca_file);
	curl_easy_setopt(easy, CURLOPT_USERNAME, p->key_id);
	curl_easy_setopt(easy, CURLOPT_PASSWORD, p->secret);
	curl_easy_setopt(easy, CURLOPT_MAIL_FROM, p->from);
	curl_easy_setopt(easy, CURLOPT_MAIL_RCPT, mail->recipients);
	curl_easy_setopt(easy, CURLOPT_UPLOAD, 1L);
	curl_easy_setopt(easy, CURLOPT_READDATA, mail->unsent);
	curl_easy_setopt(easy, CURLOPT_TIMEOUT_MS, timeout_ms);
	curl_easy_setopt(easy, CURLOPT_DEBUGFUNCTION, on_traffic);
	curl_easy_setopt(easy, CURLOPT_DEBUGDATA, mail);
	curl_easy_setopt(easy, CURLOPT_VERBOSE, 1L);
	http_client_perform(d->client, easy, p->needs_public_address, on_performed, mail);
}
