/* The services that `trib-hq setup` sets up, and calls of their APIs. */
#ifndef TRIB_HQ_SETUP_SERVICES_H
#define TRIB_HQ_SETUP_SERVICES_H

#include <jansson.h>
#include <stdbool.h>

#include "common/core/err.h"

struct local_service {
	const char *unit; /* also its user, and its key in the record */
	const char *program, *package;
	const char *config, *section; /* its file in /etc/tributary */
	const char *data_dir, *listen;
	const char *identity; /* the file in data_dir that it has once it belongs to a chain */
};

extern const struct local_service local_hq, local_relay, local_store, local_online, local_crm;

/* Whether the service belongs to a chain. */
bool services_is_enrolled(const struct local_service *s);

/* Set keys in the service's file, as config_file_set() does. If that changes the file, services_start() restarts the
 * service, in this run or in a later one. ERR_IO. */
int MUST_CHECK services_configure(const struct local_service *s, const char *const *pairs);

/* Enable the service, and return when it runs with its present configuration. ERR_IO. */
int MUST_CHECK services_start(const struct local_service *s);

/* Restart the service if it is running, and its configuration has changed. ERR_IO. */
int MUST_CHECK services_refresh(const struct local_service *s);

/* Leave a token in HQ's data folder, with which our calls may propose what the administrator may not. ERR_IO. */
int MUST_CHECK services_add_token(void);
void services_remove_token(void);

/* Call a service with its administrator's token. Takes body; NULL makes the call a GET. *ret, unless ret is NULL, gets
 * the answer. ERR_EXISTS, without a message: the service has answered with the error code `harmless`. ERR_AGAIN: HQ has
 * only made a proposal. ERR_IO. */
int MUST_CHECK services_call(const struct local_service *s, const char *path, json_t *body,
			     const char *harmless, json_t **ret);

/* The answer to a GET, as a new reference: JSON's null if the answer is no JSON. NULL, without a message, if it
 * fails. */
json_t *services_poll(const struct local_service *s, const char *path);

#endif
