/* Puts the forms that users have saved in force. docs/internals/payments/settings.md has the design.
 *
 * Invariants
 *   PV1 A secret leaves trib-crm only sealed, or towards its provider.
 *   PV2 A stored secret goes only to the address with which it was approved.
 *   PV3 A replaced merchant keeps its keys, so its payments can still be queried and refunded. */
#ifndef TRIB_CRM_SETTINGS_H
#define TRIB_CRM_SETTINGS_H

#include "crm/io/crmd.h"
#include "crm/io/settings/forms.h"

/* Check the keys of a configuration that forms can set. ERR_INVALID, with a line in err (CONFIG_ERROR_BYTES). */
int MUST_CHECK settings_check_config(const struct config *c, char *err);

/* Read the saved forms, and lay them over d->config. A failure is explained on stderr. */
int MUST_CHECK settings_load(struct crmd *d);

/* Return a new object with the values in force, including secrets. Until a form is saved, they come from crm.conf and
 * the key files. */
json_t *settings_present(const struct crmd *d, const char *name);

/* The version of a saved record, or 0. */
json_int_t settings_version(const char *name);

/* Return a new record that follows the saved one. It shares `values`. */
json_t *settings_new_record(const char *name, json_t *values);

/* Whether this is the name of a further merchant whose number is now the chain's. */
bool settings_is_chains_merchant(const struct crmd *d, const char *name);

/* Check what form_merge() cannot know: other merchants, and unless `is_test`, the rest of the configuration. The
 * result's `en` is NULL if all is well; its texts are valid until the next call. */
struct form_mistake settings_check(const struct crmd *d, const char *name, const json_t *values,
				   bool is_test);

/* Write a record, and put it in force. Borrows it. ERR_INVALID: it does not fit the configuration. ERR_IO. */
int MUST_CHECK settings_save(struct crmd *d, const char *name, json_t *record);

#endif
