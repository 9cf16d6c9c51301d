/* Defines the error codes that our functions return: 0 is success, and errors are negative.
 *
 * The wrappers of SQLite, libpq and ZeroMQ translate those libraries' codes into these.
 */
#ifndef TRIB_CORE_ERR_H
#define TRIB_CORE_ERR_H

enum {
	ERR_INVALID = -1, /* input breaks its format or bounds */
	ERR_OVERFLOW = -2, /* int64 would overflow */
	ERR_FULL = -3, /* a bounded collection or arena is full */
	ERR_UNKNOWN_NODE = -4,
	ERR_UNKNOWN_KEY = -5,
	ERR_SIGNATURE = -6,
	ERR_CHAIN = -7, /* hashes do not follow from each other */
	ERR_FORK = -8, /* two signed histories differ at one position */
	ERR_IO = -9,
	ERR_NOT_FOUND = -10,
	ERR_STATE = -11, /* not allowed in this state */
	ERR_UNDERFLOW = -12, /* a holding would go below zero (invariant 2) */
	ERR_VERSION = -13,
	ERR_EXISTS = -14,
	ERR_AGAIN = -15,
	ERR_DENIED = -16,
	ERR_DAMAGED = -17, /* a file is not as it was written */
};

#define MUST_CHECK __attribute__((warn_unused_result))

#endif
