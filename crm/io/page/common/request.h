/* A request for the member's page, and the steps that its handlers share.
 *
 * A handler takes its request. It ends it exactly once, with page_reply() or page_redirect(), or passes it to a step
 * that calls another handler later. If a step fails, the member is asked to try again, and no handler is called. */
#ifndef TRIB_CRM_PAGE_REQUEST_H
#define TRIB_CRM_PAGE_REQUEST_H

#include <jansson.h>

#include "common/core/ids.h"
#include "common/io/http/http_proxies.h"
#include "common/io/member/member_record.h"
#include "crm/io/clock.h"
#include "crm/io/crmd.h"
#include "crm/io/note_key.h"

#define PAGE_COOKIE_BYTES 160
#define PAGE_CODE_BYTES 7
#define PAGE_BROWSER_DIGITS 16
#define PAGE_OPENID_MAX 128
#define PAGE_HASH_BYTES 35
#define PAGE_WECHAT_SCRIPT "https://res.wx.qq.com/open/js/jweixin-1.3.2.js"
#define PAGE_REASON "会员自助 By the member" /* of the changes at HQ */

enum page_access {
	ACCESS_NONE,
	ACCESS_NUMBER, /* the browser has entered the right code for `phone`, or WeChat has named that number */
	ACCESS_ACCOUNT, /* and is signed in to `account` */
	ACCESS_ACCOUNT_UNBLOCKED, /* only of a route: and one of the account's cards is not blocked */
	ACCESS_NUMBER_SHOWN, /* only of a route: ACCESS_NUMBER, and not by a link to WeChat (MC9) */
	ACCESS_NUMBER_BY_SMS, /* only of a route: nor by the shell (MP7) */
	ACCESS_NUMBER_BY_SMS_OR_ACCOUNT, /* only of a route */
	ACCESS_RECEPTION, /* only of a route: it is for a store's paired device, and no session counts */
};

struct page_request;

/* What a handler may choose of its page's frame. */
struct page_frame {
	bool is_tinted; /* the top has the chain's colour */
	bool has_brand; /* the heading is the chain's logo and name, instead of the title */
	bool is_refusal; /* the error is all that the page has to say */
	bool has_button_bar; /* instead of the tabs */
	bool is_ordering; /* it gets the style and the script of online orders, and guests get the tabs */
	bool opens_native_page; /* of the shell; so it loads PAGE_WECHAT_SCRIPT */
	void (*add_header)(struct page_request *r); /* or NULL: writes the header of a white page */
	const char *link, *link_text; /* borrowed: the header's link; NULL for the other language */
	bool is_refreshed; /* this and the next two are set by page_refresh_from() */
	unsigned refresh_s;
	char refresh_path[64];
	char watch_path[64]; /* the script asks it every few seconds; 204 means no change */
};

typedef void page_handler(struct page_request *r);
/* The result or answer is borrowed for the call. */
typedef void page_rows_handler(struct page_request *r, const PGresult *rows);
typedef void page_answer_handler(struct page_request *r, json_t *answer);

struct page_request {
	struct crmd *d;
	struct http_request *req;
	const struct page_route *route;
	struct admission *admission; /* while admission.c counts the request as running */
	char now[CRM_TIME_BYTES];
	bool is_english;

	char cookie[PAGE_COOKIE_BYTES]; /* has the number, encrypted, so the database needs only its hash (CR6) */
	char phone[MEMBER_PHONE_MAX + 1]; /* or ""; anybody's, unless `access` says otherwise */
	char browser[PAGE_BROWSER_DIGITS + 1]; /* random; from the cookie */
	bool has_entered_code; /* the cookie was made for a session, which may have ended */
	enum page_access access;
	bool has_renewals; /* with ACCESS_NUMBER: some member of the chain has subscribed */
	bool has_cart; /* some store takes online orders, and the browser has articles for one */
	bool has_ordering; /* with a session: some store takes online orders */
	char name[MEMBER_NAME_MAX + 1]; /* the member's, if home.c has found it */
	bool has_wechat_link; /* WeChat signs in to `account` */
	bool is_by_wechat; /* the session has not shown that it has `phone` (MC9) */
	char shell_user[PAGE_HASH_BYTES]; /* or "": the WeChat user who has or had `phone` (MP7) */
	char payer[PAGE_OPENID_MAX + 1]; /* in the shell: the mini-programme's openid; else "" */
	char account[ACCOUNT_TEXT_BYTES], account_hex[2 * ACCOUNT_ID_BYTES + 1];

