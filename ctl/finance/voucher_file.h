/* Writes vouchers as the text or XLSX file that an accounting program imports. */
#ifndef TRIB_CTL_VOUCHER_FILE_H
#define TRIB_CTL_VOUCHER_FILE_H

#include "ctl/finance/voucher_map.h"

/* Write HQ's voucher lines to stdout, numbering the vouchers from `first`. Writes nothing unless the
 * mapping has a code for each account. EXIT_OK, or EXIT_FAILED after an error message. */
int MUST_CHECK voucher_file_write(const struct voucher_map *map, int64_t first,
				  const json_t *lines);

#endif
