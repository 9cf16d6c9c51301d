#include "ctl/doctor/redact.h"

#include <ctype.h>
#include <libpq-fe.h>
#include <regex.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/doctor/finding_text.h"

#define VALUE_BYTES 2048
#define KEY_BYTES 48
#define WORD_DIGITS_MAX 3 /* a card's last four digits and a PIN have more */

/* Fields and facts whose values describe the system, and never a user. "event.key" holds for one
 * event; the doctor's findings count as the event `doctor`. */
static const char plain_fields[] =
	" action address at channel check code config dir doing endpoint enroll"
	" enroll_listen event fast file fingerprint gateway key kind kinds listen listener log node"
	" of other outcome peer previous printer program proof proposal section server_version"
	" service setting side software state step stops store time_zone tribctl trouble url"
	" systemd_unit version where zone begins_at clock_at expires_at since_at above mode allows_top_ups"
	" channel_paused.reason messages_held.reason upgrade.reason doctor.refused doctor.name doctor.names ";

/* Fields that hold a message. */
static const char text_fields[] = " detail error hint message remedy why doctor.reason ";

/* Fields that lead to a member or a user, even where they are numbers. */
static const char personal_fields[] =
	" account accounts approver by card card_no name order_no payment phone pin reason saved_by"
	" staff user users ";

/* Configuration keys that name a part of the system, besides those that PLAIN_KEY matches. */
static const char plain_keys[] =
	" allowed_hosts allowed_origins console_domain counter_domain crm hq http_socket online printer"
	" relay renewal_store sms_provider sms_region trusted_proxies upgrade_status ";

/* The only words of a message that may have capitals. All others might be names. */
static const char capitalised_words[] =
	" Address Assertion Bad Broken Cannot Connection Could Couldn't Device Disk E ERROR Err"
	" FATAL Failed File GET HQ HTTP Input/output Invalid Is Network No NOTICE Not Operation"
	" PANIC POST Permission PostgreSQL Read-only Resource SQLite SSL TCP/IP TLS The Timeout Too"
	" W WARNING I/O ";

/* After these words, a quoted text names a part of the system. */
static const char naming_words[] =
	" at column constraint database function index key mean relation schema socket table ";

enum pattern {
	PATTERN_WORD,
	PATTERN_PRIVATE_WORD,
	PATTERN_ADDRESS,
	PATTERN_PLAIN,
	PATTERN_LONG_NUMBER,
	PATTERN_INTEGER,
	PATTERN_MEASURE_KEY,
	PATTERN_TRACE_ID,
	PATTERN_API_PATH,
	PATTERN_ROUTE,
	PATTERN_ORIGIN,
	PATTERN_KEY,
	PATTERN_PLAIN_KEY,
	PATTERN_SECRET_KEY,
	PATTERN_SWITCH,
	PATTERN_SECTION,
	PATTERN_END,
};

