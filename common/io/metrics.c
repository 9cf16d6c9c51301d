#include "common/io/metrics.h"

#include <inttypes.h>
#include <string.h>
#include <time.h>

#include "common/io/xalloc.h"

#define FIRST_BYTES 16384

const struct histogram_scale histogram_us = {
	.decimals = 6,
	.bounds = { 100, 250, 500, 1000, 2500, 5000, 10000, 25000, 50000, 100000, 250000, 500000,
		    1000000, 2500000, 5000000, 10000000 },
};
const struct histogram_scale histogram_count = {
	.bounds = { 1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1024, 2048, 4096, 8192, 16384, 32768 },
};

void histogram_add(struct histogram *h, const struct histogram_scale *scale, uint64_t value)
{
	size_t i = 0;

	while (i < HISTOGRAM_BOUNDS && value > scale->bounds[i])
		i++;
	h->counts[i]++;
	h->sum += value;
}

uint64_t metrics_now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (uint64_t)t.tv_sec * 1000000 + (uint64_t)t.tv_nsec / 1000;
}

void metrics_begin(struct metrics *m, const struct metrics_label *common)
{
	*m = (struct metrics){ .common = common, .cap = FIRST_BYTES };
	m->text = xmalloc(m->cap);
}

char *metrics_end(struct metrics *m, size_t *ret_len)
{
	m->text[m->len] = '\0'; /* there is always space for it */
	*ret_len = m->len;
	return m->text;
}

/* Thousands of stores make megabytes of text, so we only copy bytes and never use printf(). */
static void put_bytes(struct metrics *m, const char *s, size_t len)
{
	if (m->cap - m->len <= len) {
		while (m->cap - m->len <= len)
			m->cap *= 2;
		m->text = xrealloc(m->text, m->cap);
	}
	memcpy(m->text + m->len, s, len);
	m->len += len;
}

static void put(struct metrics *m, const char *s)
{
	put_bytes(m, s, strlen(s));
}

void metrics_family(struct metrics *m, const char *name, enum metrics_type type, const char *help)
{
	static const char *const types[] = { "counter", "gauge", "histogram" };

	const char *const parts[] = { "# HELP ", name, " ",         help, "\n# TYPE ",
				      name,      " ",  types[type], "\n" };

	for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++)
		put(m, parts[i]);
}

static void put_escaped(struct metrics *m, const char *s)
{
	for (size_t n; *s != '\0'; s += n) {
		n = strcspn(s, "\\\"\n");
		put_bytes(m, s, n);
		if (s[n] == '\0')
			return;
		put(m, s[n] == '\n' ? "\\n" : s[n] == '"' ? "\\\"" : "\\\\");
		n++;
	}
}

static void put_label(struct metrics *m, const char *name, const char *value, char before)
{
	put_bytes(m, &before, 1);
	put(m, name);
	put(m, "=\"");
	put_escaped(m, value);
	put_bytes(m, "\"", 1);
}

/* Returns the character that must stand before the next label, if one comes. */
static char put_list(struct metrics *m, const struct metrics_label *labels, char before)
{
	for (; labels != NULL && labels->name != NULL; labels++) {
		put_label(m, labels->name, labels->value, before);
		before = ',';
	}
	return before;
}

/* {a="b",c="d"}; upper is a histogram's bound, or NULL. */
static void put_labels(struct metrics *m, const struct metrics_label *labels, const char *upper)
{
	char before = put_list(m, labels, put_list(m, m->common, '{'));

	if (upper != NULL) {
		put_label(m, "le", upper, before);
		before = ',';
	}
	if (before == ',')
		put_bytes(m, "}", 1);
}

#define NUMBER_BYTES 48

/* value / 10^decimals, without zeros behind the point. */
static const char *format_number(uint64_t value, unsigned decimals, char ret[NUMBER_BYTES])
{
	char *p = ret + NUMBER_BYTES - 1;
	unsigned n = 0;

	*p = '\0';
	for (; n < decimals; n++, value /= 10) {
		if (*p != '\0' || value % 10 != 0)
			*--p = (char)('0' + value % 10);
	}
	if (*p != '\0')
		*--p = '.';
	do {
		*--p = (char)('0' + value % 10);
		value /= 10;
	} while (value != 0);
	return p;
}

static void put_value(struct metrics *m, uint64_t value, unsigned decimals)
{
	char number[NUMBER_BYTES];

	put_bytes(m, " ", 1);
	put(m, format_number(value, decimals, number));
	put_bytes(m, "\n", 1);
}

void metrics_sample(struct metrics *m, const char *name, const struct metrics_label *labels,
		    int64_t value, unsigned decimals)
{
	char number[NUMBER_BYTES];

	put(m, name);
	put_labels(m, labels, NULL);
	put(m, value < 0 ? " -" : " ");
	put(m, format_number(value < 0 ? -(uint64_t)value : (uint64_t)value, decimals, number));
	put_bytes(m, "\n", 1);
}

static void put_part(struct metrics *m, const char *name, const char *suffix,
		     const struct metrics_label *labels, const char *upper)
{
	put(m, name);
	put(m, suffix);
	put_labels(m, labels, upper);
}

void metrics_histogram(struct metrics *m, const char *name, const struct metrics_label *labels,
		       const struct histogram *h, const struct histogram_scale *scale)
{
	char number[NUMBER_BYTES];
	uint64_t n = 0;

	for (size_t i = 0; i < HISTOGRAM_BOUNDS; i++) {
		n += h->counts[i];
		put_part(m, name, "_bucket", labels,
			 format_number(scale->bounds[i], scale->decimals, number));
		put_value(m, n, 0);
	}
	n += h->counts[HISTOGRAM_BOUNDS];
	put_part(m, name, "_bucket", labels, "+Inf");
	put_value(m, n, 0);
	put_part(m, name, "_sum", labels, NULL);
	put_value(m, h->sum, scale->decimals);
	put_part(m, name, "_count", labels, NULL);
	put_value(m, n, 0);
}

void metrics_counter(struct metrics *m, const char *name, const char *help, uint64_t value)
{
	metrics_family(m, name, METRICS_COUNTER, help);
	put(m, name);
	put_labels(m, NULL, NULL);
	put_value(m, value, 0);
}

void metrics_gauge(struct metrics *m, const char *name, const char *help, int64_t value,
		   unsigned decimals)
{
	metrics_family(m, name, METRICS_GAUGE, help);
	metrics_sample(m, name, NULL, value, decimals);
}