	struct sqltext html; /* what is below the heading */
	struct page_frame frame;
	const char *error; /* static: what the member has to correct; or NULL */
	int status; /* of the response, if there is an error */
	bool has_script; /* the page loads page.js, and may load another script of ours */

	/* The handlers' own. */
	json_t *kept; /* owned, or NULL */
	json_t *member_code; /* HQ's answer to code_block_fetch(); owned, or NULL */
	json_t *news; /* the item of news_fetch(); owned, or NULL */
	char seen[17]; /* a digest of what the first page shows */
	char text[32];
	unsigned n_tries;
	const struct gateway *gateway; /* the chain may get another merchant between two steps */

	/* Of pass.c. */
	json_t *proof; /* owned, or NULL: the call to HQ, and later its answer */
	const char *proof_path;

	/* Of offers.c. */
	json_t *offer_reader; /* owned, or NULL */
	page_handler *on_offers;

	/* Of menu.c and cart.c. Each pointer is owned, or NULL. */
	json_t *menu_facts;
	struct menu *menu;
	struct menu_cart *cart;
	bool has_loaded_cart;
	page_handler *on_menu;

	/* Of promises.c. */
	json_t *promises; /* owned, or NULL */
	uint32_t notice_version; /* after notice_load() */
	page_handler *after_notice;
	page_handler *on_promises;

	/* The step that is under way. */
	page_handler *after_steps; /* of a module that needs several */
	page_rows_handler *on_rows;
	page_answer_handler *on_answer;
};

/* A keyed hash as the text of a bytea. */
struct page_hash {
	char text[PAGE_HASH_BYTES];
};
struct page_hash page_hash(const char *purpose, const char *text);

/* Whether the session's number is from WeChat, and no SMS code has confirmed it (MP7). */
static inline bool page_is_by_shell(const struct page_request *r)
{
	return r->shell_user[0] != '\0';
}

/* The hashes by which the database knows the request's number and session. */
struct page_hash page_number_hash(const struct page_request *r);
struct page_hash page_session_hash(const struct page_request *r);

/* Binds a session to an account, which is in hex. Otherwise the database's owner could give a session any account. */
struct page_hash page_account_mac(const struct page_request *r, const char *account_hex);

/* The text in the member's language. */
const char *tr(const struct page_request *r, const char *zh, const char *en)
	__attribute__((format_arg(2), format_arg(3)));

/* Let the page to come begin with this error. Both texts must be static. */
void page_set_error(struct page_request *r, int status, const char *zh, const char *en);

/* A form's field, as form_read() writes it. False: its value is not valid, and ret is "". */
bool page_field(const struct page_request *r, const char *name, char *ret, size_t cap);

/* Whether the form has this field with this value. */
bool page_has(const struct page_request *r, const char *name, const char *value);

/* The form's field `text`, as the database takes it. */
struct page_text {
	char plain[NOTE_MAX_BYTES + 1];
	char sealed[NOTE_HEX_BYTES];
	struct page_hash digest;
};

/* False: the text is not valid, or is empty and required, and the request has its error. */
bool page_read_text(struct page_request *r, bool is_required, struct page_text *ret);

/* An object's integer field, or 0. */
json_int_t page_int(const json_t *object, const char *field);

/* Whether a text is so many decimal digits. */
bool page_is_digits(const char *text, size_t least, size_t most);

/* Whether a text has the form of an openid. It may be NULL. */
bool page_is_openid(const char *text);

/* Whether the browser is that of WeChat, also inside a mini-programme. */
bool page_is_in_wechat(const struct page_request *r);

/* Whether it is the web-view of a mini-programme. That opens no other site, and saves no file. */
bool page_is_in_shell(const struct page_request *r);

/* Whether the chain has a gateway with which this kind of browser can top up. */
bool page_has_top_ups(const struct page_request *r);

/* The member's IP address, as the gateways take it. The result points into ret. */
const char *page_client_address(const struct page_request *r, char ret[HTTP_ADDRESS_BYTES]);

/* The same as http_client_range() writes it. Returns ret. */
const char *page_client_range(const struct page_request *r, enum http_range range,
			      char ret[HTTP_ADDRESS_BYTES]);

