/* Holds the settings that users have saved in the console. Each form, and each further merchant, is one file of the
 * folder `settings`, so that an address and its secret change together:
 *
 *   {"version": 3, "replaces": 2, "values": {"mail_url": "smtps://…", "mail_secret": "…"}}
 *
 * A record never changes, and stays in memory until the process ends, because calls under way borrow its texts. */
#ifndef TRIB_CRM_SAVED_SETTINGS_H
#define TRIB_CRM_SAVED_SETTINGS_H

#include <jansson.h>
#include <stdbool.h>

#include "common/core/err.h"

#define SETTINGS_NAME_BYTES 48

/* Read the files that have not been read yet. ERR_INVALID or ERR_IO, after a line in the log. */
int saved_settings_load(const char *data_dir);

/* Return the records by their names, such as "sms" or "alipay-2088…"; borrowed. */
json_t *saved_settings_all(void);

/* Return a record's values, which are strings; or NULL. */
json_t *saved_settings_values(const char *name);

/* Write a record durably, in place of the one with that name. Takes `record`. ERR_INVALID, ERR_IO. */
int MUST_CHECK saved_settings_put(const char *data_dir, const char *name, json_t *record);

#endif
