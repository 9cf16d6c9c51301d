#include "common/io/enroll/enroll_client.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "common/io/encode.h"
#include "common/io/fault.h"
#include "common/io/language.h"
#include "common/io/link/envelope.h"
#include "common/io/link/link.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"

#define TIMEOUT_S 30.
#define RESEND_S 3. /* a message may be lost; HQ answers the same request alike */

struct enroll_attempt {
	const struct enroll_client *options;
	struct enroll_token token;
	enroll_ended *ended;
	void *ctx;
	int lock; /* the data directory, or -1 */
	struct enroll_exchange exchange;
	struct node_keys keys;
	struct ev_loop *loop;
	struct link_context *context;
	struct link_client *client;
	struct envelope_reader reader;
	struct send_buffer request; /* packed once, sent as often as needed */
	ev_timer end, resend;
	enum link_end last_end;
	char last_refusal[32]; /* the last one that may pass, or "" */
	bool is_done; /* the outcome is final: ignore messages that are still queued */
	enum enroll_outcome outcome;
	char why[ENROLL_CLIENT_ERROR_BYTES];
};

/* A timer reports the outcome, because ended() may destroy the link whose callback is running now. */
static void finish(struct enroll_attempt *a, enum enroll_outcome outcome)
{
	a->is_done = true;
	a->outcome = outcome;
	ev_timer_stop(a->loop, &a->resend);
	ev_timer_stop(a->loop, &a->end);
	ev_timer_set(&a->end, 0., 0.);
	ev_timer_start(a->loop, &a->end);
}

