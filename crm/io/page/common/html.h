/* Writes the HTML of the member's page. All functions append to the request's `html`. */
#ifndef TRIB_CRM_HTML_H
#define TRIB_CRM_HTML_H

#include "crm/io/page/common/request.h"

enum html_icon {
	ICON_BACK,
	ICON_BAG,
	ICON_BELL,
	ICON_BOLT,
	ICON_CAKE,
	ICON_CALENDAR,
	ICON_CARD,
	ICON_CHAT,
	ICON_CHECK,
	ICON_CLOCK,
	ICON_COUPON,
	ICON_CROWN,
	ICON_CUP,
	ICON_LABEL,
	ICON_LOCK,
	ICON_USER,
	ICON_PHONE,
	ICON_LOCATION,
	ICON_PRESENT,
	ICON_RECEIPT,
	ICON_STAR,
	ICON_WALLET,
	ICON_WARNING,
};

/* The format is markup, and may have only the conversion %s. Each argument is escaped, so it is safe as text and in an
 * attribute with double quotes. */
void html(struct page_request *r, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* A further argument in a link's query. */
void html_argument(struct page_request *r, const char *name, const char *value);

/* The value of an argument whose name is written already. */
void html_query_value(struct page_request *r, const char *value);

void html_icon(struct page_request *r, enum html_icon icon);

/* An icon on a coloured ground. `class` is "", "hot" or "used". */
void html_disc(struct page_request *r, enum html_icon icon, const char *class);

/* A link inside <section class=list>. The note stands at its right end, and may be NULL. */
void html_link_row(struct page_request *r, const char *path, enum html_icon icon, const char *text,
		   const char *note);

/* A section that stands in for an empty list. */
void html_empty(struct page_request *r, enum html_icon icon, const char *text);

/* A section that reports a success. */
void html_result(struct page_request *r, const char *text);

/* Begin a section that shows so many fen in large figures, below an icon and a heading. That may be NULL. */
void html_begin_result(struct page_request *r, enum html_icon icon, const char *heading,
		       json_int_t fen);

/* A link to the first page, unless the page has tabs. */
void html_back(struct page_request *r);

/* A number for a large font. A leading ¥ is smaller. */
void html_figure(struct page_request *r, const char *text);

/* A short text as a QR code with this label. */
void html_qr(struct page_request *r, const char *code, const char *label);

/* The headline of sign-in and registration. The page gets the chain's colour, logo and name. */
void html_hero(struct page_request *r);

/* The hidden field that each posted form needs. */
void html_csrf(struct page_request *r);

/* Begin a form that is posted to this path, with its CSRF token. */
void html_begin_form(struct page_request *r, const char *path);
void html_end_form(struct page_request *r, const char *button);

/* End a form with a button that stays at the bottom of the screen, in place of the tabs. */
void html_end_form_in_bar(struct page_request *r, const char *button);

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

/* So many fen as yuan, in the one format of the page and of its offers: "¥1,000", "¥43.45", "-¥6.50". */
struct html_number html_fen(json_int_t fen);

/* The member's language's text of {"zh", "en"}, else the other one, else `fallback`. Borrowed. */
const char *html_name(const struct page_request *r, const json_t *name, const char *fallback);

#endif
