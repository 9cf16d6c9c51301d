/* The card's terms, as the chain has written them. Each line is a paragraph. */
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "crm/io/brand/brand.h"
#include "crm/io/page/common/html.h"
#include "crm/io/page/routes.h"

void page_show_terms(struct page_request *r)
{
	const char *own = brand_value(tr(r, "terms", "terms_en"));
	char *text = xstrdup(own[0] != '\0' ? own : brand_value(tr(r, "terms_en", "terms"))), *rest;
	const char *line = strtok_r(text, "\r\n", &rest);

	html(r, "<section>");
	if (line == NULL)
		html(r, "<p>%s",
		     tr(r, "会员卡章程请向门店索取。",
			"Please ask a store for the terms of your card."));
	for (; line != NULL; line = strtok_r(NULL, "\r\n", &rest))
		html(r, "<p>%s", line);
	html(r, "</section>");
	if (r->access != ACCESS_NONE) {
		html(r, "<section class=list>");
		html_link_row(r, "/stores", ICON_LOCATION,
			      tr(r, "门店地址和电话", "Stores and their phone numbers"), "");
		html(r, "</section>");
	}
	free(text);
	page_reply(r, tr(r, "会员卡章程", "Terms of the card"));
}
