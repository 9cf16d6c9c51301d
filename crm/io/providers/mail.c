/* Formats a mail, and classifies an SMTP dialogue; see provider.h.
 *
 * All text that a template or a member supplies is written in base64. So it can neither end a header
 * nor begin another one. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/providers/provider.h"

#define WORD_BYTES \
	39 /* with its header's name, an encoded word then fits the 76 columns of RFC 2047 */
#define LINE_BYTES 57 /* 76 columns of base64 */

/* Write the text as pieces of base64, each of whole characters and at most max_bytes. */
static void write_pieces(FILE *f, const char *text, size_t max_bytes, const char *before,
			 const char *after)
{
	char piece[sodium_base64_ENCODED_LEN(LINE_BYTES, sodium_base64_VARIANT_ORIGINAL)];

	while (*text != '\0') {
		size_t len = strnlen(text, max_bytes);

		/* A header's words are decoded one by one, but the content's lines as a whole. */
		while (max_bytes == WORD_BYTES && (text[len] & 0xc0) == 0x80)
			len--;
		sodium_bin2base64(piece, sizeof(piece), (const uint8_t *)text, len,
				  sodium_base64_VARIANT_ORIGINAL);
		fprintf(f, "%s%s%s\r\n", before, piece, after);
		text += len;
	}
}

/* Return the content, whose lines end with CR LF. The caller frees it. */
static char *content_of(const struct message *m)
{
	char *text = text_fill(json_text(m->form, "text"), m->values), *content;
	size_t len;
	FILE *f = xcheck(open_memstream(&content, &len));

	for (const char *c = text; *c != '\0'; c++) {
		if (*c == '\n')
			fputc('\r', f);
		fputc(*c, f);
	}
	if (m->unsubscribe_url != NULL)
		fprintf(f, "\r\n\r\n退订 Unsubscribe: %s", m->unsubscribe_url);
	fputs("\r\n", f);
	if (fclose(f) != 0)
		abort();
	free(text);
	return content;
}

char *mail_build(const struct provider *p, const char *sender_name, const struct message *m)
{
	char *subject = text_fill(json_text(m->form, "subject"), m->values),
	     *content = content_of(m);
	char date[40], *mail;
	size_t len;
	FILE *f = xcheck(open_memstream(&mail, &len));

	strftime(date, sizeof(date), "%a, %d %b %Y %T +0000",
		 gmtime_r(&(time_t){ m->now_s }, &(struct tm){ 0 }));
	fprintf(f, "Date: %s\r\nFrom:", date);
	write_pieces(f, sender_name, WORD_BYTES, " =?UTF-8?B?", "?=");
	fprintf(f, " <%s>\r\nTo: <%s>\r\nMessage-ID: <%s%s>\r\nSubject:", p->from, m->to,
		m->reference, strchr(p->from, '@'));
	write_pieces(f, subject[0] != '\0' ? subject : " ", WORD_BYTES, " =?UTF-8?B?", "?=");
	if (m->unsubscribe_url != NULL)
		fprintf(f,
			"List-Unsubscribe: <%s>\r\nList-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n",
			m->unsubscribe_url);
	fputs("Auto-Submitted: auto-generated\r\nMIME-Version: 1.0\r\n"
	      "Content-Type: text/plain; charset=UTF-8\r\nContent-Transfer-Encoding: base64\r\n\r\n",
	      f);
	write_pieces(f, content, LINE_BYTES, "", "");
	if (fclose(f) != 0)
		abort();
	free(content);
	free(subject);
	return mail;
}

struct provider_response mail_classify(const struct mail_dialogue *d)
{
	struct provider_response r = { OUTCOME_BLOCKED, "", "" };

	if (d->is_complete)
		return (struct provider_response){ OUTCOME_ACCEPTED, "", "" };
	if (d->refusal == 0 && d->stage == MAIL_CONTENT)
		return (struct provider_response){ OUTCOME_UNKNOWN, "no_response", "" };
	/* It may be this address that makes the server stall or hang up, so it must not pause the channel (CR15). */
	if (d->stage == MAIL_RECIPIENT && (d->refusal == 0 || d->refusal == 421))
		return (struct provider_response){ OUTCOME_DEFERRED, "no_response", "" };
	if (d->refusal == 0)
		return (struct provider_response){ OUTCOME_BLOCKED, "unreachable", "" };
	/* 421 says that the server shuts down, and 530 that it wants us to sign in. */
	if (d->stage != MAIL_GREETING && d->refusal != 421 && d->refusal != 530)
		r.outcome = d->refusal < 500 ? OUTCOME_DEFERRED : OUTCOME_REFUSED;
	snprintf(r.code, sizeof(r.code), "%d", d->refusal);
	return r;
}
