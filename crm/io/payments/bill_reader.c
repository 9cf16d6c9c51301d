#include "crm/io/payments/bill_reader.h"

#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/unpack.h"
#include "common/io/sandbox/confinement.h"

#define SHA1_BYTES 20

static bool has_hash(const char *path, const char *sha1)
{
	char chunk[SHEET_CHUNK_BYTES], hex[2 * SHA1_BYTES + 1];
	const char *why;
	FILE *f = unpack_open(path, &why);
	uint8_t digest[SHA1_BYTES];
	gnutls_hash_hd_t hash;

	if (f == NULL)
		return false;
	if (gnutls_hash_init(&hash, GNUTLS_DIG_SHA1) < 0)
		abort();
	rewind(f);
	for (size_t n; (n = fread(chunk, 1, sizeof(chunk), f)) > 0;)
		(void)gnutls_hash(hash, chunk, n);
	gnutls_hash_deinit(hash, digest);
	fclose(f);
	return strcasecmp(sodium_bin2hex(hex, sizeof(hex), digest, sizeof(digest)), sha1) == 0;
}

static bool read_file(const struct bill_request *r, struct bill_file *f)
{
	if (r->is_alipay)
		return bill_read_alipay(f);
	if (has_hash(f->path, r->sha1))
		return bill_read_wechat(f);
	return figures_refuse(&f->refusal, 0,
			      "its SHA-1 is not the one that WeChat Pay has signed");
}

/* Takes the value. */
static void write_json(json_t *value)
{
	(void)json_dumpf(value, stdout, JSON_COMPACT);
	putchar('\0');
	json_decref(value);
}

static void write_bill(const struct bill_request *r, const struct bill_file *f)
{
	struct bill b = { 0 };

	for (size_t i = 0; i < f->n_bills; i++) {
		if (strcmp(f->bills[i].merchant, r->merchant) == 0)
			b = f->bills[i];
	}
	write_json(bill_announcement(f, &b, ""));
	for (size_t at = 0, n; at < b.len; at += n) {
		n = bill_page_bytes(&b, at);
		fwrite(b.text + at, 1, n, stdout);
		putchar('\0');
	}
}

void bill_reader_main(void)
{
	/* The reader must get beyond its own limit of size, to refuse the file with that reason. */
	static const struct confinement how = { .time_max_s = 600,
						.file_max_bytes =
							SHEET_MAX_BYTES + SHEET_CHUNK_BYTES,
						.prepare = unpack_prepare };
	struct bill_request r;
	struct bill_file f = { .path = unpack_upload, .day = r.day };
	size_t len;
	const char *input = confinement_begin(&how, &len);

	confinement_load_filter();
	if (len < sizeof(r) || !unpack_set_upload(input + sizeof(r), len - sizeof(r)))
		abort();
	memcpy(&r, input, sizeof(r));
	f.merchant = r.has_other_merchants ? NULL : r.merchant;
	if (read_file(&r, &f))
		write_bill(&r, &f);
	else
		write_json(json_pack("{s:s}", "why", f.refusal.why));
	confinement_exit();
}
