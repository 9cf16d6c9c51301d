#include "hq/setup/steps.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/fault.h"
#include "common/io/formats/text.h"
#include "common/io/staff.h"
#include "hq/setup/config_file.h"
#include "hq/setup/database.h"
#include "hq/setup/machine.h"
#include "hq/setup/record.h"
#include "hq/setup/services.h"

#define REASON "reason", "setup" /* for the audit log */
#define MANAGER "1"
#define ENDPOINT_BYTES 160
#define PATH_BYTES 128

/* The services of this machine reach each other by loopback. So they work before the chain's address resolves, and
 * after it has changed. */
#define LOOPBACK "127.0.0.1"
#define HQ_PORT "7401"
#define HQ_ENROLL_PORT "7402"
#define CONSOLE_PORT "7405"
#define RELAY_PORT "5611"
#define RELAY_ENROLL_PORT "5612"
#define TILLS_PORT "7312"
#define COUNTER_PORT "7313"

static const char *endpoint(const char *host, const char *port, char ret[ENDPOINT_BYTES])
{
	assert(host != NULL);
	snprintf(ret, ENDPOINT_BYTES, strchr(host, ':') != NULL ? "[%s]:%s" : "%s:%s", host, port);
	return ret;
}

static void put_url(json_t *result, const char *field, const char *scheme, const char *at)
{
	(void)json_object_set_new(result, field, json_sprintf("%s://%s/", scheme, at));
}

static bool is_enrolled(const struct local_service *s)
{
	return data_dir_has(s->data_dir, s->identity);
}

static int disable(const struct local_service *s)
{
	return machine_run(NULL, WORDS("systemctl", "disable", "--quiet", "--now", s->unit), NULL);
}

static int configure(const struct local_service *s, const char *const *pairs)
{
	return config_file_set(s->config, s->section, pairs);
}

/* ---- HQ ---- */

static bool is_hq_ready(const void *ctx)
{
	json_t *health = services_poll(&local_hq, "/v1/health");
	bool is_ready = json_is_true(json_object_get(health, "ready"));

	(void)ctx;
	json_decref(health);
	return is_ready;
}

static int add_hq(const struct plan *p, json_t *result)
{
	const char *address = p->values[PLAN_ADDRESS];
	char at[ENDPOINT_BYTES], enroll_at[ENDPOINT_BYTES];

	machine_say(T("starting HQ", "正在启动总部"));
	put_url(result, "console", "https", endpoint(address, CONSOLE_PORT, at));
	put_url(result, "local_console", "http", local_hq.listen);
	record_set(local_hq.unit, "started");
	if (configure(&local_hq,
		      WORDS("chain_name", p->values[PLAN_NAME], "time_zone",
			    p->values[PLAN_TIME_ZONE], "advertise", endpoint(address, HQ_PORT, at),
			    "advertise_enroll", endpoint(address, HQ_ENROLL_PORT, enroll_at),
			    "tls_listen", "*:" CONSOLE_PORT, "tls_advertise", address)) < 0 ||
	    config_file_add_profile("default", "hq", local_hq.listen, local_hq.data_dir) < 0 ||
	    record_save() < 0 || machine_start(local_hq.unit) < 0 ||
	    machine_wait(local_hq.unit, is_hq_ready, NULL) < 0)
		return ERR_IO;
	FAULT_POINT("setup.hq");
	return 0;
}

/* ---- enrolment ---- */

/* Have HQ issue a code for the service, and save it in the record. Takes body.
 *
 * HQ may have enrolled the service in an earlier run, which ended before the service wrote its certificate. HQ then
 * issues no new code, but repeats its answer to the saved one. */
static int issue_code(const struct local_service *s, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = services_call(&local_hq, path, body,
			      record_get(s->unit) != NULL ? "already_enrolled" : NULL, &answer);

	if (r < 0)
		return r == ERR_EXISTS ? 0 : r;
	record_set(s->unit, services_text(answer, "code"));
	json_decref(answer);
	return record_save();
}

