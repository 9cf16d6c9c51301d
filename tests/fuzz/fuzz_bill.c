/* Reads a file as each form of a channel's bill, and as a till's list. */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "ctl/finance/bill.h"
#include "ctl/finance/till_list.h"
#include "tests/fuzz/fuzz.h"

#define PATH_BYTES 32

static const char mapping[] =
	"{\"columns\": {\"time\": \"t\", \"channel_no\": \"n\", \"amount\": \"a\", \"type\": \"y\", \"fee\": \"f\"},"
	" \"payments\": \"p\", \"refunds\": \"r\", \"amounts\": \"yuan\", \"sums\": \"s\"}";

static int make_file(const void *data, size_t size, char ret_path[PATH_BYTES])
{
	int fd = memfd_create("bill", MFD_CLOEXEC);

	if (fd < 0 || (size > 0 && write(fd, data, size) != (ssize_t)size))
		fuzz_fail("cannot write the input");
	snprintf(ret_path, PATH_BYTES, "/proc/self/fd/%d", fd);
	return fd;
}

/* Whether each line has nine fields, and all have the count and the amount that are announced. */
static bool adds_up(const struct bill *b)
{
	int64_t n = 0, amount = 0, tabs = 0;

	for (size_t i = 0; i < b->len; i++) {
		if (b->text[i] == '\t' && ++tabs == 8 * n + 2)
			amount += strtoll(b->text + i + 1, NULL, 10);
		if (b->text[i] == '\n' && tabs != 8 * ++n)
			return false;
	}
	return n == b->n_lines && amount == b->amount && (n == 0 || b->day[0] != '\0');
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char path[PATH_BYTES], mapping_path[PATH_BYTES];
	int fd = make_file(data, size, path);
	int mapping_fd = make_file(mapping, strlen(mapping), mapping_path);
	FILE *loud = stderr;
	bool is_sound = true;

	stderr = fopen("/dev/null", "we"); /* the readers print why they refuse a file */
	for (int form = 0; form < 3; form++) {
		struct bill b = { .path = path };

		if (form == 0 ? bill_read_wechat(&b) :
		    form == 1 ? bill_read_alipay(&b) :
				bill_read_mapped(&b, mapping_path))
			is_sound &= adds_up(&b);
		bill_finish(&b);
	}
	json_decref(till_list_read(path));
	fclose(stderr);
	stderr = loud;
	assert(is_sound);
	close(fd);
	close(mapping_fd);
	return 0;
}
