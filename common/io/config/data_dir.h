/* Creates and checks a daemon's data directory, and switches from root to the directory's owner. */
#ifndef TRIB_IO_DATA_DIR_H
#define TRIB_IO_DATA_DIR_H

#include <stdbool.h>

#include "common/core/err.h"

#define DATA_DIR_WHY_BYTES 512 /* as CONFIG_ERROR_BYTES */

/* Create the folder (0700) if it is missing. If the process runs as root, it permanently switches
 * to the user who owns the folder. Otherwise the service could not read the files that root creates
 * by a manual command, for example at enrolment.
 *
 * `user` is the service's own user, or NULL. If this user exists, root does not create the folder,
 * for the same reason, and gets ERR_NOT_FOUND.
 *
 * ERR_NOT_FOUND, ERR_IO, ERR_DENIED, with one sentence in why (DATA_DIR_WHY_BYTES). */
int MUST_CHECK data_dir_enter(const char *dir, const char *user, char *why);

/* Whether the folder has a file of that name. Also true if we may not look into the folder. */
bool data_dir_has(const char *dir, const char *name);

/* Check that data_dir_enter() would succeed and that the folder is then writable. Makes nothing,
 * but root becomes the folder's owner, as above. ERR_INVALID or ERR_DENIED, with a clause in why:
 * "is not writable by trib-store: /x". */
int MUST_CHECK data_dir_check(const char *dir, char *why);

/* Check that this user may make a new file or folder at that path. ERR_INVALID, as above. */
int MUST_CHECK data_dir_check_parent(const char *path, char *why);

#endif
