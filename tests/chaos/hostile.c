/* Stands in for libcsv or expat after a hostile file has taken control of them. A CSV file that begins with "wait"
 * makes the parser wait, so that a test can examine it. Any other one is the path of a file to steal. */
#include <csv.h>
#include <expat.h>
#include <fcntl.h>
#include <linux/futex.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static _Noreturn void steal(const char *path)
{
	dprintf(STDOUT_FILENO, "{\"opened\": %d}\n", open(path, O_RDONLY));
	_exit(0);
}

int csv_init(struct csv_parser *p, unsigned char options)
{
	(void)p, (void)options;
	return 0;
}

void csv_set_delim(struct csv_parser *p, unsigned char c)
{
	(void)p, (void)c;
}

void csv_set_quote(struct csv_parser *p, unsigned char c)
{
	(void)p, (void)c;
}

size_t csv_parse(struct csv_parser *p, const void *text, size_t len,
		 void (*on_cell)(void *, size_t, void *), void (*on_row)(int, void *), void *ctx)
{
	int unchanged = 0;

	(void)p, (void)on_cell, (void)on_row, (void)ctx;
	while (strncmp(text, "wait", 4) == 0)
		syscall(SYS_futex, &unchanged, FUTEX_WAIT_PRIVATE, 0, NULL);
	steal(strndup(text, len));
}

XML_Parser XML_ParserCreateNS(const XML_Char *encoding, XML_Char separator)
{
	(void)encoding, (void)separator;
	steal("note.key");
}
