/* The menu's page, which shows one category at a time, and the page of one article. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/utf8.h"
#include "crm/io/offers/rule_cache.h"
#include "crm/io/page/ordering/checkout.h"
#include "crm/io/page/routes.h"
#include "crm/io/page/ordering/menu_page.sql.h"

#define GIFTS "gifts" /* the category of the articles for points; no id looks like this */
#define SUGGESTED "suggested"
#define USUAL_MAX 3
#define SUGGESTED_MAX 8
#define ROWS_BYTES \
	26000 /* the rest of a page's 50 KB is for one more row, the frame and the style */
#define KINDS_MAX 60
#define SUMMARY_BYTES 90

static struct html_number number_of(int64_t n)
{
	struct html_number text;

	snprintf(text.text, sizeof(text.text), "%lld", (long long)n);
	return text;
}

/* ---- categories ---- */

struct kind {
	struct menu_id id;
	const char *name;
};

static struct kind kind_of(const struct page_request *r, const struct article *row)
{
	if (row->category == NULL)
		return (struct kind){ menu_id_of(""), tr(r, "其他", "Other") };
	return (struct kind){ menu_id_of(row->category),
			      rule_file_name(rule_cache_rules()->file, "category", row->category,
					     !r->is_english) };
}

struct suggestion {
	const struct menu_article *article;
	int64_t times; /* in the member's last sales; 0: it is a best seller */
};

static size_t suggest(const struct page_request *r, const char *sku, int64_t times,
		      struct suggestion *list, size_t n)
{
	const struct menu_article *a = sku != NULL ? menu_find_sku(r->menu, sku) : NULL;

	for (size_t i = 0; i < n; i++)
		a = list[i].article != a ? a : NULL;
	if (a == NULL || !a->row->is_online)
		return n;
	list[n] = (struct suggestion){ a, times };
	return n + 1;
}

/* What the member buys most often, and then the store's best sellers. */
static size_t list_suggestions(const struct page_request *r, struct suggestion ret[SUGGESTED_MAX])
{
	const json_t *usual = json_object_get(r->kept, "usual"),
		     *best = json_object_get(r->menu->store, "best");
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(usual) && n < USUAL_MAX; i++)
		n = suggest(r, json_text(json_array_get(usual, i), "sku"),
			    page_int(json_array_get(usual, i), "times"), ret, n);
	for (size_t i = 0; i < json_array_size(best) && n < SUGGESTED_MAX; i++)
		n = suggest(r, json_string_value(json_array_get(best, i)), 0, ret, n);
	return n;
}

/* In the catalog's order, after the suggestions. Only members see the gifts. */
static size_t list_kinds(const struct page_request *r, struct kind ret[KINDS_MAX + 1])
{
	struct suggestion suggestions[SUGGESTED_MAX];
	bool has_gifts = false;
	size_t n = 0;

	if (list_suggestions(r, suggestions) > 0)
		ret[n++] = (struct kind){ { SUGGESTED }, tr(r, "为你推荐", "For you") };
	for (size_t i = 0; i < r->menu->n_articles; i++) {
		const struct article *row = r->menu->articles[i].row;
		size_t k = 0;

		if (!row->is_online || n == KINDS_MAX)
			continue;
		has_gifts |= row->points > 0 && r->access == ACCESS_ACCOUNT;
		ret[n] = kind_of(r, row);
		while (strcmp(ret[k].id.text, ret[n].id.text) != 0)
			k++;
		n += k == n;
	}
	if (has_gifts)
		ret[n++] = (struct kind){ { GIFTS }, tr(r, "积分兑换", "For points") };
	return n;
}

static bool is_asked_for(const struct page_request *r, const char *kind)
{
	const char *asked = http_query(r->req, "kind");

	return asked != NULL && strcmp(asked, kind) == 0;
}

static void add_kinds(struct page_request *r, const struct kind *kinds, size_t n,
		      const struct kind *shown)
{
	html(r, "<nav class=kinds aria-label=\"%s\">", tr(r, "分类", "Categories"));
	for (const struct kind *k = kinds; k < kinds + n; k++)
		html(r, "<a href=\"/menu?kind=%s\"%s>%s</a>", k->id.text,
		     k == shown ? " aria-current=page" : "", k->name);
	html(r, "</nav>");
}

