/* main() of each fuzz target when it is built without libFuzzer: runs stored inputs. Each argument
 * is an input, or an ar archive of inputs. Prints TAP, with one test point for each argument. If
 * the target dies, it names the input. */
#include <ar.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/xalloc.h"
#include "tests/fuzz/fuzz.h"

/* Defined only if the program is built with sanitizers. */
void __sanitizer_set_death_callback(void (*callback)(void)) __attribute__((weak));

static char current[256]; /* the input under test, to be named if the target dies */

static void report_current(void)
{
	ssize_t n = write(STDERR_FILENO, current, strlen(current));

	(void)n;
}

static void on_signal(int number)
{
	report_current();
	(void)signal(number, SIG_DFL);
	(void)raise(number);
}

/* The whole file, with a NUL after it. Exits if the file cannot be read. */
static uint8_t *read_file(const char *path, size_t *ret_len)
{
	FILE *f = fopen(path, "rbe");
	uint8_t *data = NULL;
	long len = -1;

	if (f != NULL && fseek(f, 0, SEEK_END) == 0)
		len = ftell(f);
	if (len >= 0)
		data = malloc((size_t)len + 1);
	if (data == NULL || fseek(f, 0, SEEK_SET) != 0 ||
	    fread(data, 1, (size_t)len, f) != (size_t)len) {
		perror(path);
		exit(EXIT_FAILURE);
	}
	fclose(f);
	data[len] = '\0';
	*ret_len = (size_t)len;
	return data;
}

/* Run one input from a copy that has exactly its size, so that the address sanitizer sees each read
 * beyond its end. */
static void run(const char *path, const char *name, size_t name_len, const uint8_t *data,
		size_t len)
{
	uint8_t *copy = xmalloc(len > 0 ? len : 1);

	memcpy(copy, data, len);
	snprintf(current, sizeof(current), "the input was %s %.*s\n", path, (int)name_len, name);
	LLVMFuzzerTestOneInput(copy, len);
	free(copy);
}

/* Run all inputs of an archive. Returns their number; 0 if the archive is not complete. */
static size_t run_archive(const char *path, const uint8_t *data, size_t len)
{
	size_t at = SARMAG, n = 0;
	struct ar_hdr header;

	while (len - at >= sizeof(header)) {
		size_t size;

		memcpy(&header, data + at, sizeof(header));
		at += sizeof(header);
		size = strtoul(header.ar_size, NULL, 10);
		if (memcmp(header.ar_fmag, ARFMAG, 2) != 0 || size > len - at)
			return 0;
		run(path, header.ar_name, strcspn(header.ar_name, "/ "), data + at, size);
		at += size;
		at += at < len && size % 2 == 1; /* members begin at even offsets */
		n++;
	}
	return at == len ? n : 0;
}

int main(int argc, char **argv)
{
	int status = EXIT_SUCCESS;

	if (__sanitizer_set_death_callback != NULL)
		__sanitizer_set_death_callback(report_current);
	(void)signal(SIGABRT, on_signal);
	(void)signal(SIGSEGV, on_signal);
	printf("1..%d\n", argc - 1);
	for (int i = 1; i < argc; i++) {
		const char *name = strrchr(argv[i], '/') != NULL ? strrchr(argv[i], '/') + 1 :
								   argv[i];
		size_t len, n = 1;
		uint8_t *data = read_file(argv[i], &len);

		if (len >= SARMAG && memcmp(data, ARMAG, SARMAG) == 0)
			n = run_archive(argv[i], data, len);
		else
			run(argv[i], "", 0, data, len);
		free(data);
		printf("%sok %d - %s: inputs %zu\n", n > 0 ? "" : "not ", i, name, n);
		fflush(stdout);
		if (n == 0)
			status = EXIT_FAILURE;
	}
	return status;
}
