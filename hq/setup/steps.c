#include "hq/setup/steps.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/config/config.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/config/data_dir.h"
#include "common/io/fault.h"
#include "common/io/formats/text.h"
#include "common/io/json_text.h"
#include "common/io/staff.h"
#include "hq/setup/config_file.h"
#include "hq/setup/database.h"
#include "hq/setup/domain.h"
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

static int disable(const struct local_service *s)
{
	return machine_run(NULL, WORDS("systemctl", "disable", "--quiet", "--now", s->unit), NULL);
}

/* The address in the key of a service's file, with `host` in place of its own. Keeps a port that was changed. */
static const char *move_endpoint(const struct local_service *s, const char *key, const char *host,
				 const char *port, char ret[ENDPOINT_BYTES])
{
	char *old = config_file_get(s->config, key), text[8];
	struct endpoint e;

	if (old != NULL && endpoint_parse(old, &e) == 0) {
		snprintf(text, sizeof(text), "%u", e.port);
		port = text;
	}
	free(old);
	return endpoint(host, port, ret);
}

/* Whether the store of this machine serves its network. If its file does not say so, an enrolment token has. */
static bool has_counter(void)
{
	return config_file_has(local_store.config, "lan_advertise", NULL) ||
	       (!config_file_has(local_store.config, "lan_listen", NULL) &&
		data_dir_has(local_store.data_dir, "counter.address"));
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

static int set_address(const struct plan *p)
{
	const char *address = p->values[PLAN_ADDRESS];
	const struct local_service *s = &local_hq;
	char at[ENDPOINT_BYTES], enroll_at[ENDPOINT_BYTES];

	if (address == NULL)
		return 0;
	if (services_configure(s, WORDS("advertise",
					move_endpoint(s, "advertise", address, HQ_PORT, at),
					"advertise_enroll",
					move_endpoint(s, "advertise_enroll", address,
						      HQ_ENROLL_PORT, enroll_at))) < 0 ||
	    (config_file_has(s->config, "tls_listen", NULL) &&
	     services_configure(s, WORDS("tls_advertise", address)) < 0) ||
	    machine_renew_certificate(s->unit, s->data_dir, address) < 0)
		return ERR_IO;
	if (services_is_enrolled(&local_relay) &&
	    services_configure(&local_relay,
			       WORDS("advertise", address, "hq",
				     move_endpoint(s, "listen", LOOPBACK, HQ_PORT, at))) < 0)
		return ERR_IO;
	if (!services_is_enrolled(&local_store) || !has_counter())
		return 0;
	if (!config_file_has(local_store.config, "lan_listen", NULL) &&
	    services_configure(&local_store,
			       WORDS("lan_listen", "*:" TILLS_PORT, "counter_listen",
				     "*:" COUNTER_PORT, "lan_advertise", plan_counter_host(p))) < 0)
		return ERR_IO;
	return services_configure(&local_store, WORDS("lan_advertise", plan_counter_host(p)));
}

static int add_hq(const struct plan *p, json_t *result)
{
	const struct local_service *s = &local_hq;
	char at[ENDPOINT_BYTES], *domain;

	machine_say(T("starting HQ", "正在启动总部"));
	if (!p->is_live) {
		record_set(s->unit, "started");
		if (record_save() < 0 ||
		    services_configure(s, WORDS("chain_name", p->values[PLAN_NAME], "time_zone",
						p->values[PLAN_TIME_ZONE])) < 0)
			return ERR_IO;
	}
	if (((!p->is_live || p->values[PLAN_DOMAIN] != NULL) &&
	     !config_file_has(s->config, "tls_listen", NULL) &&
	     services_configure(s, WORDS("tls_listen", "*:" CONSOLE_PORT, "tls_advertise",
					 plan_address(p))) < 0) ||
	    set_address(p) < 0 || domain_configure(p) < 0 ||
	    config_file_add_profile("default", "hq", s->listen, s->data_dir) < 0 ||
	    services_start(s) < 0 || machine_wait(s->unit, is_hq_ready, NULL) < 0)
		return ERR_IO;
	FAULT_POINT("setup.hq");
	domain = config_file_get(s->config, "console_domain");
	if (config_file_has(s->config, "tls_listen", NULL))
		put_url(result, "console", "https",
			domain != NULL ?
				domain :
				move_endpoint(s, "tls_listen", plan_address(p), CONSOLE_PORT, at));
	put_url(result, "local_console", "http", s->listen);
	free(domain);
	return services_add_token();
}

/* ---- enrolment ---- */

/* Have HQ issue a code for the service, and save it in the record. Takes body.
 *
 * HQ may have enrolled the service in an earlier run, which ended before the service wrote its certificate. HQ then
 * issues no new code, but repeats its answer to the saved one. ERR_AGAIN: the code waits for approval. */
static int issue_code(const struct local_service *s, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = services_call(&local_hq, path, body,
			      record_get(s->unit) != NULL ? "already_enrolled" : NULL, &answer);

	if (r == ERR_AGAIN)
		machine_say(T("the enrolment of %s is proposed", "已提交 %s 的入网申请"), s->unit);
	if (r < 0)
		return r == ERR_EXISTS ? 0 : r;
	record_set(s->unit, json_text(answer, "code"));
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
			      json_text(endpoints, "curve_key")),
			NULL);
	json_decref(endpoints);
	FAULT_POINT("setup.enrolled");
	return r;
}