/* ---- rows ---- */

static void add_notice_tag(struct page_request *r, const struct article *row)
{
	if (row->lead_hours > 0)
		html(r,
		     tr(r, " <span class=tag>提前 %s 小时</span>",
			" <span class=tag>%s h ahead</span>"),
		     number_of(row->lead_hours).text);
}

static void add_article(struct page_request *r, const struct menu_article *a, int64_t times)
{
	const struct menu_article *options[MENU_OPTIONS_MAX];
	const char *description = menu_description(r, a->row->sku);
	bool is_out = menu_is_sold_out(r->menu, a);
	char summary[SUMMARY_BYTES + 1];

	snprintf(summary, sizeof(summary), "%.*s",
		 strlen(description) > SUMMARY_BYTES ? (int)utf8_cut(description, SUMMARY_BYTES) :
						       SUMMARY_BYTES,
		 description);
	html(r, "<div class=\"article%s\">", is_out ? " out" : "");
	menu_add_photo(r, a->row->sku);
	html(r, "<span class=grow><b><a href=\"/article?id=%s\">%s</a>", a->id.text, a->name);
	add_notice_tag(r, a->row);
	if (times > 1)
		html(r,
		     tr(r, " <span class=tag>点过 %s 次</span>",
			" <span class=tag>%s times</span>"),
		     number_of(times).text);
	html(r, "</b><small>%s</small><span class=row><b class=price>", summary);
	html_figure(r, html_fen(a->price).text);
	html(r, "</b>");
	if (is_out)
		html(r, "<small>%s</small>", tr(r, "已售罄", "Sold out"));
	else if (menu_options(r->menu, a, options) > 0)
		html(r, "<span class=pill>%s</span>", tr(r, "选规格", "Choose"));
	else
		html(r,
		     "<button class=pill form=cart name=add value=\"%s\" aria-label=\"%s %s\">%s</button>",
		     a->id.text, tr(r, "加入", "Add"), a->name, tr(r, "加入", "Add"));
	html(r, "</span></span></div>");
}

static void add_gift(struct page_request *r, const struct menu_article *a)
{
	int64_t lacking = a->row->points - page_int(r->kept, "points");

	html(r, "<div class=\"article%s\">", a->left == 0 ? " out" : "");
	menu_add_photo(r, a->row->sku);
	html(r, "<span class=grow><b>%s", a->name);
	add_notice_tag(r, a->row);
	html(r, "</b><small>%s %s</small><span class=row><b class=price>%s<i>%s</i></b>",
	     tr(r, "价值", "Worth"), html_fen(a->price).text, number_of(a->row->points).text,
	     tr(r, "分", " pts"));
	if (a->left == 0) {
		html(r, "<small>%s</small>", tr(r, "已售罄", "Sold out"));
	} else if (lacking > 0) {
		html(r, tr(r, "<small>还差 %s 分</small>", "<small>%s to go</small>"),
		     number_of(lacking).text);
	} else {
		html(r, "<a class=pill href=\"/checkout?gift=");
		html_query_value(r, a->row->sku);
		html(r, "\" aria-label=\"%s %s\">%s</a>", tr(r, "兑换", "Redeem"), a->name,
		     tr(r, "兑换", "Redeem"));
	}
	html(r, "</span></span></div>");
}

static void add_rows(struct page_request *r, const struct kind *kind, int skip)
{
	bool is_gifts = strcmp(kind->id.text, GIFTS) == 0;
	int n = 0;

	html(r, "<div class=articles><h2>%s</h2>", kind->name);
	for (size_t i = 0; i < r->menu->n_articles; i++) {
		const struct menu_article *a = &r->menu->articles[i];

		if (!a->row->is_online ||
		    (is_gifts ? a->row->points == 0 :
				strcmp(kind_of(r, a->row).id.text, kind->id.text) != 0) ||
		    n++ < skip)
			continue;
		if (r->html.len > ROWS_BYTES && n > skip + 1) {
			html(r,
			     "<a class=\"button minor\" href=\"/menu?kind=%s&amp;skip=%s\">%s</a>",
			     kind->id.text, number_of(n - 1).text,
			     tr(r, "更多商品", "More articles"));
			break;
		}
		if (is_gifts)
			add_gift(r, a);
		else
			add_article(r, a, 0);
	}
	html(r, "</div>");
}

