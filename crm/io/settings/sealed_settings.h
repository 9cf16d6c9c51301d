/* Seals settings for this trib-crm, and keeps a sealed copy of each saved record in the database.
 *
 * Of a file and its copy, the higher version wins. So a standby that takes over gets the settings, and so does a data
 * folder or a database from an older backup. */
#ifndef TRIB_CRM_SEALED_SETTINGS_H
#define TRIB_CRM_SEALED_SETTINGS_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Each has its own key, so that nobody can store a proposal as a copy, and so skip its approval. */
enum seal_purpose {
	SEAL_PROPOSAL = 1,
	SEAL_COPY = 2,
};

/* Return a new string of hex digits. */
json_t *sealed_settings_seal(enum seal_purpose purpose, const char *name, const json_t *record);

/* Return a new record; NULL unless our key has sealed it for this purpose and name. */
json_t *sealed_settings_open(enum seal_purpose purpose, const char *name, const char *hex);

/* Compare files and copies now, and then once a minute. */
void sealed_settings_start(struct crmd *d);

/* Write the copies that the database may lack. done() runs as that of db_query(). */
void sealed_settings_copy(struct crmd *d, db_callback done, void *ctx);

#endif
