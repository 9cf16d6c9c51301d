/* The stores on the member's page: their list, and the one that a new member chooses as the home (MC7). */
#ifndef TRIB_CRM_PAGE_STORES_H
#define TRIB_CRM_PAGE_STORES_H

#include "crm/io/page/common/request.h"

struct store_hours {
	char text[24];
};

/* Today's hours, such as "07:00–22:00" or "Closed today"; "" if `hours` is "". `hours` is that column of
 * book.premises(), as PostgreSQL or JSON writes it. Yesterday's hours count until their closing. */
struct store_hours stores_hours_today(const struct page_request *r, const char *hours);

/* The query's `search` and `skip` for a list of stores; "" and "0" unless they are valid. */
const char *stores_search(const struct page_request *r);
const char *stores_skip(const struct page_request *r);

/* A step that reads the first few stores of the list, and a function that writes its rows with a link to the others. */
void stores_read_first(struct page_request *r, page_rows_handler *next);
void stores_add_first(struct page_request *r, const PGresult *rows);

/* If the request is for a poster's address, keep its store in a cookie, which outlasts the sign-in. */
void stores_remember_poster(struct page_request *r);

/* A step that reads the stores for the registration form. Its rows are for the next two functions. */
void stores_read_choices(struct page_request *r, page_rows_handler *next);

/* False: the form, or else the poster, names a store that cannot be chosen, and the request has its error. */
bool stores_check_choice(struct page_request *r, const PGresult *choices);

/* Write the field `store`. */
void stores_add_field(struct page_request *r, const PGresult *choices);

#endif
