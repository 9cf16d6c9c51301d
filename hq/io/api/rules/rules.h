/* Defines the limit that the handlers for rules and for receipts share. */
#ifndef TRIB_HQ_API_RULES_H
#define TRIB_HQ_API_RULES_H

#include "hq/io/api/api.h"

#define RECEIPT_PAGE_SEQS 512

#endif
