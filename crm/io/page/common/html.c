#include "crm/io/page/common/html.h"

#include <assert.h>
#include <curl/curl.h>
#include <qrencode.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/rules/offer_words.h"
#include "common/io/xalloc.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/providers/provider.h"

#define QR_VERSION 3 /* the least: 29 by 29 modules */
#define QR_MARGIN 4

/* SVG paths on a grid of 24 by 24. */
static const char *const icon_paths[] = {
	[ICON_BACK] = "M14 6l-6 6 6 6",
	[ICON_BAG] = "M5 8h14l1 13H4zM9 11V6a3 3 0 0 1 6 0v5",
	[ICON_BELL] = "M4 17h16l-2-3V9A6 6 0 0 0 6 9v5zM10 21h4",
	[ICON_BOLT] = "M13 3 5 14h6l-1 7 9-11h-6z",
	[ICON_CAKE] = "M4 11h16v9H4zM4 15q2 2 4 0t4 0 4 0 4 0M12 11V7M12 4v.1",
	[ICON_CALENDAR] = "M4 5h16v15H4zM4 10h16M8 3v4M16 3v4M9 15l2 2 4-4",
	[ICON_CARD] =
		"M5 5h14a2 2 0 0 1 2 2v10a2 2 0 0 1-2 2H5a2 2 0 0 1-2-2V7a2 2 0 0 1 2-2zM3 10h18M7 15h4",
	[ICON_CHAT] = "M4 5h16v11H11l-5 4v-4H4z",
	[ICON_CHECK] = "M6 12l4 4 8-8",
	[ICON_CLOCK] = "M3 12a9 9 0 1 0 18 0 9 9 0 1 0-18 0M12 7v5l3 2",
	[ICON_COUPON] = "M3 6h18v4a2 2 0 0 0 0 4v4H3v-4a2 2 0 0 0 0-4zM10 10h4M10 14h4",
	[ICON_CROWN] = "M3 8l5 4 4-7 4 7 5-4-2 11H5z",
	[ICON_CUP] = "M5 8h14l-2 13H7zM4 8h16M12 8l1-5h4",
	[ICON_LABEL] = "M3 3h9l9 9-9 9-9-9zM8 8h.1",
	[ICON_LOCK] = "M5 11h14v10H5zM8 11V7a4 4 0 0 1 8 0v4M12 15v2",
	[ICON_USER] = "M8 8a4 4 0 1 0 8 0 4 4 0 1 0-8 0M4 21c0-8 16-8 16 0z",
	[ICON_PHONE] = "M4 4h5l1 5-2 1q2 4 6 6l1-2 5 1v5C11 20 4 13 4 4z",
	[ICON_LOCATION] =
		"M12 21c-4-4-7-7-7-11a7 7 0 0 1 14 0c0 4-3 7-7 11zM9.5 10a2.5 2.5 0 1 0 5 0 2.5 2.5 0 1 0-5 0",
	[ICON_PRESENT] = "M5 12h14v9H5zM3 8h18v4H3zM12 8v13M12 8C5 8 7 0 12 8c5-8 7 0 0 0",
	[ICON_RECEIPT] = "M5 3h14v18l-3.5-2-3.5 2-3.5-2L5 21zM9 8h6M9 12h6",
	[ICON_STAR] = "M12 3l2.8 5.8 6.2.9-4.5 4.4 1 6.3-5.5-3-5.5 3 1-6.3L3 9.7l6.2-.9z",
	[ICON_WALLET] =
		"M4 7h15a1 1 0 0 1 1 1v11a1 1 0 0 1-1 1H5a1 1 0 0 1-1-1zM4 7l12-4v4M12 11v6M9 14h6",
	[ICON_WARNING] = "M12 4l9 16H3zM12 10v4M12 17v.1",
};

static void add_escaped(struct sqltext *t, const char *text)
{
	while (*text != '\0') {
		size_t len = strcspn(text, "&<>\"'");

		sqltext_add_part(t, text, len);
		text += len;
		if (*text != '\0')
			sqltext_addf(t, "&#%d;", *text++);
	}
}