/* The length of the pattern's first match in s, or 0. */
static size_t match(enum pattern p, const char *s)
{
	static const char *const texts[PATTERN_END] = {
		[PATTERN_WORD] = "^[-a-z0-9_./'%:]+$",
		[PATTERN_PRIVATE_WORD] = "[a-z0-9]{21}|://|/home/",
		/* Also a version, and PostgreSQL's socket. */
		[PATTERN_ADDRESS] =
			"^((tcp|https?)://)?(([0-9]{1,3}\\.){3}[0-9]{1,3}|\\*)(:[0-9]{1,5})?$|"
			"^([0-9]{1,3}\\.){2}[0-9]{1,3}(\\+deb[0-9]{2})?$|"
			"^/(var|run|srv)/[a-z/]+\\.s\\.PGSQL\\.[0-9]{4,5}$",
		[PATTERN_PLAIN] = "^[][A-Za-z0-9_.:/,*+{}() -]+$",
		[PATTERN_LONG_NUMBER] = "[0-9]{7}",
		[PATTERN_INTEGER] = "^-?[0-9]+$",
		[PATTERN_MEASURE_KEY] = "^(at|bytes|seq|id|booked|relayed)$|_(ms|us|s|bytes|seq)$",
		[PATTERN_TRACE_ID] = "^[0-9a-f]{32}$",
		[PATTERN_API_PATH] = "^([A-Z]{3,6} )?/v1/[a-z-]{1,20}",
		[PATTERN_ROUTE] = "^[A-Z]{3,6} /v1(/[a-z-]+)+(/[{][}](/[a-z-]+)*)+$",
		[PATTERN_ORIGIN] = "^[a-z]+://[-A-Za-z0-9.]+(:[0-9]{1,5})?(/|$)",
		[PATTERN_KEY] = "^[a-z_]{1,40}[0-9]?$",
		[PATTERN_PLAIN_KEY] = "listen$|advertise|_dir$|time_zone$",
		[PATTERN_SECRET_KEY] =
			"pass|secret|token|key|pin|_id$|merchant|serial|contact|templ",
		[PATTERN_SWITCH] = "^(yes|no|true|false|on|off)$",
		[PATTERN_SECTION] = "^\\[[a-z]{1,12}]",
	};
	static regex_t compiled[PATTERN_END];
	static bool is_compiled[PATTERN_END];
	regmatch_t m;

	for (const char *c = s; *c != '\0'; c++) /* a range such as a-z may depend on the locale */
		if (!isascii(*c))
			return 0;
	if (!is_compiled[p] && regcomp(&compiled[p], texts[p], REG_EXTENDED) != 0)
		abort();
	is_compiled[p] = true;
	return regexec(&compiled[p], s, 1, &m, 0) == 0 ? (size_t)(m.rm_eo - m.rm_so) : 0;
}

static bool is_listed(const char *list, const char *word)
{
	char padded[2 * KEY_BYTES + 3];
	int n = snprintf(padded, sizeof(padded), " %s ", word);

	return n < (int)sizeof(padded) && strchr(word, ' ') == NULL && strstr(list, padded) != NULL;
}

/* ---- messages ---- */

static bool is_harmless(const char *word, const char *previous)
{
	size_t digits = 0;

	for (const char *c = word; *c != '\0'; c++)
		digits += isdigit((unsigned char)*c) != 0;
	if (*word == '\0' || is_listed(capitalised_words, word) || match(PATTERN_ADDRESS, word))
		return true;
	if (strcmp(previous, "port") == 0 && digits <= 5 && match(PATTERN_INTEGER, word))
		return true;
	return digits <= WORD_DIGITS_MAX && match(PATTERN_WORD, word) &&
	       !match(PATTERN_PRIVATE_WORD, word);
}

/* Where PostgreSQL begins to quote rows and statements; else the end of the text. */
static const char *end_of_message(const char *text)
{
	static const char *const parts[] = { "DETAIL:", "CONTEXT:", "QUERY:", "LINE ", "\n" };
	const char *end = text + strlen(text);

	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
		const char *at = strstr(text, parts[i]);

		if (at != NULL && at < end)
			end = at;
	}
	return end;
}

/* The end of a quotation. The quoted data may contain its quotation mark, so the last one counts. */
static const char *end_of_quotation(const char *mark, const char *end)
{
	const char *last = memrchr(mark + 1, *mark, (size_t)(end - mark - 1));

	return last != NULL ? last + 1 : end;
}

/* The first quotation mark in at[0..len), or NULL. An apostrophe within a word is none. */
static const char *find_quotation(const char *at, size_t len)
{
	for (const char *c = at; c < at + len; c++)
		if (*c == '"' || (*c == '\'' && (c == at || !isalpha((unsigned char)c[-1]))))
			return c;
	return NULL;
}

/* Whether a quoted word names a part of the system, by the word before it and the text after it. */
static bool is_system_name(const char *previous, const char *rest)
{
	static const char section[] = " in ["; /* "'listen' in [hq] must be ..." */

	return is_listed(naming_words, previous) || strncmp(rest, section, strlen(section)) == 0;
}

