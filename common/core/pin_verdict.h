/* Holds the result of HQ's check of the PIN that a store sent with a want. */
#ifndef TRIB_CORE_PIN_VERDICT_H
#define TRIB_CORE_PIN_VERDICT_H

#include <stdint.h>

enum pin_found { /* as Trib__V1__PinCheck */
	PIN_UNCHECKED,
	PIN_RIGHT,
	PIN_WRONG,
	PIN_LOCKED,
	PIN_REFUSED,
	PIN_USED_UP,
	PIN_MISSING, /* these three are only of a queued order (SF7) */
	PIN_CARD_UNUSED,
	PIN_CARD_BLOCKED,
};

struct pin_verdict {
	enum pin_found found;
	uint32_t failures; /* in a row, in the whole chain */
	uint32_t lock_ms; /* that the lock still lasts; 0: there is none */
};

#endif
