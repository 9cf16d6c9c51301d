/* Converts between other programs' files and the JSON of HQ's API, in a child process of HQ.
 *
 * An uploaded file may be hostile, so the child runs in the sandbox (common/io/sandbox). Neither a ZIP
 * bomb nor a flaw in a library can stop the booking, or expose HQ's keys. */
#ifndef TRIB_HQ_CONVERSION_H
#define TRIB_HQ_CONVERSION_H

/* The last byte of the child's output says what the JSON before it is. Without one of these, the
 * child did not finish. */
#define CONVERSION_DONE '\n' /* the answer */
#define CONVERSION_REFUSED \
	'\t' /* {zh, en} about the file, or {code, param, facts} about the request */

struct route;

/* Read a request's body from stdin, which must be a file, validate it against the route with this
 * pattern, and write the result to stdout. A NUL follows the body. The patterns:
 *
 *   /v1/bill-files
 *   /v1/till-lists
 *   /v1/expense-files
 *   /v1/catalog-files
 *   /v1/import-files              the stores as JSON follow the NUL
 *   /v1/periods/{}/voucher-file   the vouchers as JSON follow the NUL */
_Noreturn void conversion_main(const struct route *routes, const char *pattern);

/* Which file that route parses, as a code of `parsed_file` in api/words.json; NULL: none. */
const char *conversion_file(const char *pattern);

#endif
