#include "common/io/card_number.h"

#include <sodium.h>
#include <stdio.h>

#define HALF 10000000u
_Static_assert(CARD_RANDOM_DIGITS == 14, "they are drawn in two halves");

void card_number_make(char ret[CARD_MADE_DIGITS + 1])
{
	snprintf(ret, CARD_MADE_DIGITS + 1, CARD_PREFIX "%07u%07u0",
		 randombytes_uniform(HALF) % HALF, randombytes_uniform(HALF) % HALF);
	ret[CARD_MADE_DIGITS - 1] = card_check_digit(ret, CARD_MADE_DIGITS - 1);
}
