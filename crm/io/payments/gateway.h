/* Builds the requests to WeChat Pay and Alipay, and verifies and reads what they send.
 *
 * The lower functions sign and verify any call of a gateway. `struct gateway_protocol` has the calls about an order.
 * Nothing here does I/O or knows a payment's states: the time and the nonce come in. All abort when out of memory. */
#ifndef TRIB_CRM_GATEWAY_H
#define TRIB_CRM_GATEWAY_H

#include "crm/io/payments/signature.h"
#include "crm/io/providers/provider.h"

/* The chain's account with a gateway. The texts are borrowed from the configuration. */
struct gateway {
	const char *name; /* also the tender: "wechat" or "alipay" */
	const struct gateway_protocol *protocol;
	const char *url; /* scheme, host and port, without a path */
	const char *merchant, *app_id;
	const char *serial, *key_id; /* WeChat Pay: the names of our key and of theirs */
	gnutls_privkey_t own_key;
	gnutls_pubkey_t their_key;
	char api_key[SIGNATURE_AES_KEY_BYTES + 1]; /* WeChat Pay encrypts callbacks with it */
};

struct gateway_stamp {
	int64_t now_s;
	char nonce[33];
};

/* A response or a callback. Everything is borrowed, and no text is NULL. */
struct gateway_message {
	long status; /* of a response */
	const char *body; /* with a NUL behind it */
	size_t len;
	const char *timestamp, *nonce, *signature; /* the headers Wechatpay-… */
	int64_t now_s;
};

enum gateway_call {
	GATEWAY_CREATE,
	GATEWAY_QUERY,
	GATEWAY_CLOSE,
	GATEWAY_REFUND,
};

/* Everything is borrowed. */
struct gateway_order {
	const char *number;
	int64_t amount;

	/* GATEWAY_CREATE */
	const char *subject, *attachment; /* callbacks return the latter */
	const char *notify_url, *return_url;
	const char *address; /* the payer's IP address */
	const char *openid; /* inside WeChat; otherwise NULL */
	int64_t ends_s;

	/* GATEWAY_REFUND. A repeat with the same number pays nothing more. */
	const char *refund_number;
	int64_t refund_amount;
};

enum gateway_outcome {
	GATEWAY_DONE, /* the order is created, paid, closed or refunded, as the call has asked */
	GATEWAY_OPEN, /* it is not paid yet, or the refund is under way */
	GATEWAY_REFUSED, /* a query: it can no longer be paid */
	GATEWAY_FAILED, /* nothing is known */
};

#define GATEWAY_TEXT_BYTES 512

struct gateway_result {
	enum gateway_outcome outcome;
	/* A query that is done: the gateway's transaction number. A creation: WeChat's prepay_id or h5_url.
	 * Otherwise a code. */
	char text[GATEWAY_TEXT_BYTES];
};

/* What a verified callback says about an order of our merchant. */
struct gateway_notice {
	char number[33], attachment[129];
	int64_t amount;
	bool is_paid;
};

struct gateway_protocol {
	/* For Alipay, the URL of GATEWAY_CREATE is for the payer's browser, and we send nothing. */
	struct provider_request (*build)(const struct gateway *g, enum gateway_call call,
					 const struct gateway_order *o,
					 const struct gateway_stamp *s);
	/* A query is done only if number, merchant and amount are those of `o` (CR18). */
	struct gateway_result (*read)(const struct gateway *g, enum gateway_call call,
				      const struct gateway_order *o,
				      const struct gateway_message *m);
	/* Returns NULL, or a static word for why the callback is rejected; *ret is then undefined. */
	const char *(*read_callback)(const struct gateway *g, const struct gateway_message *m,
				     struct gateway_notice *ret);
};

extern const struct gateway_protocol wechat_pay_protocol, alipay_protocol;

/* ---- WeChat Pay v3 ---- */

/* Sign a POST, or a GET if `body` is NULL. Takes path and body. */
struct provider_request wechat_pay_sign(const struct gateway *g, char *path, json_t *body,
					const struct gateway_stamp *s);

/* Whether WeChat Pay has signed these bytes within five minutes. */
bool wechat_pay_is_signed(const struct gateway *g, const struct gateway_message *m);

/* Return the arguments of the browser's call getBrandWCPayRequest, as JSON. The caller frees them. */
char *wechat_pay_sign_jsapi(const struct gateway *g, const char *prepay_id,
			    const struct gateway_stamp *s);

/* ---- Alipay ---- */

/* Return a call's signed and encoded fields. Takes `fields`, which has `method` and `biz_content`. The caller frees
 * the result. */
char *alipay_sign(const struct gateway *g, json_t *fields, int64_t now_s);

/* Return the content of a response, or NULL if it has none. */
json_t *alipay_open_response(const struct gateway *g, const struct gateway_message *m,
			     bool *ret_is_signed);

/* Return the fields of a callback, or NULL unless Alipay has signed them. */
json_t *alipay_open_callback(const struct gateway *g, const struct gateway_message *m);

/* ---- for both ---- */

/* Read yuan with at most two decimals, such as "12.5". Returns fen, or -1. */
int64_t gateway_read_yuan(const char *text);

/* Write a time in China's time: by RFC 3339, or as "2027-01-31 10:00:00". Returns ret. */
const char *gateway_format_time(int64_t at_s, bool is_rfc3339, char ret[32]);

/* Whether an object's field is this string. */
bool gateway_has(const json_t *object, const char *field, const char *value);

/* A result with a text. One that is too long or not printable ASCII makes it a failure. */
struct gateway_result gateway_result(enum gateway_outcome outcome, const char *text);

/* Fill in a notice. Returns as read_callback(). */
const char *gateway_fill_notice(const char *number, const char *attachment, int64_t amount,
				bool is_paid, struct gateway_notice *ret);

#endif