void html(struct page_request *r, const char *format, ...)
{
	const char *conversion;
	va_list args;

	va_start(args, format);
	for (; (conversion = strchr(format, '%')) != NULL; format = conversion + 2) {
		assert(conversion[1] == 's');
		sqltext_add_part(&r->html, format, (size_t)(conversion - format));
		add_escaped(&r->html, va_arg(args, const char *));
	}
	sqltext_add(&r->html, format);
	va_end(args);
}

void html_query_value(struct page_request *r, const char *value)
{
	char *escaped = curl_easy_escape(NULL, value, 0);

	if (escaped != NULL)
		html(r, "%s", escaped);
	curl_free(escaped);
}

void html_argument(struct page_request *r, const char *name, const char *value)
{
	html(r, "&amp;%s=", name);
	html_query_value(r, value);
}

void html_icon(struct page_request *r, enum html_icon icon)
{
	html(r, "<svg class=icon viewBox=\"0 0 24 24\" aria-hidden=true><path d=\"%s\"/></svg>",
	     icon_paths[icon]);
}

void html_disc(struct page_request *r, enum html_icon icon, const char *class)
{
	html(r, "<span class=\"disc %s\">", class);
	html_icon(r, icon);
	html(r, "</span>");
}

void html_link_row(struct page_request *r, const char *path, enum html_icon icon, const char *text,
		   const char *note)
{
	html(r, "<a class=\"row more\" href=\"%s\">", path);
	html_icon(r, icon);
	html(r, "<span class=grow>%s</span><small>%s</small></a>", text, note != NULL ? note : "");
}

void html_empty(struct page_request *r, enum html_icon icon, const char *text)
{
	html(r, "<section class=empty>");
	html_disc(r, icon, "");
	html(r, "<p>%s</p></section>", text);
}

void html_result(struct page_request *r, const char *text)
{
	html(r, "<section class=empty>");
	html_disc(r, ICON_CHECK, "");
	html(r, "<p role=status>%s</p></section>", text);
}

void html_begin_result(struct page_request *r, enum html_icon icon, const char *heading,
		       json_int_t fen)
{
	html(r, "<section class=result>");
	html_disc(r, icon, icon == ICON_CHECK ? "done" : "");
	if (heading != NULL)
		html(r, "<h2>%s</h2>", heading);
	html(r, "<strong>");
	html_figure(r, html_fen(fen).text);
	html(r, "</strong>");
}

void html_back(struct page_request *r)
{
	if (r->access != ACCESS_ACCOUNT)
		html(r, "<a class=\"button minor\" href=/>%s</a>", tr(r, "返回", "Back"));
}

void html_figure(struct page_request *r, const char *text)
{
	if (strncmp(text, "¥", strlen("¥")) == 0)
		html(r, "<i>¥</i>%s", text + strlen("¥"));
	else
		html(r, "%s", text);
}

/* A code has some 700 numbers, for which printf() is slow. */
static void add_number(struct sqltext *t, const char *before, int n)
{
	char digits[12], *end = digits + sizeof(digits), *p = end;

	do {
		*--p = (char)('0' + n % 10);
		n /= 10;
	} while (n > 0);
	sqltext_add(t, before);
	sqltext_add_part(t, p, (size_t)(end - p));
}

/* Each run of dark modules in a row is one stroke. */
void html_qr(struct page_request *r, const char *code, const char *label)
{
	QRcode *qr = xcheck(QRcode_encodeString(code, QR_VERSION, QR_ECLEVEL_Q, QR_MODE_8, 1));
	int side = qr->width + 2 * QR_MARGIN;

	html(r, "<svg class=qr role=img aria-label=\"%s\" data-code=\"%s\"", label, code);
	sqltext_addf(&r->html, " viewBox=\"0 0 %d %d\"><path d=\"", side, side);
	for (int y = 0; y < qr->width; y++) {
		for (int x = 0; x < qr->width; x++) {
			int from = x;

			while (x < qr->width && (qr->data[y * qr->width + x] & 1) != 0)
				x++;
			if (x == from)
				continue;
			add_number(&r->html, "M", from + QR_MARGIN);
			add_number(&r->html, " ", y + QR_MARGIN);
			add_number(&r->html, ".5h", x - from);
		}
	}
	html(r, "\"/></svg>");
	QRcode_free(qr);
}

