/* Defines the state that all parts of trib-crm's io share. They run in one process, on one libev loop. */
#ifndef TRIB_CRM_CRMD_H
#define TRIB_CRM_CRMD_H

#include <ev.h>

#include "common/io/client/http_client.h"
#include "common/io/config/config.h"
#include "common/io/doctor/monitor.h"
#include "common/io/pg/db.h"
#include "common/io/pg/sqltext.h"
#include "common/io/worker.h"

#define CRM_SECRET_BYTES 32

/* What enrolment has given to trib-crm. HQ_TOKEN_FILE holds exactly these bytes. */
struct hq_credentials {
	uint8_t token[CRM_SECRET_BYTES]; /* for our calls to HQ */
	uint8_t key[CRM_SECRET_BYTES]; /* HQ sends it with its calls to us */
};

struct route;

struct crmd {
	struct ev_loop *loop;
	const struct config *config;
	const char *data_dir; /* owned by the config */
	struct hq_credentials credentials;
	bool has_failover; /* a second trib-crm runs beside a second trib-hq */
	char chain_name[256]; /* as HQ has reported it */

	/* Each statement is one transaction, and its commit waits for the disk. Sessions have the chain's time zone. */
	struct db *db; /* for workers' quick statements */
	struct db *batch; /* for jobs that may take long */
	struct db *reader; /* for users' calls */
	struct db *feed; /* for the feed, which anybody can call */
	struct db *page; /* for the member's page */
	struct db *first_page; /* for its most frequent large statement, which only reads */
	struct db *slow_page; /* for its statements that wait for a lock or take long (CR24) */
	struct db *stores; /* for store payments, since a cashier waits for them */
	struct db *orders; /* for the hosts' questions about online orders */
	struct db *callbacks; /* for the gateways' callbacks */
	struct db *
		codes; /* for its sign-in codes, so that a flood of requests for codes delays no page */

	struct http_client *client;
	struct http_server *http;
	const struct route *routes; /* of the API; a route without a method ends the table */
	struct monitor monitor;
	struct worker_group workers; /* each run() gets this struct crmd */
	bool has_failed; /* the process ends with status 1 */
};

#endif
