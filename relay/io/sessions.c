/* The region's managers sign in at the relay's page, and out. Called by health_page.c. */
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/console/console.h"
#include "common/io/console/passwords.h"
#include "common/io/http/api_error.h"
#include "common/io/http/http_proxies.h"
#include "common/io/http/json_body.h"
#include "common/io/log.h"
#include "common/io/words.h"
#include "common/io/xalloc.h"
#include "relay/io/relayd.h"

#define SESSION_MS (12 * 3600 * 1000)

struct attempt {
	struct relayd *d;
	struct http_request *req;
	char name[MANAGER_NAME_MAX + 1], address[HTTP_ADDRESS_BYTES];
	uint64_t pair; /* of both, for guesses.h */
};

static void hash_token(const char *token, uint8_t ret[32])
{
	crypto_generichash(ret, 32, (const uint8_t *)token, strlen(token), NULL, 0);
}

static void keep_alive(const struct relayd *d, struct session *s)
{
	s->idle_ms = relayd_now_ms() + UINT64_C(1000) * d->directory.said->idle_s;
}

static struct manager *find(struct relayd *d, const struct http_request *req, struct session **ret)
{
	char token[CONSOLE_TOKEN_BYTES];
	uint64_t now = relayd_now_ms();
	uint8_t hash[32];

	if (console_token(req, token) == NULL)
		return NULL;
	hash_token(token, hash);
	for (size_t i = 0; i < d->directory.n_managers; i++) {
		struct manager *m = &d->directory.managers[i];

		for (struct session *s = m->sessions; s < m->sessions + MANAGER_MAX_SESSIONS; s++) {
			if (sodium_memcmp(hash, s->hash, sizeof(hash)) == 0 && now < s->ends_ms &&
			    now < s->idle_ms) {
				*ret = s;
				return m;
			}
		}
	}
	return NULL;
}

bool sessions_admit(struct relayd *d, const struct http_request *req)
{
	struct session *s;

	if (find(d, req, &s) == NULL)
		return false;
	if (console_is_active(req))
		keep_alive(d, s);
	return true;
}

static json_t *session_json(const struct relayd *d, const struct manager *m)
{
	const struct word *role = word_find("role", "regional_manager");

	return json_pack("{s:s, s:{s:s, s:s}, s:i, s:[i], s:[s], s:s, s:s, s:b}", "name", m->name,
			 "role", "zh", role->zh, "en", role->en, "region", d->id.region, "regions",
			 d->id.region, "rights", "stores", "chain", d->directory.said->chain_name,
			 "time_zone", d->directory.said->time_zone, "is_relay", true);
}

/* Begin a session. If the user has no free slot, it replaces their oldest session. */
static void begin(struct relayd *d, struct manager *m, struct http_request *req)
{
	struct session *s = &m->sessions[0];
	uint8_t random[CONSOLE_TOKEN_BYTES / 2];
	char token[CONSOLE_TOKEN_BYTES];

	for (size_t i = 1; i < MANAGER_MAX_SESSIONS; i++) {
		if (m->sessions[i].ends_ms < s->ends_ms)
			s = &m->sessions[i];
	}
	randombytes_buf(random, sizeof(random));
	sodium_bin2hex(token, sizeof(token), random, sizeof(random));
	hash_token(token, s->hash);
	s->ends_ms = relayd_now_ms() + SESSION_MS;
	keep_alive(d, s);
	console_set_token(req, token);
	api_reply(req, 201, session_json(d, m));
}

static void on_checked(void *ctx, const char *verifier)
{
	struct attempt *a = ctx;
	struct manager *m = directory_manager(&a->d->directory, a->name);
	/* Another Directory may have come meanwhile. */
	bool is_right = m != NULL && verifier != NULL && strcmp(verifier, m->verifier) == 0;
	struct log_value name;

	if (m != NULL) /* an unknown name may be a password in the wrong field */
		log_event(LOG_LEVEL_NOTICE, is_right ? "signed_in" : "sign_in_refused",
			  "user=%s from=%s", log_quote(&name, m->name), a->address);
	if (is_right) {
		guesses_forget(&a->d->guesses, a->pair);
		begin(a->d, m, a->req);
	} else {
		api_reply_unknown(
			a->req, "wrong_password",
			"用户名或密码不正确。只有本区域的经理可以在这里登录。",
			"The name or the password is wrong. Only this region's managers can sign in here.");
	}
	free(a);
}

