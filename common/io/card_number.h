/* Generates card numbers: a prefix, random digits and a check digit (see common/core/cards.h). */
#ifndef TRIB_IO_CARD_NUMBER_H
#define TRIB_IO_CARD_NUMBER_H

#include "common/core/cards.h"

/* Generate a number. Its digits are random, so one number reveals nothing about another. */
void card_number_make(char ret[CARD_MADE_DIGITS + 1]);

#endif