/* After a restart, HQ decides nothing until its relays have confirmed the books, or an operator has resumed them. */
static bool can_hq_decide(const void *needs_relay)
{
	json_t *health = services_poll(&local_hq, "/v1/health");
	bool is_up = (needs_relay == NULL ||
		      json_integer_value(json_object_get(health, "regions_up")) > 0) &&
		     (strcmp(json_text(health, "books"), "verified") == 0 ||
		      strcmp(json_text(health, "books"), "going_on") == 0);

	json_decref(health);
	return is_up;
}

/* The region of this machine's relay, which gets the lowest free number. 0 after a failure. */
static int find_region(void)
{
	char number[OUTPUT_BYTES];

	if (record_get("region") == NULL && services_is_enrolled(&local_relay)) {
		json_t *health = services_poll(&local_relay, "/v1/health");
		int region = (int)json_integer_value(json_object_get(health, "region"));

		json_decref(health);
		if (region == 0)
			machine_say(T("trib-relay does not answer", "trib-relay 没有应答"));
		return region;
	}
	if (record_get("region") == NULL) {
		if (database_query("SELECT min(n) FROM generate_series(1, 9999) n"
				   " WHERE n NOT IN (SELECT region FROM trib.region)",
				   number) < 0)
			return 0;
		record_set("region", number);
	}
	return record_save() < 0 ? 0 : atoi(record_get("region"));
}

static int enroll_relay(const struct plan *p)
{
	const struct local_service *s = &local_relay;
	int region = find_region(), r;
	char path[PATH_BYTES];

	snprintf(path, sizeof(path), "/v1/regions/%d/enroll", region);
	if (region == 0 ||
	    services_configure(s, WORDS("advertise", plan_address(p), "hq", LOOPBACK ":" HQ_PORT)) <
		    0 ||
	    machine_wait(local_hq.unit, can_hq_decide, NULL) < 0)
		return ERR_IO;
	r = issue_code(s, path,
		       json_pack("{s:s*, s:s}", "name", p->is_live ? NULL : T("Region 1", "区域 1"),
				 REASON));
	return r < 0 ? r : enroll(s, &local_hq, LOOPBACK ":" HQ_ENROLL_PORT);
}

static int add_relay(const struct plan *p)
{
	const struct local_service *s = &local_relay;
	int r = config_file_add_profile("region", "relay", s->listen, s->data_dir);

	machine_say(T("starting the relay", "正在启动中继"));
	if (r == 0 && !services_is_enrolled(s))
		r = enroll_relay(p);
	if (r == 0)
		r = services_start(s);
	return r < 0 ? r : machine_wait(s->unit, can_hq_decide, s);
}