static void fail(struct enroll_attempt *a, enum enroll_outcome outcome, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

static void fail(struct enroll_attempt *a, enum enroll_outcome outcome, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	(void)vsnprintf(a->why, sizeof(a->why), fmt, ap);
	va_end(ap);
	finish(a, outcome);
}

static void on_refused(struct enroll_attempt *a, const char *refused)
{
	const struct {
		const char *refused, *meaning;
		enum enroll_outcome outcome;
	} known[] = {
		{ "used_code", T("another machine has used this token", "该令牌已被另一台机器使用"),
		  ENROLL_USED },
		{ "expired_code",
		  T("this token has expired, or a newer one has replaced it",
		    "该令牌已过期，或已被新令牌取代"),
		  ENROLL_EXPIRED },
		{ "bad_code", T("HQ does not know this token", "总部没有这个令牌"),
		  ENROLL_UNKNOWN },
	};
	const char *noun = a->options->is_store ? "store" : "region";

	if (enroll_refusal_may_pass(refused)) { /* on_resend() asks again */
		snprintf(a->last_refusal, sizeof(a->last_refusal), "%s", refused);
		return;
	}
	if (strcmp(refused, "keys_in_use") == 0) {
		fail(a, ENROLL_FAILED,
		     T("HQ refused: keys_in_use: another machine has the same keys, so one was cloned "
		       "from the other; remove %.200s/" KEYS_FILE " and run this command again",
		       "总部拒绝入网（keys_in_use）：另一台机器有相同的密钥，说明其中一台是克隆的。"
		       "请删除 %.200s/" KEYS_FILE " 后重新执行本命令"),
		     a->options->data_dir);
		return;
	}
	if (strcmp(refused, "chain_full") == 0 || strcmp(refused, "region_full") == 0 ||
	    strcmp(refused, "store_full") == 0) {
		fail(a, ENROLL_FAILED,
		     T("HQ refused: %s: a limit on the number of hosts is reached, and a new token "
		       "does not help; run tribctl doctor at HQ",
		       "总部拒绝入网（%s）：主机数量已达上限，更换令牌也无效。"
		       "请在总部执行 tribctl doctor"),
		     refused);
		return;
	}
	for (size_t i = 0; i < sizeof(known) / sizeof(known[0]); i++) {
		if (strcmp(refused, known[i].refused) == 0) {
			fail(a, known[i].outcome,
			     T("HQ refused: %s: %s; ask for a new one (tribctl %s %s)",
			       "总部拒绝入网（%s）：%s。请向总部索取新令牌（tribctl %s %s）"),
			     refused, known[i].meaning, noun,
			     known[i].outcome == ENROLL_USED ? "replace" : "enroll");
			return;
		}
	}
	fail(a, ENROLL_FAILED,
	     T("HQ refused: %.64s; ask for a new token (tribctl %s enroll)",
	       "总部拒绝入网（%.64s）。请向总部索取新令牌（tribctl %s enroll）"),
	     refused, noun);
}

static const char *refusal_text(int r)
{
	switch (r) {
	case ERR_SIGNATURE:
		return T("the answer was not sealed for this host: it was changed on the way",
			 "应答不是发给本机的，已在传输途中被改动");
	case ERR_UNKNOWN_KEY:
		return T("the answer is not from the HQ that this code belongs to",
			 "应答并非来自签发该令牌的总部");
	default:
		return T("the answer cannot be read", "无法解析应答");
	}
}

static void on_reply(struct enroll_attempt *a, const Trib__V1__EnrollReply *reply)
{
	const Trib__V1__EnrollGrant *grant;
	const Trib__V1__Certificate *certificate;
	int r = enroll_reply_open(&a->reader.arena, &a->token.code, &a->exchange, reply, &grant,
				  &certificate);

	if (r == ERR_DENIED) {
		on_refused(a, reply->refused);
	} else if (r < 0) {
		fail(a, ENROLL_FAILED, "%s", refusal_text(r));
	} else if (certificate->has_node != a->options->is_store) {
		fail(a, ENROLL_FAILED, T("this code is for a %s", "这是%s的入网令牌"),
		     certificate->has_node ? T("store", "门店") : T("relay", "中继"));
	} else {
		FAULT_POINT("enroll.before_write");
		r = a->options->write(a->options->data_dir, grant, a->why);
		finish(a, r < 0 ? ENROLL_FAILED : ENROLL_DONE);
	}
}

static void on_message(void *ctx, const uint8_t *data, size_t len)
{
	struct enroll_attempt *a = ctx;
	const Trib__V1__Envelope *e;

	if (a->is_done || envelope_unpack(&a->reader, data, len, &e) < 0)
		return;
	if (e->body_case == TRIB__V1__ENVELOPE__BODY_ENROLL_REPLY)
		on_reply(a, e->enroll_reply);
}

static void send_request(void *ctx)
{
	struct enroll_attempt *a = ctx;

	if (link_client_is_up(a->client) &&
	    link_client_send(a->client, a->request.data, a->request.len) < 0)
		return; /* on_resend() tries again */
}

static void on_failed(void *ctx, enum link_end why)
{
	((struct enroll_attempt *)ctx)->last_end = why;
}

static void on_resend(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	send_request(w->data);
}

static void on_end(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct enroll_attempt *a = w->data;
	(void)loop;
	(void)revents;

	if (a->is_done)
		a->ended(a->ctx, a->outcome, a->outcome == ENROLL_DONE ? "" : a->why);
	else if (a->last_refusal[0] != '\0')
		fail(a, ENROLL_UNANSWERED,
		     T("still refused after %.0f s: %s; the code is still valid, try again",
		       "%.0f 秒后仍被拒绝（%s）。令牌仍然有效，请重试"),
		     TIMEOUT_S, a->last_refusal);
	else if (link_client_is_up(a->client))
		fail(a, ENROLL_UNANSWERED,
		     T("the request was accepted, but no answer came within %.0f s; the code is "
		       "still valid, try again",
		       "请求已被接收，但 %.0f 秒内没有应答。令牌仍然有效，请重试"),
		     TIMEOUT_S);
	else
		fail(a, ENROLL_UNANSWERED,
		     T("no answer from %.200s within %.0f s (%s): check the network, the address "
		       "and the key",
		       "%.200s 在 %.0f 秒内没有应答（%s）。请检查网络、地址和密钥"),
		     a->token.endpoint, TIMEOUT_S, link_end_name(a->last_end));
}

static int build_request(struct enroll_attempt *a)
{
	Trib__V1__Envelope e;
	int r;

	envelope_init(&e);
	e.body_case = TRIB__V1__ENVELOPE__BODY_ENROLL;
	r = enroll_request_build(&a->reader.arena, &a->token.code, &a->keys, &e.enroll,
				 &a->exchange);
	return r < 0 ? r : envelope_pack(&a->request, &e);
}

static void prepare(struct enroll_attempt *a)
{
	const char *dir = a->options->data_dir;

	a->lock = open(dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (a->lock < 0)
		fail(a, ENROLL_FAILED, T("cannot open %.400s: %s", "无法打开 %.400s：%s"), dir,
		     strerror(errno));
	else if (flock(a->lock, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
		fail(a, ENROLL_FAILED,
		     T("another enrolment of %.400s is running; wait for its end",
		       "%.400s 正在入网，请等待其结束"),
		     dir);
	else if (a->options->is_enrolled(dir))
		fail(a, ENROLL_FAILED,
		     T("%.400s is enrolled already; a replacement needs an empty data directory",
		       "%.400s 已经入网；更换主机须使用空的数据目录"),
		     dir);
	else if (node_keys_load_or_create(dir, &a->keys, a->why) < 0)
		finish(a, ENROLL_FAILED);
	else if (build_request(a) < 0)
		fail(a, ENROLL_FAILED, T("the request cannot be built", "无法生成请求"));
}

static void connect_endpoint(struct enroll_attempt *a)
{
	char endpoint[ENROLL_ENDPOINT_BYTES + 8];
	const struct link_client_handler handler = {
		.on_up = send_request, .on_message = on_message, .on_failed = on_failed, .ctx = a
	};
	struct link_client_config config = { .endpoint = endpoint, .max_message_bytes = 64 * 1024 };

	snprintf(endpoint, sizeof(endpoint), "%s%s",
		 strstr(a->token.endpoint, "://") == NULL ? "tcp://" : "", a->token.endpoint);
	memcpy(config.server_key, a->token.key, LINK_KEY_BYTES);
	memcpy(config.public_key, a->keys.curve_pub, LINK_KEY_BYTES);
	memcpy(config.secret_key, a->keys.curve_secret, LINK_KEY_BYTES);
	if (link_context_create(a->loop, 0, &a->context) < 0)
		fail(a, ENROLL_FAILED, T("cannot start ZeroMQ", "无法启动 ZeroMQ"));
	else if (link_client_create(a->context, &config, &handler, &a->client) < 0)
		fail(a, ENROLL_FAILED,
		     T("%.200s is not an endpoint [tcp://]HOST:PORT",
		       "%.200s 不是有效的地址，应为 [tcp://]主机:端口"),
		     a->token.endpoint);
	sodium_memzero(config.secret_key, sizeof(config.secret_key));
}

struct enroll_attempt *enroll_attempt_create(struct ev_loop *loop,
					     const struct enroll_client *options,
					     const struct enroll_token *token, enroll_ended *ended,
					     void *ctx)
{
	struct enroll_attempt *a = xcalloc(1, sizeof(*a));

	a->loop = loop;
	a->options = options;
	a->token = *token;
	a->ended = ended;
	a->ctx = ctx;
	envelope_reader_init(&a->reader);
	ev_timer_init(&a->end, on_end, TIMEOUT_S, 0.);
	ev_timer_init(&a->resend, on_resend, RESEND_S, RESEND_S);
	a->end.data = a->resend.data = a;
	ev_timer_start(loop, &a->end);
	ev_timer_start(loop, &a->resend);
	prepare(a);
	if (!a->is_done)
		connect_endpoint(a);
	return a;
}

void enroll_attempt_destroy(struct enroll_attempt *a)
{
	if (a == NULL)
		return;
	ev_timer_stop(a->loop, &a->end);
	ev_timer_stop(a->loop, &a->resend);
	if (a->client != NULL)
		link_client_destroy(a->client, 0);
	if (a->context != NULL)
		link_context_destroy(a->context);
	envelope_reader_finish(&a->reader);
	send_buffer_finish(&a->request);
	if (a->lock >= 0)
		close(a->lock);
	sodium_memzero(a, sizeof(*a));
	free(a);
}

/* ---- the command ---- */

/* False: err has the reason. */
static bool read_token(const char *text, bool is_store, struct enroll_token *ret, char *err)
{
	int r = enroll_token_parse(text, ret);

	if (r == ERR_NOT_FOUND)
		snprintf(err, ENROLL_CLIENT_ERROR_BYTES,
			 T("this is not an enrolment token: a token begins with TRIB-%s-",
			   "这不是入网令牌。入网令牌以 TRIB-%s- 开头"),
			 is_store ? "STORE" : "RELAY");
	else if (r < 0)
		snprintf(err, ENROLL_CLIENT_ERROR_BYTES,
			 T("the token is cut short or mistyped; copy all of it, and try again",
			   "入网令牌不完整或有错字。请完整复制后重试"));
	else if (ret->is_store != is_store)
		snprintf(err, ENROLL_CLIENT_ERROR_BYTES,
			 T("this token is for a %s: run trib-%s enroll",
			   "这是%s的入网令牌，请执行 trib-%s enroll"),
			 is_store ? T("relay", "中继") : T("store", "门店"),
			 is_store ? "relay" : "store");
	return r == 0 && ret->is_store == is_store;
}

/* The same for the three options that a token replaces. */
static bool read_options(const struct daemon_cli *cli, const struct daemon_args *args,
			 struct enroll_token *ret, char *err)
{
	char why[ENROLL_WHY_BYTES];

	if (enroll_code_parse(args->code, &ret->code, why) < 0)
		snprintf(err, ENROLL_CLIENT_ERROR_BYTES, T("--code: %s", "--code 有误：%s"), why);
	else if (snprintf(ret->endpoint, sizeof(ret->endpoint), "%s", args->above) >=
		 (int)sizeof(ret->endpoint))
		snprintf(err, ENROLL_CLIENT_ERROR_BYTES, T("--%s is too long", "--%s 过长"),
			 cli->above);
	else if (z85_parse_key(args->above_key, ret->key) < 0)
		snprintf(err, ENROLL_CLIENT_ERROR_BYTES,
			 T("--%s-key is not a key in Z85 (40 characters)",
			   "--%s-key 不是 Z85 格式的密钥（40 个字符）"),
			 cli->above);
	else
		return true;
	return false;
}

static void on_command_ended(void *err, enum enroll_outcome outcome, const char *why)
{
	(void)outcome;
	snprintf(err, ENROLL_CLIENT_ERROR_BYTES, "%s", why);
	ev_break(ev_default_loop(0), EVBREAK_ALL);
}

int enroll_client_main(const struct daemon_cli *cli, const struct daemon_args *args,
		       const struct enroll_client *options)
{
	int n_options = (args->code != NULL) + (args->above != NULL) + (args->above_key != NULL);
	struct enroll_token token = { .is_store = options->is_store };
	char err[ENROLL_CLIENT_ERROR_BYTES];
	bool is_enrolled = false;

	/* The answer names each failure, so the link's log lines would only confuse the user. */
	log_set_level(LOG_LEVEL_CRITICAL);
	text_set_lang(text_lang_of_environment());
	if (n_options != (args->token != NULL ? 0 : 3)) {
		snprintf(err, sizeof(err),
			 "enroll needs either TOKEN, or --code, --%s and --%s-key", cli->above,
			 cli->above);
		return daemon_args_refuse(cli, err);
	}
	if (args->token != NULL ? read_token(args->token, options->is_store, &token, err) :
				  read_options(cli, args, &token, err)) {
		struct enroll_attempt *a = enroll_attempt_create(ev_default_loop(0), options,
								 &token, on_command_ended, err);

		ev_run(a->loop, 0);
		is_enrolled = a->outcome == ENROLL_DONE;
		enroll_attempt_destroy(a);
	}
	enroll_code_wipe(&token.code);
	if (!is_enrolled)
		fprintf(stderr, T("%s: %s\n", "%s：%s\n"), cli->program, err);
	else if (args->is_config_default)
		printf(T("enrolled; unless the service runs already, start it: systemctl enable --now %s\n",
			 "已入网。如果服务尚未运行，请执行：systemctl enable --now %s\n"),
		       cli->program);
	else
		printf(T("enrolled; now run: %s --config %s\n", "已入网。请执行：%s --config %s\n"),
		       cli->program, args->config);
	return is_enrolled ? 0 : 1;
}
