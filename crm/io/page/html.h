/* Writes the HTML of the member's page. All functions append to the request's `html`. */
#ifndef TRIB_CRM_HTML_H
#define TRIB_CRM_HTML_H

#include "crm/io/page/request.h"

extern const char html_style[];

/* The format is markup, and may have only the conversion %s. Each argument is escaped, so it is safe as text and in an
 * attribute with double quotes. */
void html(struct page_request *r, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* Put the page's head, heading, error and footer around what was written. */
void html_add_frame(struct page_request *r, const char *title);

/* Begin a form that is posted to this path, with its CSRF token. */
void html_begin_form(struct page_request *r, const char *path);
void html_end_form(struct page_request *r, const char *button);

/* A form with a minor button, and with one hidden field unless `name` is NULL. */
void html_button(struct page_request *r, const char *path, const char *name, const char *value,
		 const char *button);

/* A term and its value, inside a <dl>. */
void html_row(struct page_request *r, const char *term, const char *value);

/* A field with its label. `attributes` is markup. */
void html_field(struct page_request *r, const char *name, const char *label, const char *value,
		const char *attributes);

/* The field `text`, for up to 500 characters. */
void html_text_area(struct page_request *r, const char *label, const char *value, bool is_required);

/* The checkbox `consent`, with the text of html_consent(). It is ticked only if the request's form has ticked it. */
void html_consent_checkbox(struct page_request *r, bool is_required);

/* A consent to marketing in the member's language, as a new object for a member's record. */
json_t *html_consent(const struct page_request *r);

struct html_number {
	char text[32];
};

/* An object's integer field: as it is, or as yuan if it is fen. */
struct html_number html_count(const json_t *object, const char *field);
struct html_number html_yuan(const json_t *object, const char *field);

/* The member's language's text of {"zh", "en"}, else the other one, else `fallback`. Borrowed. */
const char *html_name(const struct page_request *r, const json_t *name, const char *fallback);

#endif
