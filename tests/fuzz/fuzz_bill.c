/* Reads a file as each form of a channel's bill, as a till's list, and as a voucher mapping. */
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "common/io/formats/bill.h"
#include "common/io/formats/catalog_sheet.h"
#include "common/io/formats/till_list.h"
#include "common/io/formats/voucher_map.h"
#include "tests/fuzz/fuzz.h"

#define PATH_BYTES 32

static const char mapping[] =
	"{\"columns\": {\"time\": \"t\", \"channel_no\": \"n\", \"amount\": \"a\", \"type\": \"y\", \"fee\": \"f\"},"
	" \"payments\": \"p\", \"refunds\": \"r\", \"amounts\": \"yuan\", \"sums\": \"s\","
	" \"day_ends\": \"23:00\"}";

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
	return n == b->n_lines && amount == b->amount && b->day[0] != '\0';
}

/* Whether the bills add up, and have all lines of the file. */
static bool is_split(const struct bill_file *f)
{
	int64_t n = 0, amount = 0;

	for (size_t i = 0; i < f->n_bills; i++) {
		if (!adds_up(&f->bills[i]))
			return false;
		n += f->bills[i].n_lines;
		amount += f->bills[i].amount;
	}
	return n == f->n_lines && amount == f->amount;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char path[PATH_BYTES];
	int fd = make_file(data, size, path);
	struct file_refusal refusal;
	struct voucher_map map;
	bool is_sound = true;

	for (int form = 0; form < 3; form++) {
		struct bill_file f = { .path = path };

		if (form == 0 ? bill_read_wechat(&f) :
		    form == 1 ? bill_read_alipay(&f) :
				bill_read_mapped(&f, mapping, strlen(mapping)))
			is_sound &= is_split(&f);
		bill_file_finish(&f);
	}
	json_decref(till_list_read(path, &refusal));
	json_decref(catalog_sheet_read(path, "catalog", NULL, &refusal));
	(void)voucher_map_read((const char *)data, size, &map, &refusal);
	json_decref(map.file);
	assert(is_sound);
	close(fd);
	return 0;
}
