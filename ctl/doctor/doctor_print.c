#include "ctl/doctor/doctor_print.h"

#include <stdio.h>
#include <string.h>

#include "common/io/doctor/finding_text.h"
#include "common/io/json_text.h"
#include "common/io/words.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define STATE_COLUMNS 9
#define CHECK_COLUMNS 12
#define INDENT (2 + STATE_COLUMNS + CHECK_COLUMNS)
#define LEAST_COLUMNS 24
#define PLAIN "\033[0m"

static bool is_state(const json_t *finding, const char *state)
{
	return strcmp(json_text(finding, "state"), state) == 0;
}

/* How many bytes of s to print on a line of so many columns. Does not cut words, if possible. */
static int line_length(const char *s, int columns)
{
	int taken, n = text_fit(s, columns, &taken), space;

	if (s[n] == '\0')
		return n;
	for (space = n; space > 0 && s[space] != ' '; space--)
		;
	return space > n / 2 ? space : n;
}

/* Print a text, wrapped at the terminal's width. All lines start at the same column. */
static void print_wrapped(const char *s, int indent, int width)
{
	int columns = width - indent > LEAST_COLUMNS ? width - indent : 1 << 20;

	while (true) {
		int n = line_length(s, columns);

		text_put(stdout, s, n);
		s += n;
		s += strspn(s, " ");
		putchar('\n');
		if (*s == '\0')
			break;
		printf("%*s", indent, "");
	}
}

static void print_padded(const char *s, int columns)
{
	int pad = columns - text_width(s);

	text_put(stdout, s, TEXT_WHOLE);
	printf("%*s", pad > 0 ? pad : 0, "");
}

static void print_advice(const char *label, const char *text, int width)
{
	if (*text == '\0')
		return;
	printf("%*s%s", INDENT, "", label);
	print_wrapped(text, INDENT + text_width(label), width);
}

static const char *state_name(const char *state)
{
	return T(strcmp(state, "problem") == 0 ? "PROBLEM" : state,
		 word("finding_state", state, true));
}

static void print_finding(const struct ctl *ctl, const json_t *f, int width)
{
	const char *color = is_state(f, "problem") ? "\033[1;31m" :
			    is_state(f, "warning") ? "\033[33m" :
						     "\033[32m";

	printf("  %s", ctl->color ? color : "");
	print_padded(state_name(json_text(f, "state")), STATE_COLUMNS);
	fputs(ctl->color ? PLAIN : "", stdout);
	print_padded(finding_word(json_text(f, "check"), text_lang() == LANG_ZH), CHECK_COLUMNS);
	print_wrapped(json_text(f, "found"), INDENT, width);
	print_advice(T("why: ", "原因："), json_text(f, "cause"), width);
	print_advice(T("do:  ", "处理："), json_text(f, "fix"), width);
}

static bool is_same_node(const json_t *a, const json_t *b)
{
	return strcmp(json_text(a, "service"), json_text(b, "service")) == 0 &&
	       strcmp(json_text(a, "name"), json_text(b, "name")) == 0 &&
	       strcmp(json_text(a, "at"), json_text(b, "at")) == 0;
}

static void print_node(const struct ctl *ctl, const json_t *f)
{
	const char *service = json_text(f, "service"), *name = json_text(f, "name");
	const char *what = strcmp(service, "hq") == 0    ? T("HQ", "总部") :
			   strcmp(service, "relay") == 0 ? T("relay", "区域中继") :
							   T("store", "门店");

	printf("%s%s%s", ctl->color ? "\033[1m" : "", what, *name != '\0' ? " " : "");
	text_put(stdout, name, TEXT_WHOLE);
	printf("%s  ", ctl->color ? PLAIN : "");
	text_put(stdout, json_text(f, "at"), TEXT_WHOLE);
	putchar('\n');
}

static void print_for_humans(const struct ctl *ctl, const json_t *findings)
{
	const json_t *f, *before = NULL;
	int problems = 0, warnings = 0, width = output_terminal_width();
	size_t i;

	json_array_foreach(findings, i, f)
	{
		if (before == NULL || !is_same_node(before, f)) {
			if (before != NULL)
				putchar('\n');
			print_node(ctl, f);
		}
		print_finding(ctl, f, width);
		problems += is_state(f, "problem");
		warnings += is_state(f, "warning");
		before = f;
	}
	putchar('\n');
	if (problems + warnings == 0)
		puts(T("All is well.", "一切正常。"));
	else
		printf(T("Problems: %d. Warnings: %d.\n", "故障 %d 项，注意 %d 项。\n"), problems,
		       warnings);
}

/* Keep only the members that every finding has, because CSV needs the same columns in each row. */
static json_t *rows_of(const json_t *findings)
{
	static const char *const members[] = { "service", "name",  "at",    "check", "state",
					       "code",    "found", "cause", "fix" };
	json_t *rows = json_array(), *f;
	size_t i;

	json_array_foreach(findings, i, f)
	{
		json_t *row = json_object();

		for (size_t m = 0; m < sizeof(members) / sizeof(members[0]); m++)
			(void)json_object_set_new(row, members[m],
						  json_string(json_text(f, members[m])));
		(void)json_array_append_new(rows, row);
	}
	return rows;
}

int doctor_print(const struct ctl *ctl, const json_t *findings)
{
	const json_t *f;
	json_t *rows;
	size_t i;
	int r = EXIT_OK;

	if (ctl->format == FORMAT_TABLE) {
		print_for_humans(ctl, findings);
	} else {
		rows = ctl->format != FORMAT_JSON ? rows_of(findings) : json_deep_copy(findings);
		r = answer_finish(ctl, EXIT_OK, rows);
	}
	json_array_foreach(findings, i, f)
	{
		if (is_state(f, "problem"))
			r = EXIT_FAILED;
	}
	return r;
}
