#include "crm/io/refusals.h"

#include <string.h>

#include "common/io/doctor/daemons.h"
#include "common/io/log.h"
#include "common/io/utf8.h"
#include "common/io/words.h"

#define REPORTED_FROM 5
#define HELD_FROM 20
#define SERIES_MAX 256
#define MASKED_DIGITS_MIN 11 /* a phone number or a payment code */
#define SECOND_US UINT64_C(1000000)
#define PAUSE_MAX_US (600 * SECOND_US)
#define KEPT_US (86400 * SECOND_US)

static struct series {
	char service[32], subject[128], name[256], code[96], message[256];
	int64_t count; /* 0: the slot is free */
	uint64_t refused_us, tried_us, pause_us;
} table[SERIES_MAX];

static int64_t length_of(const struct series *s)
{
	return s->count > 0 && metrics_now_us() - s->refused_us < KEPT_US ? s->count : 0;
}

static bool is_about(const struct series *s, const char *service, const char *subject)
{
	return length_of(s) > 0 && (service == NULL || strcmp(s->service, service) == 0) &&
	       (subject == NULL || strcmp(s->subject, subject) == 0);
}

static struct series *find(const char *service, const char *subject)
{
	for (struct series *s = table; s < table + SERIES_MAX; s++) {
		if (is_about(s, service, subject))
			return s;
	}
	return NULL;
}

static struct series *find_shortest(void)
{
	struct series *shortest = table;

	for (struct series *s = table; s < table + SERIES_MAX; s++) {
		if (length_of(s) < length_of(shortest))
			shortest = s;
	}
	return shortest;
}

static void copy_text(char *ret, size_t cap, const char *text)
{
	size_t len = utf8_cut(text, strnlen(text, cap - 1));

	memcpy(ret, text, len);
	ret[len] = '\0';
}

static void mask(char *text)
{
	for (; *text != '\0'; text++) {
		size_t n_digits = strspn(text, "0123456789");

		if (n_digits >= MASKED_DIGITS_MIN)
			memset(text, '*', n_digits);
		else if ((unsigned char)*text < ' ')
			*text = ' ';
	}
}

void refusals_count(const char *service, const char *subject, const char *code, const char *message)
{
	struct series *s = find(service, subject), first = { .pause_us = SECOND_US };
	struct log_value v;

	copy_text(first.service, sizeof(first.service), service);
	copy_text(first.subject, sizeof(first.subject), subject);
	copy_text(first.name, sizeof(first.name), subject);
	copy_text(first.code, sizeof(first.code), code);
	copy_text(first.message, sizeof(first.message), message != NULL ? message : "");
	mask(first.message);
	if (s == NULL || strcmp(s->code, first.code) != 0) {
		s = s != NULL ? s : find_shortest();
		*s = first;
	}

	s->count++;
	s->refused_us = metrics_now_us();
	if (s->count == HELD_FROM)
		s->tried_us = s->refused_us;
	if (s->count == REPORTED_FROM)
		log_event(LOG_LEVEL_WARNING, "refused_in_a_row", "channel=%s reason=%s", service,
			  log_quote(&v, s->code));
}

void refusals_name(const char *service, const char *subject, const char *name)
{
	struct series *s = find(service, subject);

	if (s != NULL)
		copy_text(s->name, sizeof(s->name), name);
}

void refusals_clear(const char *service, const char *subject)
{
	for (struct series *s = table; s < table + SERIES_MAX; s++) {
		if (is_about(s, service, subject))
			s->count = 0;
	}
}

/* ---- holding ---- */

bool refusals_is_held(const char *service, const char *subject)
{
	const struct series *s = find(service, subject);

	return s != NULL && s->count >= HELD_FROM;
}

void refusals_note_try(const char *service, const char *subject)
{
	struct series *s = find(service, subject);

	if (s == NULL || s->count < HELD_FROM)
		return;
	s->tried_us = metrics_now_us();
	s->pause_us = 2 * s->pause_us < PAUSE_MAX_US ? 2 * s->pause_us : PAUSE_MAX_US;
}

void refusals_list_held(const char *service, json_t *held)
{
	for (const struct series *s = table; s < table + SERIES_MAX; s++) {
		if (is_about(s, service, NULL) && s->count >= HELD_FROM)
			json_object_set_new(held, s->subject,
					    json_boolean(metrics_now_us() >=
							 s->tried_us + s->pause_us));
	}
}

/* ---- reports ---- */

static json_t *in_words(const char *code)
{
	static const char *const kinds[] = { "refusal_subject", "message_channel",
					     "example_template", NULL };
	const struct word *found = word_find_among(kinds, code);

	return found != NULL ? json_pack("{s:s, s:s}", "zh", found->zh, "en", found->en) :
			       json_string(code);
}

void refusals_examine(json_t *findings)
{
	for (const struct series *s = table; s < table + SERIES_MAX; s++) {
		if (length_of(s) >= REPORTED_FROM)
			doctor_add(findings, DOCTOR_PROBLEM, "crm", "crm_refusals",
				   "{s:s, s:s, s:o?, s:o?, s:I, s:o?, s:o?}", "channel", s->service,
				   "where", s->subject, "provider", in_words(s->service), "subject",
				   in_words(s->name), "count", (json_int_t)s->count, "reason",
				   json_string(s->code), "detail", json_string(s->message));
	}
}

void refusals_measure(struct metrics *m)
{
	int64_t n = 0;

	for (const struct series *s = table; s < table + SERIES_MAX; s++)
		n += length_of(s) >= REPORTED_FROM;
	metrics_gauge(m, "tributary_crm_refusal_series",
		      "Templates and gateways' calls that get the same refusal again and again.", n,
		      0);
}