void redact_text(FILE *f, const char *text)
{
	const char *end = end_of_message(text), *at = text + strspn(text, " ");
	char word[VALUE_BYTES], previous[KEY_BYTES] = "";
	bool was_removed = false;

	for (const char *blank = ""; at < end; at += strspn(at, " "), blank = " ") {
		size_t len = strcspn(at, " "), from = strspn(at, "([\"'`"), to;
		const char *mark;
		bool is_kept;

		len = len < (size_t)(end - at) ? len : (size_t)(end - at);
		for (to = len; to > from && strchr(")]\"'.,;:?", at[to - 1]) != NULL; to--)
			;
		snprintf(word, sizeof(word), "%.*s", (int)(to > from ? to - from : 0), at + from);
		mark = find_quotation(at, len);
		is_kept = is_harmless(word, previous);
		if (mark != NULL && (!is_kept || memchr(at + to, *mark, len - to) == NULL ||
				     !is_system_name(previous, at + len))) {
			const char *next = end_of_quotation(mark, end);

			len = (size_t)(next - at) + (next < end ? strcspn(next, " ") : 0);
			is_kept = false;
		}
		if (is_kept)
			fprintf(f, "%s%.*s", blank, (int)len, at);
		else if (!was_removed)
			fprintf(f, "%s" REDACTED, blank);
		was_removed = !is_kept;
		snprintf(previous, sizeof(previous), "%.40s", is_kept ? word : "");
		at += len;
	}
}

/* ---- fields ---- */

static bool is_plain(const char *value)
{
	return *value == '\0' ||
	       (match(PATTERN_PLAIN, value) && !match(PATTERN_LONG_NUMBER, value));
}

static bool is_kept_whole(const char *qualified, const char *key, const char *value)
{
	bool is_integer = match(PATTERN_INTEGER, value);

	if (is_listed(plain_fields, qualified))
		return is_plain(value);
	if (is_listed(personal_fields, key))
		return false;
	if (is_integer && match(PATTERN_MEASURE_KEY, key))
		return true;
	if (strcmp(key, "call") == 0) /* a route has {} where a real path has a name */
		return match(PATTERN_ROUTE, value);
	if (strcmp(key, "trace_id") == 0)
		return match(PATTERN_TRACE_ID, value);
	return (is_integer || is_listed(plain_fields, key)) && is_plain(value);
}

static void redact_value(FILE *f, const char *event, const char *key, const char *value)
{
	char qualified[2 * KEY_BYTES];
	size_t n;

	snprintf(qualified, sizeof(qualified), "%.40s.%.40s", event, key);
	if (is_listed(text_fields, key) || is_listed(text_fields, qualified))
		redact_text(f, value);
	else if (is_kept_whole(qualified, key, value))
		fputs(value, f);
	else if (is_listed(" path call ", key) && (n = match(PATTERN_API_PATH, value)) > 0)
		fprintf(f, "%.*s%s", (int)n, value, value[n] != '\0' ? "/" REDACTED : "");
	else
		fputs(REDACTED, f);
}

/* Copy the value at s, without the quoting of log_quote(). Returns what follows it. */
static const char *read_value(const char *s, char ret[VALUE_BYTES])
{
	const char stop = *s == '"' ? *s++ : ' ';
	size_t n = 0;

	for (; *s != '\0' && *s != stop; s++) {
		if (stop == '"' && s[0] == '\\' && s[1] != '\0')
			s++;
		if (n < VALUE_BYTES - 1)
			ret[n++] = *s;
	}
	ret[n] = '\0';
	return *s == '"' ? s + 1 : s;
}

void redact_fields(FILE *f, const char *event, const char *line)
{
	char key[KEY_BYTES], value[VALUE_BYTES], own_event[KEY_BYTES];

	for (const char *blank = ""; *line != '\0'; line += strspn(line, " "), blank = " ") {
		size_t n = strcspn(line, "= ");
		const char *mark;

		snprintf(key, sizeof(key), "%.*s", (int)n, line);
		if (line[n] != '=' || !match(PATTERN_KEY, key)) { /* we cannot know what follows */
			fprintf(f, "%s" REDACTED, blank);
			return;
		}
		mark = line[n + 1] == '"' ? "\"" : "";
		line = read_value(line + n + 1, value);
		fprintf(f, "%s%s=%s", blank, key, mark);
		redact_value(f, event, key, value);
		fputs(mark, f);
		if (*blank == '\0' && strcmp(key, "event") == 0) {
			snprintf(own_event, sizeof(own_event), "%.40s", value);
			event = own_event;
		}
	}
}

