/* A copy in memory of the console's page, bundles and libraries. A package replaces these files
 * while HQ runs, and the operator restarts HQ only later. Until then HQ serves the copy, because the
 * new page may need calls that this program lacks (CS5). */
#ifndef TRIB_IO_CONSOLE_COPY_H
#define TRIB_IO_CONSOLE_COPY_H

#include <stdbool.h>
#include <stddef.h>

struct console_copy;

/* Read the files of the console's folder. Of the bundles and libraries it reads only the compressed
 * form, which each browser accepts. A file that cannot be read is left out. */
struct console_copy *console_copy_create(const char *dir);
void console_copy_destroy(struct console_copy *copy);

/* The bytes of a file such as "/index.html", which the copy owns. NULL: the file is to be read from
 * the folder, because the folder has this program's version, or the copy is NULL or lacks the file. */
const char *console_copy_find(const struct console_copy *copy, const char *path, size_t *ret_len);

#endif