/* A live chain's new store belongs to the entity of the others, if they have only one. Returns ret, or NULL. */
static const char *find_entity(const struct plan *p, char ret[OUTPUT_BYTES])
{
	if (p->values[PLAN_ENTITY] != NULL)
		return p->values[PLAN_ENTITY];
	if (database_query("SELECT DISTINCT entity FROM trib.store WHERE store > 0", ret) < 0)
		return NULL;
	if (strchr(ret, '\n') == NULL)
		return ret[0] != '\0' ? ret : "default";
	machine_say(
		T("the chain has several legal entities. Name the one that owns your merchant accounts with "
		  "--entity:\n%s",
		  "该连锁有多个法人主体，请用 --entity 指定持有支付商户号的那一个：\n%s"),
		ret);
	return NULL;
}

/* A host that is not enrolled may be running, to serve its enrolment page. It is stopped first, so that nobody else
 * enrols it meanwhile. */
static int enroll_agent(const struct plan *p, const struct local_service *s, const char *code,
			const char *const names[2], const char *const *pairs)
{
	char path[PATH_BYTES], text[OUTPUT_BYTES];
	const char *entity = find_entity(p, text);
	int region = find_region(), r;

	snprintf(path, sizeof(path), "/v1/stores/%s/enroll", code);
	if (entity == NULL || region == 0 ||
	    machine_run(NULL, WORDS("systemctl", "stop", s->unit), NULL) < 0 ||
	    services_configure(s, pairs) < 0)
		return ERR_IO;
	r = issue_code(s, path,
		       json_pack("{s:i, s:s, s:s, s:s*, s:s}", "region", region, "entity", entity,
				 "name", names[0], "name_en", names[1], REASON));
	return r < 0 ? r : enroll(s, &local_relay, LOOPBACK ":" RELAY_ENROLL_PORT);
}

/* Configure, enrol and start a store's agent. */
static int add_agent(const struct plan *p, const struct local_service *s, const char *code,
		     const char *const names[2], const char *const *pairs)
{
	int r;

	machine_say(T("starting the store %s", "正在启动门店 %s"), code);
	r = services_is_enrolled(s) ? 0 : enroll_agent(p, s, code, names, pairs);
	return r < 0 ? r : services_start(s);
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
	      strcmp(json_text(health, "history"), "awaited") != 0;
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

	(void)json_object_set_new(result, "store", json_string(code));
	if (config_file_add_profile("store", "store", s->listen, s->data_dir) < 0 ||
	    add_agent(p, s, code, WORDS(p->values[PLAN_NAME]),
		      WORDS("relay", LOOPBACK ":" RELAY_PORT, "counter", "yes", "lan_listen",
			    "*:" TILLS_PORT, "counter_listen", "*:" COUNTER_PORT, "lan_advertise",
			    host)) < 0)
		return ERR_IO;
	return add_manager(code, result);
}

static void show_counter(const struct plan *p, json_t *result)
{
	const struct local_service *s = &local_store;
	char at[ENDPOINT_BYTES], *domain;

	if (!services_is_enrolled(s) || !has_counter())
		return;
	domain = config_file_get(s->config, "counter_domain");
	put_url(result, "counter", "https",
		domain != NULL ?
			domain :
			move_endpoint(s, "counter_listen", plan_counter_host(p), COUNTER_PORT, at));
	free(domain);
	put_url(result, "local_counter", "http", s->listen);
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
				  json_pack("{s:s}", "code", json_text(code, "code")), NULL, &lane);
	FAULT_POINT("setup.paired");
	if (r == 0)
		r = machine_write(local_crm.unit, local_crm.data_dir, ONLINE_TOKEN_FILE,
				  json_text(lane, "token"));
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

static int enroll_crm(void)
{
	const struct local_service *s = &local_crm;
	char program[PATH_MAX];
	int r;

	if (database_add_crm() < 0 ||
	    services_configure(s, WORDS("online", local_online.listen)) < 0)
		return ERR_IO;
	if (services_is_enrolled(s))
		return 0;
	r = issue_code(s, "/v1/crm/enroll", json_pack("{s:s}", REASON));
	if (r < 0)
		return r;
	return machine_run(s->unit,
			   WORDS(machine_program(s->program, program), "enroll", "--config",
				 CONFIG_DIR "/crm.conf", "--code", record_get(s->unit)),
			   NULL);
}