static void add_suggestions(struct page_request *r)
{
	struct suggestion list[SUGGESTED_MAX];
	size_t n = list_suggestions(r, list);
	bool is_off = json_is_true(json_object_get(r->kept, "is_off"));

	html(r, "<div class=articles>");
	for (size_t i = 0; i < n; i++) {
		if (i == 0 || (list[i].times == 0 && list[i - 1].times > 0))
			html(r, "<h2>%s</h2>",
			     list[i].times > 0 ? tr(r, "你常点的", "Your usual") :
						 tr(r, "本店热销", "Best sellers"));
		add_article(r, list[i].article, list[i].times);
	}
	if (r->access == ACCESS_ACCOUNT) {
		html_begin_form(r, "/menu/suggestions");
		html(r, "<button class=\"button minor\" name=personal value=%s>%s</button></form>",
		     is_off ? "on" : "off",
		     is_off ? tr(r, "按我的消费记录推荐", "Suggest from my purchases") :
			      tr(r, "关闭个性化推荐", "Stop personal suggestions"));
	}
	html(r, "</div>");
}

/* ---- the menu ---- */

static void add_wait(struct page_request *r)
{
	const json_t *store = r->menu->store;

	if (!json_is_true(json_object_get(store, "can_ring"))) {
		html(r, "%s",
		     tr(r, "暂时无人接单，可预约", "Not taking orders now; order for later"));
		return;
	}
	if (page_int(store, "ahead") > 0)
		html(r, tr(r, "前面 %s 单 · ", "%s ahead of you · "),
		     html_count(store, "ahead").text);
	html(r, tr(r, "约 %s 分钟可取", "Ready in about %s min"),
	     number_of(page_int(store, "prepare_min") + page_int(store, "extra_min")).text);
}

static void add_state(struct page_request *r)
{
	if (!r->menu->is_open)
		html(r, "%s", tr(r, "已打烊，可预约", "Closed now; order for later"));
	else if (json_is_true(json_object_get(r->menu->store, "is_paused")))
		html(r, "%s", tr(r, "今日暂停接单", "Today’s orders are paused"));
	else if (r->cart->lead_hours > 0)
		html(r, tr(r, "所选商品需提前 %s 小时", "Your bag needs %s hours’ notice"),
		     number_of(r->cart->lead_hours).text);
	else if (r->cart->wants_later)
		html(r, "%s", tr(r, "结算时选择取货时间", "Choose a time at checkout"));
	else
		add_wait(r);
}

/* `r->text` has the category. */
static void add_header(struct page_request *r)
{
	html(r, "<header class=store><h1><a class=more href=/menu/stores>%s</a><small>",
	     r->menu->name);
	add_state(r);
	html(r, "</small></h1><span class=switch>");
	for (int is_later = 0; is_later <= 1; is_later++)
		html(r, "<a href=\"/menu?kind=%s&amp;later=%s\"%s>%s</a>", r->text,
		     is_later ? "1" : "0",
		     is_later == cart_is_for_later(r) ? " aria-current=true" : "",
		     is_later ? tr(r, "预约", "Later") : tr(r, "现在取", "Now"));
	html(r, "</span></header>");
}

static void add_points(struct page_request *r)
{
	html(r, "<section class=usual><div class=row>");
	html_disc(r, ICON_PRESENT, "hot");
	html(r,
	     tr(r, "<span class=grow><b>可用 %s 积分</b>",
		"<span class=grow><b>You have %s points</b>"),
	     html_count(r->kept, "points").text);
	html(r, "<small>%s</small></span></div></section>",
	     tr(r, "在线兑换，到店自取", "Redeem here, and collect in the store"));
}

