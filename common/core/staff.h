/* Defines the rights of a store's employees, and the bounds of their list, for HQ and the agent. */
#ifndef TRIB_CORE_STAFF_H
#define TRIB_CORE_STAFF_H

#define STAFF_NO_MAX 12 /* digits of an employee's number */
#define STAFF_NAME_MAX 160 /* bytes: 40 characters of any kind */
#define STAFF_PIN_DIGITS 6

enum staff_right { /* HQ sends these bits: never reuse one */
	STAFF_SELL = 1 << 0,
	STAFF_TOP_UP = 1 << 1,
	STAFF_REFUND = 1 << 2,
	STAFF_CHANGE_PRICE = 1 << 3,
	STAFF_STOCK = 1 << 4,
	STAFF_MANAGE = 1 << 5,
};

#define STAFF_N_RIGHTS 6

/* Who is credited with an order or a line. */
struct staff_credit {
	const char *staff; /* or NULL */
	const char *second_staff; /* who shares it; or NULL */
	unsigned second_percent; /* 1 to 99; 0 without a second employee */
};

/* The name of the right with the bit 1 << i; static. */
static inline const char *staff_right_name(unsigned i)
{
	static const char *const names[STAFF_N_RIGHTS] = { "sell",         "top_up", "refund",
							   "change_price", "stock",  "manage" };

	return names[i];
}

#endif
