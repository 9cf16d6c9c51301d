#include "crm/io/page/ordering/cart.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/pricing/share.h"
#include "crm/io/page/routes.h"

#define COOKIE_BYTES 4000
#define LINE_BYTES ((CART_OPTIONS_MAX + 1) * (MENU_ID_DIGITS + 1))
#define BACK_BYTES 200
#define URL_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/?&=%+:._-"

enum refusal {
	REFUSED_NOT,
	REFUSED_QTY,
	REFUSED_GONE,
	REFUSED_CHOICE,
	REFUSED_OPTIONS,
	REFUSED_SOLD_OUT,
	REFUSED_PIECES,
	REFUSED_AMOUNT,
	N_REFUSALS
};

static const char *const refusals[N_REFUSALS][2] = {
	[REFUSED_QTY] = { "数量须为 1 至 30 的整数。",
			  "The quantity must be a whole number from 1 to 30." },
	[REFUSED_GONE] = { "本店没有这个商品或规格，请重新选择。",
			   "This store does not offer that article or option. Please choose again." },
	[REFUSED_CHOICE] = { "每组规格须选且只能选一项。",
			     "Choose exactly one option of each group." },
	[REFUSED_OPTIONS] = { "每件商品最多选 10 项规格和加料。",
			      "An article can have at most 10 options." },
	[REFUSED_SOLD_OUT] = { "所选商品已售罄或库存不足。",
			       "That is sold out, or not enough of it is left." },
	[REFUSED_PIECES] = { "每单最多 30 件。", "An order can have at most 30 pieces." },
	[REFUSED_AMOUNT] = { "每单最多 ¥2,000。", "An order can cost at most ¥2,000." },
};

/* A line before it is checked. */
struct asked_line {
	struct menu_id ids[1 + CART_OPTIONS_MAX]; /* the article's, and then its options' */
	size_t n_ids; /* may be more than `ids` has */
	int qty;
};

/* ---- lines ---- */

static int64_t pieces_of(const struct menu_cart *c, const struct menu_article *a)
{
	int64_t n = 0;

	for (const struct menu_cart_line *l = c->lines; l < c->lines + c->n_lines; l++) {
		n += l->article == a ? l->qty : 0;
		for (size_t i = 0; i < l->n_options; i++)
			n += l->options[i] == a ? l->qty : 0;
	}
	return n;
}

void cart_add_up(struct menu_cart *c)
{
	c->amount = c->pieces = c->lead_hours = 0;
	c->has_sold_out = false;
	for (struct menu_cart_line *l = c->lines; l < c->lines + c->n_lines; l++) {
		l->unit_price = 0;
		l->sold_out = NULL;
		for (size_t i = 0; i <= l->n_options; i++) {
			const struct menu_article *a = i == 0 ? l->article : l->options[i - 1];

			l->unit_price += a->price;
			if (l->sold_out == NULL && pieces_of(c, a) > a->left)
				l->sold_out = a;
			c->lead_hours = (int32_t)most(c->lead_hours, a->row->lead_hours);
		}
		c->pieces += l->qty;
		c->amount += l->qty * l->unit_price;
		c->has_sold_out |= l->sold_out != NULL;
	}
}

bool cart_is_for_later(const struct page_request *r)
{
	return r->cart->wants_later || !r->menu->is_open || r->cart->lead_hours > 0;
}

static void reprice(struct page_request *r)
{
	cart_add_up(r->cart);
	if (r->menu->is_today == cart_is_for_later(r))
		menu_set_today(r, !r->menu->is_today);
}

static void ask_for(struct asked_line *asked, const char *id, size_t len)
{
	if (asked->n_ids <= CART_OPTIONS_MAX && len == MENU_ID_DIGITS)
		memcpy(asked->ids[asked->n_ids].text, id, len);
	asked->n_ids++;
}

static enum refusal resolve(const struct menu *m, const struct asked_line *asked,
			    struct menu_cart_line *ret)
{
	const struct menu_article *offered[MENU_OPTIONS_MAX];
	struct menu_cart_line l = { .article = menu_find(m, asked->ids[0].text),
				    .qty = asked->qty };
	size_t n, n_in_group = 0;
	bool is_ambiguous = false;

	if (l.qty < 1 || l.qty > CART_PIECES_MAX)
		return REFUSED_QTY;
	if (l.article == NULL || !l.article->row->is_online)
		return REFUSED_GONE;
	if (asked->n_ids > 1 + CART_OPTIONS_MAX)
		return REFUSED_OPTIONS;
	n = menu_options(m, l.article, offered);
	for (size_t i = 0; i < n; i++) {
		size_t k = 1;

		while (k < asked->n_ids && strcmp(asked->ids[k].text, offered[i]->id.text) != 0)
			k++;
		if (k < asked->n_ids && l.n_options < CART_OPTIONS_MAX) {
			l.options[l.n_options++] = offered[i];
			n_in_group++;
		}
		if (i + 1 < n && menu_is_same_group(offered[i], offered[i + 1]))
			continue;
		is_ambiguous |= offered[i]->row->option_group != NULL && n_in_group != 1;
		n_in_group = 0;
	}
	if (1 + l.n_options != asked->n_ids)
		return REFUSED_GONE;
	*ret = l;
	return is_ambiguous ? REFUSED_CHOICE : REFUSED_NOT;
}