void html_hero(struct page_request *r)
{
	r->frame.is_tinted = r->frame.has_brand = true;
	html(r, "<p class=hero><strong>%s</strong>%s</p>",
	     tr(r, "手机就是会员卡", "Your phone is your card"),
	     tr(r, "结账出示会员码 · 余额明细随时查",
		"Show your code to pay, and see your balance"));
}

void html_csrf(struct page_request *r)
{
	html(r, "<input type=hidden name=csrf value=\"%s\">",
	     contact_key_hash("csrf", r->cookie).hex);
}

void html_begin_form(struct page_request *r, const char *path)
{
	html(r, "<form method=post action=\"%s\">", path);
	html_csrf(r);
}

void html_end_form(struct page_request *r, const char *button)
{
	html(r, "<button>%s</button></form>", button);
}

void html_end_form_in_bar(struct page_request *r, const char *button)
{
	r->frame.has_button_bar = true;
	html(r, "<div class=bar><button>%s</button></div></form>", button);
}

void html_button(struct page_request *r, const char *path, const char *name, const char *value,
		 const char *button)
{
	html_begin_form(r, path);
	if (name != NULL)
		html(r, "<input type=hidden name=\"%s\" value=\"%s\">", name, value);
	html(r, "<button class=minor>%s</button></form>", button);
}

void html_row(struct page_request *r, const char *term, const char *value)
{
	html(r, "<div><dt>%s<dd>%s</div>", term, value);
}

void html_field(struct page_request *r, const char *name, const char *label, const char *value,
		const char *attributes)
{
	html(r, "<label><span>%s</span><input name=\"%s\" value=\"%s\" ", label, name, value);
	sqltext_addf(&r->html, "%s></label>", attributes);
}

void html_text_area(struct page_request *r, const char *label, const char *value, bool is_required)
{
	html(r, "<label>%s<textarea name=text rows=5 maxlength=500 %s>%s</textarea></label>", label,
	     is_required ? "required" : "", value);
}

json_t *html_consent(const struct page_request *r)
{
	return json_pack(
		"{s:o}", "text",
		json_sprintf(
			tr(r, "我同意%s通过短信和邮件向我发送优惠信息。我可以随时退订。",
			   "I agree that %s sends me offers by SMS and mail. I can stop them at any time."),
			r->d->chain_name));
}

void html_consent_checkbox(struct page_request *r, bool is_required)
{
	json_t *consent = html_consent(r);

	html(r, "<label class=choice><input type=checkbox name=consent value=yes %s%s>%s</label>",
	     page_has(r, "consent", "yes") ? "checked " : "", is_required ? "required" : "",
	     json_text(consent, "text"));
	json_decref(consent);
}

struct html_number html_count(const json_t *object, const char *field)
{
	struct html_number n;

	snprintf(n.text, sizeof(n.text), "%lld",
		 json_integer_value(json_object_get(object, field)));
	return n;
}

struct html_number html_yuan(const json_t *object, const char *field)
{
	return html_fen(page_int(object, field));
}

struct html_number html_fen(json_int_t fen)
{
	struct html_number n;

	snprintf(n.text, sizeof(n.text), "%s%.30s", fen < 0 ? "-" : "",
		 offer_yuan(llabs(fen)).text);
	return n;
}

const char *html_name(const struct page_request *r, const json_t *name, const char *fallback)
{
	const char *own = json_text(name, tr(r, "zh", "en")),
		   *other = json_text(name, tr(r, "en", "zh"));

	if (own[0] != '\0')
		return own;
	return other[0] != '\0' ? other : fallback;
}
