/* The SQL files that `tribctl db migrate` applies: the migrations NNNN_name.sql of one folder, and
 * the files of the folder `schema` beside it, which schema/order lists.
 *
 * A migration runs once. schema/ has the current definition of each function and view, and is edited
 * in place. The newest migration applies schema/, and the database records the hashes of both. Older
 * migrations apply only their own text, because their version of schema/ no longer exists. */
#ifndef TRIB_CTL_MIGRATIONS_H
#define TRIB_CTL_MIGRATIONS_H

#include <stdbool.h>
#include <stddef.h>

#include "common/core/err.h"

#define MIGRATION_HASH_BYTES 65 /* BLAKE2b-256 in hex, and NUL */

struct migration {
	int version; /* NNNN */
	char *file; /* owned; "0001_access.sql" */
	char *name; /* owned; "access" */
	char *text; /* owned */
	char hash[MIGRATION_HASH_BYTES];
};

struct schema_file {
	char *file; /* owned; "schema/common/base.sql" */
	char *text; /* owned */
};

struct migrations {
	size_t n;
	struct migration *list; /* owned; versions 1..n */
	size_t n_schema;
	struct schema_file *schema; /* owned; in the order in which they are applied */
	char schema_hash[MIGRATION_HASH_BYTES]; /* of their texts, in that order */
};

/* Load the migrations from dir, and schema/ from beside it. If dir is NULL,
 * load them from where they are installed, else from ./migrations. Returns EXIT_OK, or EXIT_FAILED
 * after an error message: there are no files, a version is missing or there twice, or a name has
 * another form. */
int MUST_CHECK migrations_load(const char *dir, struct migrations *ret);
void migrations_finish(struct migrations *m);

#endif