struct line_text {
	char text[LINE_BYTES];
};

/* The line's ids as the cookie has them. */
static struct line_text text_of(const struct menu_cart_line *l)
{
	struct line_text t;
	char *at = stpcpy(t.text, l->article->id.text);

	for (size_t i = 0; i < l->n_options; i++)
		at = stpcpy(stpcpy(at, "-"), l->options[i]->id.text);
	return t;
}

/* A position would name another line once the cart has changed. */
static struct menu_id key_of(const struct menu_cart_line *l)
{
	return menu_id_of(text_of(l).text);
}

/* Returns the cart's line that has these pieces now; NULL: the cart has no room. */
static struct menu_cart_line *merge(struct menu_cart *c, const struct menu_cart_line *added)
{
	struct menu_cart_line *l = c->lines;

	if (c->pieces + added->qty > CART_PIECES_MAX)
		return NULL;
	while (l < c->lines + c->n_lines && strcmp(text_of(l).text, text_of(added).text) != 0)
		l++;
	if (l < c->lines + c->n_lines)
		l->qty += added->qty;
	else
		c->lines[c->n_lines++] = *added;
	c->pieces += added->qty;
	return l;
}

static void remove_line(struct menu_cart *c, struct menu_cart_line *l)
{
	memmove(l, l + 1, (size_t)(c->lines + --c->n_lines - l) * sizeof(*l));
}

/* ---- what a store lacks ---- */

/* `name` may be NULL. */
static void note_lacking(struct page_request *r, const char *name)
{
	struct menu_cart *c = r->cart;
	const char *comma = c->lacking[0] != '\0' ? tr(r, "、", ", ") : "";

	c->n_lacking++;
	if (name != NULL && strlen(c->lacking) + strlen(comma) + strlen(name) < sizeof(c->lacking))
		strcat(strcat(c->lacking, comma), name);
}

/* The name of the first part that the menu lacks, or else of the article. Any store's row will do. */
static const char *name_lacking(const struct page_request *r, const struct asked_line *asked)
{
	const struct catalog *c = r->menu->catalog;
	const char *id = asked->ids[0].text;

	for (size_t i = (size_t)least((int64_t)asked->n_ids, 1 + CART_OPTIONS_MAX); i-- > 0;) {
		if (menu_find(r->menu, asked->ids[i].text) == NULL)
			id = asked->ids[i].text;
	}
	for (size_t i = 0; c != NULL && i < c->n; i++) {
		if (strcmp(menu_id_of(c->rows[i].sku).text, id) == 0)
			return menu_name(r, &c->rows[i]);
	}
	return NULL;
}

static void take_line(struct page_request *r, const struct asked_line *asked)
{
	struct menu_cart_line l;

	if (resolve(r->menu, asked, &l) != REFUSED_NOT || merge(r->cart, &l) == NULL)
		note_lacking(r, name_lacking(r, asked));
}

static void drop_sold_out(struct page_request *r)
{
	struct menu_cart *c = r->cart;

	for (size_t i = c->n_lines; i-- > 0;) {
		struct menu_cart_line *l = &c->lines[i];

		if (l->sold_out == NULL)
			continue;
		note_lacking(r, l->sold_out->name);
		remove_line(c, l);
		cart_add_up(c);
	}
	reprice(r);
}

void cart_replace(struct page_request *r, const struct cart_wish *wishes, size_t n)
{
	*r->cart = (struct menu_cart){ .n_lines = 0 };
	for (const struct cart_wish *w = wishes; w < wishes + n; w++) {
		struct asked_line asked = { { menu_id_of(w->sku) }, 1 + w->n_options, w->qty };

		for (size_t i = 0; i < w->n_options && i < CART_OPTIONS_MAX; i++)
			asked.ids[1 + i] = menu_id_of(w->options[i]);
		take_line(r, &asked);
	}
	reprice(r);
	drop_sold_out(r);
}

/* ---- the cookie ---- */

static const char *cookie_of(const struct page_request *r)
{
	const char *cookie = http_cookie(r->req, "cart");

	return cookie != NULL && strlen(cookie) < COOKIE_BYTES ? cookie : "";
}

