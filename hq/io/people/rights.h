/* What people at head office may do. The right to a field lets one read it. A change needs
 * RIGHT_PROPOSE besides, and a grave one RIGHT_APPROVE. */
#ifndef TRIB_HQ_RIGHTS_H
#define TRIB_HQ_RIGHTS_H

enum right {
	RIGHT_BOOKS = 1 << 0,
	RIGHT_SHOPS = 1 << 1,
	RIGHT_EXCEPTIONS = 1 << 2,
	RIGHT_CARDS = 1 << 3,
	RIGHT_RULES = 1 << 4,
	RIGHT_PROPOSE = 1 << 5,
	RIGHT_APPROVE = 1 << 6,
	RIGHT_USERS = 1 << 7,
};

#endif
