#include "common/io/formats/unpack.h"

#include <errno.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>
#include <zip.h>
#include <zlib.h>

#include "common/io/formats/sheet.h"
#include "common/io/formats/text.h"

const char unpack_upload[] = "the upload";

static int upload_fd = -1;
static FILE *scratch; /* for the unpacked upload */

bool unpack_prepare(void)
{
	sheet_load_encodings();
	upload_fd = memfd_create("upload", MFD_CLOEXEC);
	scratch = tmpfile();
	return upload_fd >= 0 && scratch != NULL;
}

bool unpack_set_upload(const void *bytes, size_t len)
{
	return write(upload_fd, bytes, len) == (ssize_t)len;
}

/* Another descriptor of the file, at its beginning; or -1. */
static int reopen(int fd)
{
	return lseek(fd, 0, SEEK_SET) == 0 ? dup(fd) : -1;
}

static FILE *open_scratch(void)
{
	if (scratch == NULL)
		return tmpfile();
	return ftruncate(fileno(scratch), 0) == 0 ? fdopen(reopen(fileno(scratch)), "w+b") : NULL;
}

static zip_t *open_zip(FILE *f)
{
	int fd = reopen(fileno(f));
	zip_t *zip = zip_fdopen(fd, 0, NULL);

	if (zip == NULL)
		close(fd);
	return zip;
}

static const char *damaged(void)
{
	return T("the packed file is damaged or truncated; download it again",
		 "压缩包已损坏或不完整，请重新下载");
}

/* Append n bytes of the chunk. Returns why that failed, or NULL. */
static const char *put(FILE *to, const char *chunk, size_t n)
{
	if (fwrite(chunk, 1, n, to) != n || fflush(to) != 0)
		return strerror(errno);
	return ftell(to) > SHEET_MAX_BYTES ?
		       T("it is larger than 512 MiB when unpacked", "解压后超过 512 MiB") :
		       NULL;
}

static const char *unpack_gzip(FILE *from, FILE *to)
{
	gzFile in = gzdopen(reopen(fileno(from)), "rb");
	char chunk[SHEET_CHUNK_BYTES];
	const char *why = NULL;
	int n = -1;

	while (in != NULL && why == NULL && (n = gzread(in, chunk, sizeof(chunk))) > 0)
		why = put(to, chunk, (size_t)n);
	return (gzclose(in) != Z_OK || n < 0) && why == NULL ? damaged() : why;
}

/* The index of the sheet; -1: there is not just one. Names may be in GBK or UTF-8. */
static zip_int64_t find_sheet(zip_t *zip)
{
	zip_int64_t found = -1, n = zip_get_num_entries(zip, 0);

	for (zip_int64_t i = 0; i < n; i++) {
		const char *name = zip_get_name(zip, (zip_uint64_t)i, ZIP_FL_ENC_RAW);
		size_t len = name != NULL ? strlen(name) : 0;

		if (n > 1 &&
		    (len < 5 || strcasecmp(name + len - 4, ".csv") != 0 || name[len - 5] == ')'))
			continue;
		if (found >= 0)
			return -1;
		found = i;
	}
	return found;
}

static const char *unpack_zip(zip_t *zip, FILE *to)
{
	zip_int64_t i = find_sheet(zip), n = -1;
	char chunk[SHEET_CHUNK_BYTES];
	const char *why = NULL;
	zip_file_t *in;

	if (i < 0)
		return T("it has no bill, or several; unpack it, and name one",
			 "压缩包内没有账单或有多份账单，请解压后指定其中一份");
	in = zip_fopen_index(zip, (zip_uint64_t)i, 0);
	if (in == NULL)
		return damaged();
	while (why == NULL && (n = zip_fread(in, chunk, sizeof(chunk))) > 0)
		why = put(to, chunk, (size_t)n);
	zip_fclose(in);
	return why == NULL && n < 0 ? damaged() : why;
}

FILE *unpack_open(const char *path, const char **ret_why)
{
	FILE *f = path == unpack_upload ? fdopen(reopen(upload_fd), "rb") : fopen(path, "rbe");
	FILE *unpacked;
	char magic[4] = "";
	zip_t *zip = NULL;
	const char *why;
	bool is_zip;

	if (f == NULL) {
		*ret_why = strerror(errno);
		return NULL;
	}
	is_zip = pread(fileno(f), magic, 4, 0) == 4 && memcmp(magic, "PK\3\4", 4) == 0;
	if (!is_zip && memcmp(magic, "\x1f\x8b", 2) != 0)
		return f;
	if (is_zip)
		zip = open_zip(f);
	if (zip != NULL && sheet_is_xlsx(zip)) {
		zip_discard(zip);
		return f;
	}
	unpacked = open_scratch();
	if (unpacked == NULL)
		why = strerror(errno);
	else if (!is_zip)
		why = unpack_gzip(f, unpacked);
	else
		why = zip != NULL ? unpack_zip(zip, unpacked) : damaged();
	if (zip != NULL)
		zip_discard(zip);
	fclose(f);
	if (why == NULL)
		return unpacked;
	*ret_why = why;
	if (unpacked != NULL)
		fclose(unpacked);
	return NULL;
}
