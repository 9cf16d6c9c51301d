/* Describes the spreadsheet of transactions. */
#ifndef TRIB_HQ_TRANSACTION_EXPORT_H
#define TRIB_HQ_TRANSACTION_EXPORT_H

#include "hq/api/api.h"

/* Answer with the rows of the statement `listed` for the call's arguments, as XLSX. */
void transaction_export(struct call *c);

#endif
