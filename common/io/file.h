/* Reads small files, and writes them atomically, so that a crash never leaves a partial file. */
#ifndef TRIB_IO_FILE_H
#define TRIB_IO_FILE_H

#include <stddef.h>
#include <sys/types.h>

#include "common/core/err.h"

/* Write a temporary file and rename it to dir/name, with fsync of file and directory. On failure
 * returns ERR_IO, with errno. */
int MUST_CHECK file_write(const char *dir, const char *name, const void *data, size_t len,
			  mode_t mode);

/* Make the names in a directory durable. ERR_IO, with errno. */
int MUST_CHECK file_sync_dir(const char *dir);

/* Read at most cap bytes. ERR_NOT_FOUND, ERR_FULL (longer), ERR_IO. */
int MUST_CHECK file_read(const char *dir, const char *name, void *ret, size_t cap, size_t *ret_len);

#endif
