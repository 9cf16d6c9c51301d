/* Runs a function as the Unix user who owns a daemon's data folder.
 *
 * That user may have put anything into the folder, such as a link to one of root's secrets, or a
 * pipe that blocks its reader. So root never reads the folder itself. It starts a child process
 * that becomes the owner and cannot become root again. */
#ifndef TRIB_CTL_AS_OWNER_H
#define TRIB_CTL_AS_OWNER_H

#include <jansson.h>

#define AS_OWNER_PATIENCE_MS 60000 /* longer than all waits of the doctor together */

/* Run work(ctx) in a child process that has become the owner of dir, and return its result, whose
 * reference is the caller's. If dir is NULL, the child stays the present user. Returns NULL if the
 * child ended without a result, or took longer than AS_OWNER_PATIENCE_MS. */
json_t *as_owner(const char *dir, json_t *(*work)(void *ctx), void *ctx);

#endif
