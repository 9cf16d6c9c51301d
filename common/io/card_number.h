/* Makes card numbers of the form that cards.h describes. */
#ifndef TRIB_IO_CARD_NUMBER_H
#define TRIB_IO_CARD_NUMBER_H

#include "common/core/cards.h"

/* Its digits are drawn by chance, so no number tells anything of another one. */
void card_number_make(char ret[CARD_MADE_DIGITS + 1]);

#endif