static void add_last_order(struct page_request *r, const json_t *order)
{
	const json_t *lines = json_object_get(order, "lines");

	html(r, "<section class=usual><div class=row>");
	menu_add_photo(r, json_text(json_array_get(lines, 0), "sku"));
	html(r, "<span class=grow><b>");
	order_add_summary(r, lines);
	html(r, "</b><small>%s", tr(r, "上次点的", "Your last order"));
	for (size_t i = 1; i <= 3 && json_object_get(json_array_get(lines, i), "option") != NULL;
	     i++)
		html(r, "%s%s", i == 1 ? " · " : " / ",
		     html_name(r, json_object_get(json_array_get(lines, i), "name"), ""));
	html(r, "</small></span>");
	order_add_again_button(r, json_text(order, "number"), "pill");
	html(r, "</div></section>");
}

static void add_cart_bar(struct page_request *r)
{
	html(r, "<a class=cart href=/checkout>");
	html_icon(r, ICON_BAG);
	html(r, "<span class=grow><b>");
	html_figure(r, html_fen(r->cart->amount).text);
	html(r, tr(r, "</b><small>%s 件 · 未计优惠</small>", "</b><small>%s in your bag</small>"),
	     number_of(r->cart->pieces).text);
	html(r, "</span><span class=pill>%s</span></a>", tr(r, "去结算", "Check out"));
}

static void show_menu(struct page_request *r)
{
	const char *given = http_query(r->req, "skip");
	const char *skip = given != NULL && page_is_digits(given, 1, 5) ? given : "0";
	struct kind kinds[KINDS_MAX + 1];
	size_t n = list_kinds(r, kinds);
	const struct kind *shown = kinds;
	char back[64];

	for (size_t i = 0; i < n; i++)
		shown = is_asked_for(r, kinds[i].id.text) ? &kinds[i] : shown;
	snprintf(r->text, sizeof(r->text), "%s", n > 0 ? shown->id.text : "");
	r->frame.add_header = add_header;
	if (strcmp(r->text, GIFTS) == 0)
		add_points(r);
	else if (json_is_object(json_object_get(r->kept, "last")) && r->cart->n_lines == 0)
		add_last_order(r, json_object_get(r->kept, "last"));
	if (n > 0) {
		html(r, "<div class=menu>");
		add_kinds(r, kinds, n, shown);
		if (strcmp(r->text, SUGGESTED) == 0)
			add_suggestions(r);
		else
			add_rows(r, shown, atoi(skip));
		html(r, "</div>");
	} else {
		html_empty(r, ICON_CUP,
			   tr(r, "本店暂无可线上点单的商品。",
			      "This store has nothing to order online now."));
	}
	snprintf(back, sizeof(back), "/menu?kind=%s&skip=%.5s", r->text, skip);
	cart_add_form(r, back);
	if (r->cart->n_lines > 0)
		add_cart_bar(r);
	page_reply(r, tr(r, "点单", "Order"));
}

static void on_customer(struct page_request *r, const PGresult *rows)
{
	r->kept = json_loads(pg_text(rows, 0, 0), 0, NULL);
	menu_load(r, show_menu);
}

/* A guest who has never ordered costs no statement. */
static void read_customer(struct page_request *r)
{
	bool suggests = !http_has_query(r->req, "kind") || is_asked_for(r, SUGGESTED);
	struct sqltext numbers = order_list_remembered(r);

	if (r->access != ACCESS_ACCOUNT && strcmp(numbers.data, "{}") == 0)
		show_menu(r);
	else
		page_query(r, read_customer_sql, 5,
			   (const char *const[]){ r->access == ACCESS_ACCOUNT ? r->account_hex :
										NULL,
						  numbers.data, r->menu->code, suggests ? "t" : "f",
						  is_asked_for(r, GIFTS) ? "t" : "f" },
			   on_customer);
	sqltext_finish(&numbers);
}

void page_show_menu(struct page_request *r)
{
	menu_load(r, read_customer);
}

void page_choose_suggestions(struct page_request *r)
{
	if (page_note_account_opt_out(r, "suggest", !page_has(r, "personal", "off")))
		page_redirect_after_opt_outs(r, "/menu");
}

/* ---- an article ---- */

/* `group` numbers the option's fieldset. */
static void add_option(struct page_request *r, const struct menu_article *o, size_t group,
		       bool is_preset)
{
	html(r, "<label><input type=%s name=option%s value=\"%s\" data-price=%s%s%s><span>%s",
	     o->row->option_group != NULL ? "radio" : "checkbox", number_of((int64_t)group).text,
	     o->id.text, number_of(o->price).text, is_preset ? " checked" : "",
	     o->left == 0 ? " disabled" : "", o->name);
	if (o->left == 0)
		html(r, " %s", tr(r, "售罄", "sold out"));
	else if (o->price > 0)
		html(r, " +%s", html_fen(o->price).text);
	html(r, "</span></label>");
}