/* Enrol a relay or a store with its saved code, at the service `above`. */
static int enroll(const struct local_service *s, const struct local_service *above, const char *at)
{
	char program[PATH_MAX], config[PATH_BYTES], option[32], key_option[32], text[OUTPUT_BYTES];
	json_t *endpoints;
	int r;

	if (machine_read(above->unit, above->data_dir, ENDPOINTS_FILE, text) < 0)
		return ERR_IO;
	endpoints = json_loads(text, 0, NULL);
	snprintf(config, sizeof(config), CONFIG_DIR "/%s", s->config);
	snprintf(option, sizeof(option), "--%s", above->section);
	snprintf(key_option, sizeof(key_option), "--%s-key", above->section);
	r = machine_run(s->unit,
			WORDS(machine_program(s->program, program), "enroll", "--config", config,
			      "--code", record_get(s->unit), option, at, key_option,
			      services_text(endpoints, "curve_key")),
			NULL);
	json_decref(endpoints);
	FAULT_POINT("setup.enrolled");
	return r;
}

/* After a restart, HQ decides nothing until its relays have confirmed the books. */
static bool is_relay_connected(const void *ctx)
{
	json_t *health = services_poll(&local_hq, "/v1/health");
	bool is_up = json_integer_value(json_object_get(health, "regions_up")) > 0 &&
		     strcmp(services_text(health, "books"), "verified") == 0;

	(void)ctx;
	json_decref(health);
	return is_up;
}

static int add_relay(const struct plan *p)
{
	const struct local_service *s = &local_relay;

	machine_say(T("starting the relay of region 1", "正在启动区域 1 的中继"));
	if (configure(s, WORDS("advertise", p->values[PLAN_ADDRESS], "hq", LOOPBACK ":" HQ_PORT)) <
		    0 ||
	    config_file_add_profile("region", "relay", s->listen, s->data_dir) < 0)
		return ERR_IO;
	if (!is_enrolled(s) &&
	    (issue_code(s, "/v1/regions/1/enroll",
			json_pack("{s:s, s:s}", "name", T("Region 1", "区域 1"), REASON)) < 0 ||
	     enroll(s, &local_hq, LOOPBACK ":" HQ_ENROLL_PORT) < 0))
		return ERR_IO;
	return machine_start(s->unit) < 0 ? ERR_IO :
					    machine_wait(s->unit, is_relay_connected, NULL);
}

/* Configure, enrol and start a store's agent. A host that is not enrolled may be running, to serve its enrolment page.
 * It is stopped first, so that nobody else enrols it meanwhile. */
static int add_agent(const struct plan *p, const struct local_service *s, const char *code,
		     const char *const names[2], const char *const *pairs)
{
	char path[PATH_BYTES];

	machine_say(T("starting the store %s", "正在启动门店 %s"), code);
	snprintf(path, sizeof(path), "/v1/stores/%s/enroll", code);
	if (!is_enrolled(s) && (machine_run(NULL, WORDS("systemctl", "stop", s->unit), NULL) < 0 ||
				configure(s, pairs) < 0 ||
				issue_code(s, path,
					   json_pack("{s:i, s:s, s:s, s:s*, s:s}", "region", 1,
						     "entity", p->values[PLAN_ENTITY], "name",
						     names[0], "name_en", names[1], REASON)) < 0 ||
				enroll(s, &local_relay, LOOPBACK ":" RELAY_ENROLL_PORT) < 0))
		return ERR_IO;
	return machine_start(s->unit);
}

/* ---- the store with the counter ---- */

/* Whether the store has applied its newest settings, which carry the manager's code. HQ clears announced_kinds while
 * settings are due. */