bool cart_read_store(const struct page_request *r, char ret[CART_STORE_BYTES])
{
	const char *cookie = cookie_of(r);

	snprintf(ret, CART_STORE_BYTES, "%.*s", (int)strcspn(cookie, ":"), cookie);
	return ret[0] != '\0' && ret[strspn(ret, URL_CHARACTERS)] == '\0';
}

bool cart_has_lines(const struct page_request *r)
{
	return strchr(cookie_of(r), ':') != strrchr(cookie_of(r), ':');
}

/* Sends nothing if the browser has this value, so that a slow page cannot undo a later change. */
static void set_cookie(struct page_request *r, const char *value)
{
	struct sqltext header = { 0 };

	if (strcmp(value, cookie_of(r)) == 0)
		return;
	sqltext_addf(&header, "cart=%s; Path=/; Max-Age=2592000; HttpOnly; SameSite=Lax%s", value,
		     page_is_encrypted(r->d) ? "; Secure" : "");
	http_reply_header(r->req, "Set-Cookie", header.data);
	sqltext_finish(&header);
}

void cart_save(struct page_request *r)
{
	const struct menu_cart *c = r->cart;
	struct sqltext value = { 0 };

	sqltext_addf(&value, "%s:%d", r->menu->code, c->wants_later);
	for (size_t i = 0; i < c->n_lines; i++)
		sqltext_addf(&value, ":%d-%s", c->lines[i].qty, text_of(&c->lines[i]).text);
	set_cookie(r, value.data);
	sqltext_finish(&value);
}

void cart_clear(struct page_request *r)
{
	char value[CART_STORE_BYTES + 2];

	if (cart_read_store(r, value))
		set_cookie(r, strcat(value, ":0"));
}

/* -1 unless the text begins with one or two digits, and `end` or nothing follows them. */
static int read_qty(const char *text, char end)
{
	size_t n = strspn(text, "0123456789");

	return n >= 1 && n <= 2 && (text[n] == end || text[n] == '\0') ? atoi(text) : -1;
}

static void read_cookie(struct page_request *r)
{
	const char *at = strchr(cookie_of(r), ':');

	r->cart->wants_later = at != NULL && at[1] == '1';
	for (int n = 0; n < CART_PIECES_MAX && at != NULL && (at = strchr(at + 1, ':')) != NULL;
	     n++) {
		struct asked_line asked = { .qty = read_qty(at + 1, '-') };

		for (const char *id = at + 1; *(id += strcspn(id, "-:")) == '-';) {
			id++;
			ask_for(&asked, id, strcspn(id, "-:"));
		}
		take_line(r, &asked);
	}
}

void cart_load(struct page_request *r)
{
	const char *later = http_query(r->req, "later"), *refused = http_query(r->req, "refused");
	int why = refused != NULL ? read_qty(refused, '\0') : REFUSED_NOT;
	char store[CART_STORE_BYTES];

	read_cookie(r);
	if (later != NULL)
		r->cart->wants_later = strcmp(later, "1") == 0;
	reprice(r);
	if (cart_read_store(r, store) && strcmp(store, r->menu->code) != 0)
		drop_sold_out(r);
	if (strcmp(http_method(r->req), "GET") != 0 || r->has_loaded_cart)
		return;
	r->has_loaded_cart = true;
	cart_save(r);
	cart_add_lacking(r);
	if (why > REFUSED_NOT && why < N_REFUSALS)
		page_set_error(r, 400, refusals[why][0], refusals[why][1]);
}

/* ---- POST /cart ---- */

/* Judge a line that has grown. */
static enum refusal check_growth(struct page_request *r, const struct menu_cart_line *l)
{
	reprice(r);
	if (l == NULL || r->cart->pieces > CART_PIECES_MAX)
		return REFUSED_PIECES;
	if (l->sold_out != NULL)
		return REFUSED_SOLD_OUT;
	return r->cart->amount > CART_AMOUNT_MAX ? REFUSED_AMOUNT : REFUSED_NOT;
}

/* The name of each option's field begins with "option". */
static enum refusal add_line(struct page_request *r, const char *id)
{
	struct asked_line asked = { .qty = -1 };
	struct menu_cart_line l;
	enum refusal why;
	char qty[8];
	size_t len;

	if (page_field(r, "qty", qty, sizeof(qty)))
		asked.qty = qty[0] == '\0' ? 1 : read_qty(qty, '\0');
	ask_for(&asked, id, strlen(id));
	for (const char *at = http_body(r->req, &len); *at != '\0'; at += *at == '&') {
		const char *value = at + strcspn(at, "=&");

		if (strncmp(at, "option", strlen("option")) == 0 && *value == '=')
			ask_for(&asked, value + 1, strcspn(value + 1, "&"));
		at += strcspn(at, "&");
	}
	why = resolve(r->menu, &asked, &l);
	return why != REFUSED_NOT ? why : check_growth(r, merge(r->cart, &l));
}