/* Returns whether any option costs something. */
static bool add_options(struct page_request *r, const struct menu_article *a)
{
	const struct menu_article *options[MENU_OPTIONS_MAX];
	size_t n = menu_options(r->menu, a, options);
	bool has_surcharge = false;

	for (size_t i = 0, first = 0; first < n; first = i) {
		const char *group = options[first]->row->option_group;
		bool has_preset = group == NULL;

		html(r, "<fieldset class=options><legend>%s</legend>",
		     group != NULL ? group : tr(r, "加料（可多选）", "Extras, as you like"));
		for (; i < n && (group == NULL || menu_is_same_group(options[first], options[i]));
		     i++) {
			add_option(r, options[i], first, !has_preset && options[i]->left > 0);
			has_preset |= options[i]->left > 0;
			has_surcharge |= options[i]->price > 0;
		}
		html(r, "</fieldset>");
	}
	return has_surcharge;
}

/* The script shows the two buttons. */
static void add_quantity(struct page_request *r)
{
	html(r,
	     "<div class=\"row quantity\"><label class=grow for=qty>%s</label><span class=count>",
	     tr(r, "数量", "Quantity"));
	html(r, "<button type=button class=minor data-step=-1 aria-label=\"%s\" hidden>−</button>",
	     tr(r, "减少", "Fewer"));
	html(r, "<input id=qty name=qty type=number value=1 min=1 max=%s required>",
	     number_of(CART_PIECES_MAX).text);
	html(r, "<button type=button data-step=1 aria-label=\"%s\" hidden>+</button></span></div>",
	     tr(r, "增加", "More"));
}

static void add_article_bar(struct page_request *r, const struct menu_article *a,
			    bool has_surcharge)
{
	r->frame.has_button_bar = true;
	html(r, "<div class=bar><b class=total data-price=%s aria-live=polite>",
	     number_of(a->price).text);
	html_figure(r, html_fen(a->price).text);
	if (has_surcharge)
		html(r, "<i>%s</i><small>%s</small>", tr(r, "起", ""),
		     tr(r, "加价见所选规格", "plus your options"));
	if (menu_is_sold_out(r->menu, a))
		html(r, "</b><button class=button disabled>%s</button></div>",
		     tr(r, "已售罄", "Sold out"));
	else
		html(r, "</b><button class=button>%s</button></div>",
		     tr(r, "加入购物袋", "Add to bag"));
}

static void add_no_header(struct page_request *r)
{
	(void)r;
}

static void show_article(struct page_request *r)
{
	const char *id = http_query(r->req, "id");
	const struct menu_article *a = id != NULL ? menu_find(r->menu, id) : NULL;
	bool has_surcharge;
	struct kind kind;

	if (a == NULL || !a->row->is_online) {
		page_refuse(r, 404, "本店没有这个商品。",
			    "This store does not offer that article.");
		return;
	}
	kind = kind_of(r, a->row);
	r->frame.add_header = add_no_header;
	html(r, "<a class=back href=\"/menu?kind=%s\" aria-label=\"%s\">", kind.id.text,
	     tr(r, "返回", "Back"));
	html_icon(r, ICON_BACK);
	html(r, "</a>");
	menu_add_cover(r, a->row->sku);
	html(r, "<h1>%s", a->name);
	add_notice_tag(r, a->row);
	html(r, "</h1><p>%s</p>", menu_description(r, a->row->sku));
	html_begin_form(r, "/cart");
	html(r,
	     "<input type=hidden name=add value=\"%s\"><input type=hidden name=back value=\"/menu?kind=%s\">",
	     a->id.text, kind.id.text);
	has_surcharge = add_options(r, a);
	add_quantity(r);
	add_article_bar(r, a, has_surcharge);
	html(r, "</form>");
	page_reply(r, a->name);
}

void page_show_article(struct page_request *r)
{
	menu_load(r, show_article);
}