void redact_finding(json_t *finding)
{
	static const char *const texts[] = { "found", "cause", "fix", "texts" };
	const char *key;
	json_t *value;

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		(void)json_object_del(finding, texts[i]);
	json_object_foreach(finding, key, value)
	{
		char kept[2 * VALUE_BYTES] = "";
		FILE *f;

		if (json_is_number(value) || json_is_boolean(value) || json_is_null(value))
			continue;
		f = fmemopen(kept, sizeof(kept) - 1, "w");
		if (f != NULL) {
			redact_value(f, "doctor", key,
				     json_is_string(value) ? json_string_value(value) : "?");
			fclose(f);
		}
		(void)json_object_set_new(finding, key, json_string(kept));
	}
	finding_text_add(finding, false);
}

/* ---- configuration ---- */

/* libpq itself parses the connection string, which may be a URI. */
static void redact_postgres(FILE *f, const char *value)
{
	PQconninfoOption *options = PQconninfoParse(value, NULL);

	if (options == NULL) {
		fputs(" " REDACTED, f);
		return;
	}
	for (const PQconninfoOption *o = options; o->keyword != NULL; o++) {
		if (o->val != NULL)
			fprintf(f, " %s=%s", o->keyword,
				is_listed(" host hostaddr port dbname user sslmode ", o->keyword) &&
						is_plain(o->val) ?
					o->val :
					REDACTED);
	}
	PQconninfoFree(options);
}

static bool is_kept_setting(const char *key, const char *value)
{
	if (is_listed(plain_keys, key) || match(PATTERN_PLAIN_KEY, key) ||
	    (match(PATTERN_INTEGER, value) && !match(PATTERN_SECRET_KEY, key)))
		return is_plain(value);
	return match(PATTERN_SWITCH, value);
}

/* The value without the blanks around it, and without a comment behind it. */
static void read_setting(const char *s, char ret[VALUE_BYTES])
{
	size_t n = 0;

	s += strspn(s, " \t");
	while (s[n] != '\0' &&
	       (strchr(";#", s[n]) == NULL || (n > 0 && !isblank((unsigned char)s[n - 1]))))
		n++;
	while (n > 0 && isspace((unsigned char)s[n - 1]))
		n--;
	snprintf(ret, VALUE_BYTES, "%.*s", (int)n, s);
}

void redact_config_line(FILE *f, const char *line)
{
	char key[KEY_BYTES], value[VALUE_BYTES];
	const char *equals;
	size_t n;

	line += strspn(line, " \t\r");
	if (*line == '\0' || *line == '#' || *line == ';')
		return;
	read_setting(line, value);
	if ((n = match(PATTERN_SECTION, value)) > 0) {
		fprintf(f, "%.*s", (int)n, value);
		return;
	}
	n = strcspn(line, " \t=");
	equals = line + n + strspn(line + n, " \t");
	snprintf(key, sizeof(key), "%.*s", (int)n, line);
	if (*equals != '=' || !match(PATTERN_KEY, key)) {
		fputs(REDACTED, f);
		return;
	}
	read_setting(equals + 1, value);
	fprintf(f, "%s =", key);
	if (is_listed(" postgres postgres_users postgres_reports ", key))
		redact_postgres(f, value);
	else if (is_kept_setting(key, value))
		fprintf(f, " %s", value);
	else if (strstr(key, "_url") != NULL && strchr(value, '@') == NULL &&
		 (n = match(PATTERN_ORIGIN, value)) > 0)
		fprintf(f, " %.*s%s", (int)n, value, value[n] != '\0' ? REDACTED : "");
	else
		fputs(" " REDACTED, f);
}
