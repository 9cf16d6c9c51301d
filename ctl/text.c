#include "ctl/text.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

void text_put(FILE *f, const char *s, int n)
{
	for (int i = 0, control; i < n && s[i] != '\0'; i += control > 0 ? control : 1) {
		control = text_control_length(s + i);
		putc(control > 0 ? '?' : s[i], f);
	}
}

__attribute__((format(printf, 1, 0))) static void say_lines(const char *fmt, va_list ap)
{
	char lines[4096];
	const char *text = lines;
	int n;

	vsnprintf(lines, sizeof(lines), fmt, ap);

	fputs(T("tribctl: ", "tribctl："), stderr);
	for (n = (int)strcspn(text, "\n"); text[n] != '\0'; n = (int)strcspn(text, "\n")) {
		text_put(stderr, text, n);
		putc('\n', stderr);
		text += n + 1;
	}
	text_put(stderr, text, n);
	putc('\n', stderr);
}

void say(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	say_lines(fmt, ap);
	va_end(ap);
}

int say_failed(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	say_lines(fmt, ap);
	va_end(ap);
	return EXIT_FAILED;
}

int say_refused(const char *path, uint32_t line, const char *why)
{
	if (line == 0)
		return say_failed(T("%s: %s. Nothing was changed", "%s：%s。未做任何更改"), path,
				  why);
	return say_failed(T("%s, line %u: %s. Nothing was changed",
			    "%s 第 %u 行：%s。未做任何更改"),
			  path, line, why);
}

int say_usage(const char *command, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	say_lines(fmt, ap);
	va_end(ap);
	fprintf(stderr, T("Try 'tribctl%s%s --help'.\n", "请参阅“tribctl%s%s --help”。\n"),
		*command != '\0' ? " " : "", command);
	return EXIT_USAGE;
}