/* ONLINE and trib-crm are proposed in one run, so that the approver can decide both together. */
static int add_crm(const struct plan *p)
{
	int online = add_online(p), r = online == 0 || online == ERR_AGAIN ? enroll_crm() : online;

	if (r < 0 || online < 0)
		return r < 0 ? r : online;
	if (!data_dir_has(local_crm.data_dir, ONLINE_TOKEN_FILE) && pair_lane() < 0)
		return ERR_IO;
	machine_say(T("starting trib-crm", "正在启动客户关系服务"));
	return services_start(&local_crm) < 0 ? ERR_IO :
						machine_wait(local_crm.unit, is_crm_ready, NULL);
}

/* ---- the backup ---- */

/* The key is shown by the run that finishes, so the record says that nobody has seen it yet. */
static int add_backup(const struct plan *p, json_t *result)
{
	bool has_backups = data_dir_has(BACKUP_DIR, "settings.json");
	const char *target = p->values[PLAN_BACKUP];
	char program[PATH_MAX], key[OUTPUT_BYTES];

	machine_program("trib-backup", program);
	if (target != NULL && !has_backups)
		record_set("recovery_key", "not shown");
	if (target != NULL &&
	    (record_save() < 0 ||
	     machine_run_here(WORDS(program, "setup", "--hides-key", target)) < 0))
		return machine_fail(T("the backup has failed; --backup can name another target",
				      "备份失败，可用 --backup 改用其他位置"));
	if (target == NULL &&
	    has_backups) /* the doctor reports a failure, which must not hold up the change */
		(void)!machine_run_here(WORDS(program, "save"));
	FAULT_POINT("setup.backup");
	if (record_get("recovery_key") == NULL || !data_dir_has(BACKUP_DIR, "settings.json"))
		return 0;
	if (machine_read("root", BACKUP_DIR, "key", key) < 0)
		return ERR_IO;
	(void)json_object_set_new(result, "backup", json_string(target != NULL ? target : ""));
	(void)json_object_set_new(result, "recovery_key", json_string(key));
	return 0;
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
		is_invited |= strcmp(json_text(user, "name"), name) == 0 &&
			      strcmp(json_text(user, "state"), "enabled") == 0 &&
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
			  json_pack("{s:s, s:s, s:s}", "name", name, "role", "owner", REASON),
			  "user_exists", &user);
	if (r == ERR_EXISTS)
		return invite_again(name, result);
	FAULT_POINT("setup.user");
	if (r == 0)
		(void)json_object_set(result, "invitation", json_object_get(user, "invitation"));
	json_decref(user);
	return r;
}

/* Add what the plan has of relay, store and trib-crm, and restart the others if their settings have changed. */
static int add_services(const struct plan *p, json_t *result)
{
	int r = plan_has_relay(p) ? add_relay(p) : 0;
	char path[PATH_MAX];

	if (r == 0 && p->has_store)
		r = add_store(p, result);
	/* An unused store's enrolment page must not stay open on HQ's machine. */
	if (r == 0 && !services_is_enrolled(&local_store) &&
	    access(machine_program(local_store.program, path), X_OK) == 0)
		r = disable(&local_store);
	if (r == 0 && p->has_crm)
		r = add_crm(p);
	if (r == ERR_IO || domain_name_counter(p) < 0 || services_refresh(&local_relay) < 0 ||
	    services_refresh(&local_store) < 0 || services_refresh(&local_crm) < 0)
		return ERR_IO;
	show_counter(p, result);
	return r;
}

int steps_take(const struct plan *p, json_t *result)
{
	int r;

	/* An HQ that is waiting for a database would open the books with its old configuration. */
	if (!services_is_enrolled(&local_hq) && disable(&local_hq) < 0)
		return ERR_IO;
	if (!p->is_live)
		machine_say(T("creating the database", "正在创建数据库"));
	if ((!p->is_live && database_create() < 0) || add_hq(p, result) < 0)
		return ERR_IO;
	r = add_services(p, result);
	if (r == ERR_IO || domain_start(p) < 0 || (r == 0 && add_backup(p, result) < 0))
		return ERR_IO;
	if (machine_start("trib-alerts.timer", false) < 0)
		return ERR_IO;
	/* The user comes last, because only the run that adds them gets their invitation. */
	return p->is_live ? r : add_user(p, result);
}
