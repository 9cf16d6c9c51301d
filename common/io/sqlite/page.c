#include "common/io/sqlite/page.h"

#include <string.h>

#ifdef __SSE2__
#include <emmintrin.h>
#endif

#define ODD UINT64_C(0x9e3779b97f4a7c15) /* 2^64 divided by the golden ratio */

static _Alignas(16) uint64_t keys[PAGE_DATA_BYTES / 8]; /* a pseudorandom number for each word */

static void make_keys(void)
{
	for (uint64_t i = 0; i < PAGE_DATA_BYTES / 8; i++) {
		uint64_t x = (i * ODD + 1) ^ ODD; /* no key may be twice another */

		x = (x ^ x >> 32) * ODD;
		x = (x ^ x >> 29) * ODD;
		keys[i] = x ^ x >> 32;
	}
}

/* The checksum is the sum of one term for each word: the product of its halves, as in the hash NH,
 * plus the swapped halves, so that each bit counts even if the other half is 0. */
static inline uint64_t term(uint64_t word, unsigned at)
{
	uint64_t x = word ^ keys[at / 8];

	return (x & UINT32_MAX) * (x >> 32) + (x << 32 | x >> 32);
}

/* Sum the terms two at a time, where the processor can. Advances *at. */
static uint64_t sum_pairs(const uint8_t *p, size_t n, unsigned *at)
{
	uint64_t halves[2] = { 0, 0 };
#ifdef __SSE2__
	__m128i sum = _mm_setzero_si128();

	for (size_t i = 0; i < n / 16; i++) {
		__m128i x = _mm_xor_si128(_mm_loadu_si128((const void *)(p + 16 * i)),
					  _mm_load_si128((const void *)&keys[2 * i]));
		__m128i swapped = _mm_shuffle_epi32(x, _MM_SHUFFLE(2, 3, 0, 1));

		sum = _mm_add_epi64(sum, _mm_add_epi64(_mm_mul_epu32(x, swapped), swapped));
	}
	_mm_storeu_si128((void *)halves, sum);
	*at = (unsigned)(n - n % 16);
#else
	(void)p;
	(void)n;
	(void)at;
#endif
	return halves[0] + halves[1];
}

uint64_t page_checksum(const void *p, unsigned n)
{
	uint64_t sum, word;
	unsigned at = 0;

	if (keys[0] == 0)
		make_keys();
	for (sum = sum_pairs(p, n, &at); at < n; at += 8) {
		memcpy(&word, (const uint8_t *)p + at, 8);
		sum += term(word, at);
	}
	return sum;
}

/* For each two words a and b, SQLite computes s0 += a + s1 and s1 += b + s0. */
static void make_trailer(uint64_t sum, void *ret)
{
	uint32_t words[4];

	memcpy(words, &sum, 8);
	words[2] = -(2 * words[0] + words[1]);
	words[3] = -(words[0] + words[1]);
	memcpy(ret, words, sizeof(words));
}

void page_write_trailer(uint8_t page[PAGE_BYTES])
{
	make_trailer(page_checksum(page, PAGE_DATA_BYTES), page + PAGE_DATA_BYTES);
}

/* Flip the only bit that changes the checksum by `difference`. Greater damage can match a bit by
 * chance: less than once in a million for two wrong bits, and about 2^-49 for a wrong sector. */
static enum page_state correct(uint8_t *page, uint64_t difference)
{
	unsigned n_found = 0, found_at = 0;
	uint64_t right = 0;

	for (unsigned at = 0; at < PAGE_DATA_BYTES; at += 8) {
		uint64_t word, wanted;

		memcpy(&word, page + at, 8);
		wanted = term(word, at) + difference;
		for (uint64_t bit = 1; bit != 0; bit <<= 1) {
			if (term(word ^ bit, at) != wanted)
				continue;
			n_found++;
			found_at = at;
			right = word ^ bit;
		}
	}
	if (n_found != 1)
		return PAGE_DAMAGED;
	memcpy(page + found_at, &right, 8);
	return PAGE_CORRECTED;
}

enum page_state page_verify(uint8_t page[PAGE_BYTES])
{
	uint64_t found[2], right[2];
	int n_wrong;

	memcpy(found, page + PAGE_DATA_BYTES, sizeof(found));
	make_trailer(page_checksum(page, PAGE_DATA_BYTES), right);
	n_wrong = __builtin_popcountll(found[0] ^ right[0]) +
		  __builtin_popcountll(found[1] ^ right[1]);
	if (n_wrong == 0)
		return PAGE_SOUND;
	if (n_wrong > 1 && correct(page, found[0] - right[0]) == PAGE_DAMAGED)
		return PAGE_DAMAGED;
	page_write_trailer(page);
	return PAGE_CORRECTED;
}