/* `value` is a line's key, a colon, and its new quantity. So a form that arrives twice does no harm. */
static enum refusal set_line(struct page_request *r, const char *value)
{
	struct menu_cart *c = r->cart;
	const char *colon = strchr(value, ':');
	int qty = colon != NULL ? read_qty(colon + 1, '\0') : -1;

	if (qty < 0)
		return REFUSED_QTY;
	for (struct menu_cart_line *l = c->lines; l < c->lines + c->n_lines; l++) {
		bool grows = qty > l->qty;

		if (strncmp(key_of(l).text, value, MENU_ID_DIGITS) != 0)
			continue;
		l->qty = qty;
		if (qty == 0)
			remove_line(c, l);
		return grows ? check_growth(r, l) : REFUSED_NOT;
	}
	return REFUSED_NOT;
}

static void go_back(struct page_request *r, enum refusal why)
{
	char back[BACK_BYTES + 16];

	if (!page_field(r, "back", back, BACK_BYTES) ||
	    back[strspn(back, URL_CHARACTERS)] != '\0' ||
	    (strncmp(back, "/menu", 5) != 0 && strncmp(back, "/checkout", 9) != 0))
		strcpy(back, "/menu");
	if (why != REFUSED_NOT)
		snprintf(back + strlen(back), 16, "%crefused=%d",
			 strchr(back, '?') != NULL ? '&' : '?', (int)why);
	page_redirect(r, back);
}

/* If the cart has lost a line, the cookie stays, so that the next page says so. */
static void change(struct page_request *r)
{
	enum refusal why = REFUSED_QTY;
	char value[32];

	if (page_field(r, "add", value, sizeof(value)) && value[0] != '\0')
		why = add_line(r, value);
	else if (page_field(r, "set", value, sizeof(value)))
		why = set_line(r, value);
	if (why == REFUSED_NOT && r->cart->n_lacking == 0)
		cart_save(r);
	go_back(r, why);
}

void page_change_cart(struct page_request *r)
{
	menu_load(r, change);
}

/* ---- markup ---- */

void cart_add_lacking(struct page_request *r)
{
	const struct menu_cart *c = r->cart;

	if (c->n_lacking > 0)
		html(r,
		     tr(r, "<p role=status>%s暂不供应%s，相关商品未放入购物袋。</p>",
			"<p role=status>%s cannot offer %s now, so your bag does not have that.</p>"),
		     r->menu->name,
		     c->lacking[0] != '\0' ? c->lacking : tr(r, "部分商品", "some articles"));
}

static struct html_number number_of(int n)
{
	struct html_number text;

	snprintf(text.text, sizeof(text.text), "%d", n);
	return text;
}

void cart_add_line(struct page_request *r, const struct menu_cart_line *l, bool has_qty)
{
	const struct article *row = l->article->row;

	menu_add_photo(r, row->sku);
	html(r, "<span class=grow><b>%s", l->article->name);
	if (has_qty)
		html(r, " × %s", number_of(l->qty).text);
	html(r, "</b><small>");
	for (size_t i = 0; i < l->n_options; i++)
		html(r, "%s%s", i > 0 ? " / " : "", l->options[i]->name);
	if (l->n_options == 0)
		html(r, "%s / %s", html_fen(l->unit_price).text,
		     row->unit != NULL ? row->unit : tr(r, "份", "piece"));
	if (row->lead_hours > 0)
		html(r, tr(r, " · 需提前 %s 小时", " · %s hours’ notice"),
		     number_of(row->lead_hours).text);
	html(r, "</small>");
	if (l->sold_out == l->article)
		html(r, "<small class=hot>%s</small>",
		     tr(r, "已售罄或库存不足", "Sold out, or too few are left"));
	else if (l->sold_out != NULL)
		html(r,
		     tr(r, "<small class=hot>%s已售罄，请去掉这一件，重新选择</small>",
			"<small class=hot>%s is sold out. Remove this, and choose again</small>"),
		     l->sold_out->name);
	html(r, "</span>");
}

void cart_add_stepper(struct page_request *r, const struct menu_cart_line *l)
{
	struct menu_id key = key_of(l);

	html(r,
	     "<span class=count><button class=minor form=cart name=set value=%s:%s aria-label=\"%s %s\">−</button>%s",
	     key.text, number_of(l->qty - 1).text, tr(r, "减少", "Fewer:"), l->article->name,
	     number_of(l->qty).text);
	html(r, "<button form=cart name=set value=%s:%s aria-label=\"%s %s\">+</button></span>",
	     key.text, number_of(l->qty + 1).text, tr(r, "增加", "More:"), l->article->name);
}

void cart_add_form(struct page_request *r, const char *back)
{
	html(r, "<form id=cart method=post action=\"/cart\" hidden>");
	html_csrf(r);
	html(r, "<input type=hidden name=back value=\"%s\"></form>", back);
}