/* Whether members reach the page by TLS. */
bool page_is_encrypted(const struct crmd *d);

/* Read the browser's cookie into the request. If it has no valid one, give it a new one, and return false. */
bool page_read_cookie(struct page_request *r);

/* Give the browser a new cookie for this number, or for "". No session has it. `browser` stays, so a code remains
 * valid if the member asks twice, whichever response arrives. */
void page_set_cookie(struct page_request *r, const char *phone);

/* Give the browser the cookie for a new session of `phone`. */
void page_set_session_cookie(struct page_request *r);

/* ---- steps ---- */

/* Run a statement on the page's connection. If it waits for a lock or takes long, later ones overtake it (CR24). */
void page_query(struct page_request *r, const char *sql, int n_params, const char *const *values,
		page_rows_handler *next);

/* The same on another connection. */
void page_query_on(struct db *db, struct page_request *r, const char *sql, int n_params,
		   const char *const *values, page_rows_handler *next);

/* The same by db_query_pipelined(), for a frequent statement that writes nothing. */
void page_read_on(struct db *db, int gather_ms, struct page_request *r, const char *sql,
		  int n_params, const char *const *values, page_rows_handler *next);

/* Call HQ, and go on if it answers 200. Takes body, which may be NULL. */
void page_call_hq(struct page_request *r, const char *method, const char *path, json_t *body,
		  page_answer_handler *next);

/* The same for the path /v1/crm/members/ACCOUNT, followed by `rest`. */
void page_call_member(struct page_request *r, const char *method, const char *rest, json_t *body,
		      page_answer_handler *next);

/* Count a call to ONLINE that is about to be made. Pages share the lane with the worker that credits payments, so their
 * calls are limited, in all and for each phone number. False: the request has ended. */
bool page_admit_store_call(struct page_request *r);

/* Count a quote of an online order, which a store's host must price. False: this address has asked for too many. */
bool page_admit_quote(const struct page_request *r);

/* Count a call to WeChat for a browser without a session. WeChat limits the chain's calls, and payments need them too.
 * False: there were too many, in all or from this network. */
bool page_admit_wechat_call(const struct page_request *r);

/* Count a script's question whether its page has changed. False: there were too many, in all or for this number. */
bool page_admit_watch(const struct page_request *r);

/* Count a call, and make it as till_client_call() does, with the request as the context. */
void page_call_store(struct page_request *r, const char *path, const char *idempotency_key,
		     json_t *body, http_done *done);

/* Write a line of send_records.h for a contact. False: the request has ended. */
bool page_note_opt_out(struct page_request *r, const char *contact, const char *class,
		       bool is_lifted);

/* The same for the request's account. */
bool page_note_account_opt_out(struct page_request *r, const char *class, bool is_lifted);

/* Lift a class's opt-outs for the request's number, and for the former contacts of its account's member.
 * False: the request has ended. */
bool page_lift_opt_outs(struct page_request *r, const char *class);

/* ---- ends ---- */

/* Let the page to come refresh itself after so many seconds, and when the member returns to it. The script keeps what
 * is shown until a fetch succeeds. The refreshing ends with a page that does not call this. A POST ignores it. */
void page_refresh(struct page_request *r, unsigned seconds);

/* The same, but the timer fetches this path, which is copied. With 0 seconds there is no timer. */
void page_refresh_from(struct page_request *r, unsigned seconds, const char *path);

/* Respond with `html` under this heading. */
void page_reply(struct page_request *r, const char *title);

/* Respond with an error, and a link to the first page. Both texts must be static. */
void page_refuse(struct page_request *r, int status, const char *zh, const char *en);

/* Respond that the member has no such thing. */
void page_refuse_unknown(struct page_request *r);

/* Log why HQ, the database or a provider cannot be used, and ask the member to try again later. */
void page_fail(struct page_request *r, const char *why);

/* Send the browser to a path. */
void page_redirect(struct page_request *r, const char *path);

/* The same, once the database has the opt-outs that were noted, so that the next page shows them. `path` is static. */
void page_redirect_after_opt_outs(struct page_request *r, const char *path);

/* Respond with another body than a page. Copies it. */
void page_send(struct page_request *r, int status, const char *type, const char *body);

#endif
