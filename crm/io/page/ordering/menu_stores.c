/* The page on which a customer chooses the store of an online order. */
#include <stdlib.h>

#include "crm/io/page/common/html.h"
#include "crm/io/page/ordering/menu_stores.sql.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/sign_in/stores.h"

#define PAGE_STORES 30

static void add_store(struct page_request *r, const PGresult *rows, int row)
{
	html(r, "<a class=\"row more\" href=\"/menu?store=%s\">",
	     pg_text(rows, row, MENU_STORES_CODE));
	html_icon(r, ICON_LOCATION);
	html(r, "<span class=grow><b>%s</b><small>%s %s</small><small>%s</small></span></a>",
	     pg_text(rows, row, r->is_english ? MENU_STORES_NAME_EN : MENU_STORES_NAME_ZH),
	     pg_text(rows, row, MENU_STORES_CITY), pg_text(rows, row, MENU_STORES_ADDRESS),
	     stores_hours_today(r, pg_text(rows, row, MENU_STORES_HOURS)).text);
}

static void on_stores(struct page_request *r, const PGresult *rows)
{
	int n = PQntuples(rows);
	char next[16];

	if (http_has_query(r->req, "off"))
		html(r, "<p role=status>%s</p>",
		     tr(r, "该门店暂不接受线上点单。", "That store takes no online orders now."));
	if (n > PAGE_STORES || http_has_query(r->req, "search")) {
		html(r, "<form action=/menu/stores><section>");
		html_field(r, "search", tr(r, "店名、城市或地址", "Name, city or address"),
			   stores_search(r), "type=search maxlength=30");
		html(r, "<button class=minor>%s</button></section></form>",
		     tr(r, "搜索", "Search"));
	}
	if (n == 0)
		html_empty(r, ICON_LOCATION,
			   tr(r, "没有找到可线上点单的门店。",
			      "We found no store that takes online orders."));
	for (int i = 0; i < n && i < PAGE_STORES; i++) {
		html(r, "<section>");
		add_store(r, rows, i);
		html(r, "</section>");
	}
	if (n > PAGE_STORES) {
		snprintf(next, sizeof(next), "%d", atoi(stores_skip(r)) + PAGE_STORES);
		html(r, "<a class=\"button minor\" href=\"/menu/stores?skip=%s", next);
		html_argument(r, "search", stores_search(r));
		html(r, "\">%s</a>", tr(r, "更多门店", "More stores"));
	}
	page_reply(r, tr(r, "选择门店", "Choose a store"));
}

void page_show_menu_stores(struct page_request *r)
{
	char limit[8];

	snprintf(limit, sizeof(limit), "%d", PAGE_STORES + 1);
	r->frame.is_ordering = true;
	page_query(r, menu_stores_sql, 3,
		   (const char *const[]){ stores_search(r), stores_skip(r), limit }, on_stores);
}
