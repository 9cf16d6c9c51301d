/* Reads a list of expenses and budgets: a CSV or XLSX file with a row of headings, and one row for
 * each month, store and category. It may be packed. docs/guides/finance/expenses.md describes the columns. */
#ifndef TRIB_IO_EXPENSE_LIST_H
#define TRIB_IO_EXPENSE_LIST_H

#include <jansson.h>

#include "common/io/formats/figures.h"

/* The rows that have an amount or a budget, as `POST /v1/expenses` takes them; a new reference.
 * NULL: see *ret_refusal. */
json_t *expense_list_read(const char *path, struct file_refusal *ret_refusal);

#endif