/* An unknown name is refused after the same delay as a wrong password, but takes no thread from
 * real users. */
static void on_pretended(int revents, void *ctx)
{
	(void)revents;
	on_checked(ctx, NULL);
}

static struct attempt *attempt_create(struct relayd *d, struct http_request *req, const char *name)
{
	struct attempt *a = xcalloc(1, sizeof(*a));
	char text[sizeof(a->address) + sizeof(a->name)];

	a->d = d;
	a->req = req;
	snprintf(a->name, sizeof(a->name), "%s", name);
	http_client_address(req, config_string(d->settings->config, "relay", "trusted_proxies"),
			    a->address);
	snprintf(text, sizeof(text), "%s %s", a->address, a->name);
	for (char *p = text; *p != '\0'; p++)
		*p = (char)tolower((unsigned char)*p);
	crypto_shorthash((uint8_t *)&a->pair, (uint8_t *)text, strlen(text),
			 (uint8_t *)d->admin_token);
	return a;
}

static void try_password(struct relayd *d, struct http_request *req, const char *name,
			 const char *password)
{
	const struct manager *m = directory_manager(&d->directory, name);
	struct attempt *a = attempt_create(d, req, name);
	int64_t wait_ms = PASSWORD_RETRY_MS;

	if (passwords_have_room(a->address))
		wait_ms = guesses_try(&d->guesses, a->pair, m != NULL, (int64_t)relayd_now_ms());
	if (wait_ms == 0 && m == NULL)
		ev_once(d->loop, -1, 0, passwords_usual_s(), on_pretended, a);
	else if (wait_ms == 0 &&
		 passwords_run(d->loop, a->address, password, m->verifier, on_checked, a) < 0)
		wait_ms = PASSWORD_RETRY_MS;
	if (wait_ms > 0) {
		api_reply_wait(req, wait_ms);
		free(a);
	}
}

void sessions_on_sign_in(struct relayd *d, struct http_request *req, const char *unused)
{
	const char *name, *password;
	struct json_body b;
	size_t len;
	const char *text = http_body(req, &len);

	(void)unused;
	body_init(&b, text, len);
	name = body_text(&b.top, "user", BODY_REQUIRED,
			 &(struct body_text){ 1, MANAGER_NAME_MAX, BODY_ANY });
	password = body_text(&b.top, "password", BODY_REQUIRED,
			     &(struct body_text){ 1, PASSWORD_MAX, BODY_ANY });
	if (body_result(&b) != CODE_OK)
		api_reply_error(req, b.code, b.param, body_facts(&b));
	else if (!console_is_caller(req))
		api_reply_forbidden(req, "forbidden", "只能在页面上登录中继。",
				    "Users sign in at a relay only on its page.");
	else if (d->directory.said == NULL)
		api_reply_unknown(
			req, "no_directory",
			"总部还没有告知本中继谁可以登录。请运维人员检查线路，并确认总部已升级。",
			"HQ has not yet sent this relay the list of users who may sign in. Ask "
			"the sysadmin to check the link, and whether HQ was upgraded.");
	else
		try_password(d, req, name, password);
	body_finish(&b);
}

void sessions_on_session(struct relayd *d, struct http_request *req, const char *unused)
{
	struct session *s;
	struct manager *m = find(d, req, &s);

	(void)unused;
	if (m == NULL) {
		api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
	} else if (strcmp(http_method(req), "GET") == 0) {
		api_reply(req, 200, session_json(d, m));
	} else {
		if (strcmp(http_path(req), "/v1/sessions") == 0)
			memset(m->sessions, 0, sizeof(m->sessions));
		*s = (struct session){ 0 };
		console_set_token(req, NULL);
		api_reply(req, 200, json_object());
	}
}