static bool has_settings(const void *code)
{
	char sql[256], sent[OUTPUT_BYTES];
	json_t *health;
	bool has;

	snprintf(sql, sizeof(sql),
		 "SELECT i.down_seq FROM trib.incarnation i JOIN trib.store s ON s.store = i.store"
		 " WHERE s.code = '%s' AND i.announced_kinds IS NOT NULL",
		 (const char *)code); /* a store's code has only letters, digits and '_' */
	if (database_query(sql, sent) < 0 || sent[0] == '\0')
		return false;
	health = services_poll(&local_store, "/v1/health");
	has = json_integer_value(json_object_get(health, "down_seq")) >= atoll(sent) &&
	      strcmp(services_text(health, "history"), "awaited") != 0;
	json_decref(health);
	return has;
}

static int add_manager(const char *code, json_t *result)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r;

	snprintf(path, sizeof(path), "/v1/stores/%s/staff", code);
	r = services_call(&local_hq, path,
			  json_pack("{s:s, s:s, s:o, s:s}", "staff", MANAGER, "name",
				    T("Manager", "店长"), "rights", staff_rights_json(~0u), REASON),
			  "staff_exists", NULL);
	snprintf(path, sizeof(path), "/v1/stores/%s/staff/" MANAGER "/code", code);
	if ((r < 0 && r != ERR_EXISTS) ||
	    services_call(&local_hq, path, json_pack("{s:s}", REASON), NULL, &answer) < 0)
		return ERR_IO;
	FAULT_POINT("setup.manager");
	(void)json_object_set_new(result, "manager", json_string(MANAGER));
	(void)json_object_set(result, "manager_code", json_object_get(answer, "code"));
	json_decref(answer);
	return machine_wait(local_store.unit, has_settings, code);
}

static int add_store(const struct plan *p, json_t *result)
{
	const struct local_service *s = &local_store;
	const char *code = p->values[PLAN_STORE], *host = plan_counter_host(p);
	char at[ENDPOINT_BYTES];

	(void)json_object_set_new(result, "store", json_string(code));
	put_url(result, "counter", "https", endpoint(host, COUNTER_PORT, at));
	put_url(result, "local_counter", "http", s->listen);
	if (config_file_add_profile("store", "store", s->listen, s->data_dir) < 0 ||
	    add_agent(p, s, code, WORDS(p->values[PLAN_NAME]),
		      WORDS("relay", LOOPBACK ":" RELAY_PORT, "counter", "yes", "lan_listen",
			    "*:" TILLS_PORT, "counter_listen", "*:" COUNTER_PORT, "lan_advertise",
			    host)) < 0)
		return ERR_IO;
	return add_manager(code, result);
}

/* ---- trib-crm and the store ONLINE ---- */

static int add_online(const struct plan *p)
{
	const struct local_service *s = &local_online;

	if (machine_run(NULL,
			WORDS("systemd-sysusers", "--inline",
			      "u trib-online - \"Tributary store ONLINE\" /var/lib/trib-online"),
			NULL) < 0 ||
	    machine_run(NULL,
			WORDS("install", "-d", "-m", "700", "-o", s->unit, "-g", s->unit,
			      s->data_dir),
			NULL) < 0 ||
	    config_file_add_profile("online", "store", s->listen, s->data_dir) < 0)
		return ERR_IO;
	/* The package was installed only for ONLINE, so its enrolment page must not stay open on HQ's machine. */
	if (!p->has_store && !is_enrolled(&local_store) && disable(&local_store) < 0)
		return ERR_IO;
	return add_agent(p, s, ONLINE_STORE, WORDS("线上商城", "Online"),
			 WORDS("data_dir", s->data_dir, "http_listen", s->listen, "relay",
			       LOOPBACK ":" RELAY_PORT));
}

/* Pair trib-crm's lane at ONLINE. Pairing it again ends a token that an earlier run has lost. */
static int pair_lane(void)
{
	json_t *code = NULL, *lane = NULL;
	int r = services_call(&local_online, "/v1/lanes/pair",
			      json_pack("{s:i, s:s}", "lane", 2, "for", "online"), NULL, &code);

	if (r == 0)
		r = services_call(&local_online, "/v1/pair",
				  json_pack("{s:s}", "code", services_text(code, "code")), NULL,
				  &lane);
	FAULT_POINT("setup.paired");
	if (r == 0)
		r = machine_write(local_crm.unit, local_crm.data_dir, ONLINE_TOKEN_FILE,
				  services_text(lane, "token"));
	json_decref(code);
	json_decref(lane);
	return r;
}

