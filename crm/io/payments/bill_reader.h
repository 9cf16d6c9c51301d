/* Reads a downloaded bill in the sandbox, where a hostile file cannot reach the merchants' keys. */
#ifndef TRIB_CRM_BILL_READER_H
#define TRIB_CRM_BILL_READER_H

#include "common/io/formats/bill.h"

#define BILL_READER_TASK "bill"

/* The input is this struct, and then the file. */
struct bill_request {
	char merchant[BILL_NAME_MAX + 1], day[DATE_TEXT_BYTES];
	char sha1[41]; /* of WeChat Pay's unpacked file, in hex */
	bool is_alipay;
	bool has_other_merchants; /* the file may have their lines too, which are skipped */
};

/* The child's main(). It writes texts that each end with a NUL: the body of POST /v1/crm/bills, and then the pages
 * of lines. If it refuses the file, the only text is {"why": …}. */
_Noreturn void bill_reader_main(void);

#endif