static bool is_crm_ready(const void *ctx)
{
	json_t *answer = services_poll(&local_crm, "/readyz");
	bool is_ready = answer != NULL;

	(void)ctx;
	json_decref(answer);
	return is_ready;
}

static int add_crm(void)
{
	const struct local_service *s = &local_crm;
	char program[PATH_MAX];

	machine_say(T("starting trib-crm", "正在启动客户关系服务"));
	if (configure(s, WORDS("online", local_online.listen)) < 0)
		return ERR_IO;
	if (!is_enrolled(s) &&
	    (issue_code(s, "/v1/crm/enroll", json_pack("{s:s}", REASON)) < 0 ||
	     machine_run(s->unit,
			 WORDS(machine_program(s->program, program), "enroll", "--config",
			       CONFIG_DIR "/crm.conf", "--code", record_get(s->unit)),
			 NULL) < 0))
		return ERR_IO;
	if ((!data_dir_has(s->data_dir, ONLINE_TOKEN_FILE) && pair_lane() < 0) ||
	    machine_start(s->unit) < 0)
		return ERR_IO;
	return machine_wait(s->unit, is_crm_ready, NULL);
}

/* ---- the first user ---- */

/* An earlier run has added the user, and may not have shown the invitation. A reset would need that user's own
 * approval, so this does what root would do by hand. A user who has accepted the invitation keeps their sign-in. */
static int invite_again(const char *name, json_t *result)
{
	char program[PATH_MAX], output[OUTPUT_BYTES];
	json_t *users = NULL, *user;
	bool is_invited = false;
	size_t i;

	if (services_call(&local_hq, "/v1/users", NULL, NULL, &users) < 0)
		return ERR_IO;
	json_array_foreach(json_object_get(users, "items"), i, user)
	{
		is_invited |= strcmp(services_text(user, "name"), name) == 0 &&
			      strcmp(services_text(user, "state"), "enabled") == 0 &&
			      json_is_false(json_object_get(user, "has_password"));
	}
	json_decref(users);
	if (!is_invited)
		return 0;
	if (machine_run(local_hq.unit,
			WORDS(machine_program(local_hq.program, program), "user", "recover", name,
			      "--config", CONFIG_DIR "/hq.conf"),
			output) < 0)
		return ERR_IO;
	(void)json_object_set_new(result, "invitation",
				  json_string((char *)memrchr(output, ' ', strlen(output)) + 1));
	return 0;
}

static int add_user(const struct plan *p, json_t *result)
{
	const char *name = p->values[PLAN_USER];
	json_t *user = NULL;
	int r;

	(void)json_object_set_new(result, "user", json_string(name));
	r = services_call(&local_hq, "/v1/users",
			  json_pack("{s:s, s:s, s:s}", "name", name, "role", "operations", REASON),
			  "user_exists", &user);
	if (r == ERR_EXISTS)
		return invite_again(name, result);
	FAULT_POINT("setup.user");
	if (r == 0)
		(void)json_object_set(result, "invitation", json_object_get(user, "invitation"));
	json_decref(user);
	return r;
}

int steps_take(const struct plan *p, json_t *result)
{
	bool has_relay = p->has_store || p->has_crm;

	/* An HQ that is waiting for a database would open the books with its old configuration. */
	if (!is_enrolled(&local_hq) && disable(&local_hq) < 0)
		return ERR_IO;
	machine_say(T("creating the database", "正在创建数据库"));
	if (database_create(p->has_crm) < 0 || add_hq(p, result) < 0 ||
	    (has_relay && add_relay(p) < 0) || (p->has_store && add_store(p, result) < 0) ||
	    (p->has_crm && (add_online(p) < 0 || add_crm() < 0)))
		return ERR_IO;
	/* The user comes last, because only the run that adds them gets their invitation. */
	return add_user(p, result);
}
