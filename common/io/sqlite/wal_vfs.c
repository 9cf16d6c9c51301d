/* A layer between SQLite and its default VFS. It opens all files with that VFS, writes and checks
 * the trailers of pages, and holds the WAL's new frames in a buffer:
 *
 *   BEGIN   spilled pages        commit's pages               last page   sync
 *     │     header page …        header page … header             │        │
 *     └──────── held ───────────────── held ─────────────> one write ──> fdatasync
 *
 * These invariants hold for every value of `PRAGMA synchronous`:
 *
 *   WV1  The file, overlaid with the held bytes, equals what SQLite wrote, apart from the pages'
 *        trailers. Reads and the file size reflect the held bytes.
 *   WV2  When the write of a commit's last page has succeeded, no bytes are held. So SQLite counts
 *        a transaction as committed only if all of it is in the file, and the same call reports a
 *        full disk as without this layer.
 *   WV3  If held bytes could not be written, the transaction has failed. The bytes can still be
 *        read, because SQLite may read its pages during the rollback. They are never written later,
 *        because a crash would then bring the transaction back. Each further write fails, until
 *        SQLite writes the first of the lost frames again.
 *   WV4  At most HELD_BYTES are held for a file.
 *   WV5  Each page in the database's file and in the WAL has its trailer. SQLite gets no page whose
 *        checksum is wrong. A file that has no room for trailers is not ours, and is not checked.
 *
 * SQLite appends frames one after the other: a header of 24 bytes, then the page. The header's
 * second number is not 0 in the last frame of a commit. Only new frames are held. All else is
 * written at once: the WAL's own header, pages that are written a second time in their transaction,
 * and the headers that then need new checksums. New frames begin behind all earlier ones; after a
 * rollback they do not, and are written at once, too, until they pass that point.
 */
#include "common/io/sqlite/wal_vfs.h"

#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/sqlite/damage.h"

#define MAGIC "SQLite format 3"
#define RESERVED_AT 20 /* in the first page: how many bytes of each page are reserved */
#define LOCK_PAGE (0x40000000 / PAGE_BYTES + 1) /* SQLite never writes it */
#define HELD_BYTES (127 * 1024) /* SQLite's unix VFS takes less than 128 KiB in one write */
#define NOWHERE (-1)

struct wal_file {
	sqlite3_file base; /* first, because SQLite knows the file by it */
	struct wal_file *database; /* of a WAL; the database's own file points to itself */
	const char *path; /* these four are used only in the database's own file */
	bool is_foreign; /* WV5 */
	struct wal_position written, synced; /* the ends of the last commits */
	sqlite3_int64 at; /* where in the file the held bytes belong */
	int n; /* how many are held */
	int lost; /* the error of the write that lost them (WV3); SQLITE_OK: none did */
	sqlite3_int64 end; /* of the furthest write since the WAL began anew */
	sqlite3_int64 page_at; /* where the page of the last frame header belongs, or NOWHERE */
	bool is_commit; /* that header ends a commit */
	uint8_t *held; /* HELD_BYTES, owned */
	_Alignas(8) uint8_t below[]; /* the file of SQLite's own VFS */
};

static sqlite3_vfs *below; /* SQLite's own */
static sqlite3_vfs vfs;

static struct wal_file *wal_of(sqlite3_file *f)
{
	return (struct wal_file *)f;
}

static sqlite3_file *below_of(sqlite3_file *f)
{
	return (sqlite3_file *)wal_of(f)->below;
}

static int write_below(sqlite3_file *f, const void *p, int n, sqlite3_int64 at)
{
	return below_of(f)->pMethods->xWrite(below_of(f), p, n, at);
}

static int file_traits(sqlite3_file *f)
{
	return below_of(f)->pMethods->xDeviceCharacteristics(below_of(f));
}

/* Write what is held. */
static int flush(sqlite3_file *f)
{
	struct wal_file *w = wal_of(f);

	if (w->n > 0 && w->lost == SQLITE_OK)
		w->lost = write_below(f, w->held, w->n, w->at);
	if (w->lost == SQLITE_OK)
		w->n = 0;
	return w->lost;
}

/* Hold n bytes that follow those held. */
static int hold(sqlite3_file *f, const void *p, int n, sqlite3_int64 at)
{
	struct wal_file *w = wal_of(f);

	if (w->n + n > HELD_BYTES || at != w->at + w->n) {
		int r = flush(f);

		if (r != SQLITE_OK)
			return r;
	}
	if (w->n == 0)
		w->at = at;
	memcpy(w->held + w->n, p, (size_t)n);
	w->n += n;
	return SQLITE_OK;
}

/* Where writes may harm the bytes around them, SQLite fills up sectors after a commit, and then
 * cuts its writes at their bounds. We cannot distinguish such pieces from headers, so nothing is
 * held there. */
static bool is_padded(sqlite3_file *f)
{
	return (file_traits(f) & SQLITE_IOCAP_POWERSAFE_OVERWRITE) == 0;
}

static int file_write(sqlite3_file *f, const void *p, int n, sqlite3_int64 at)
{
	static const uint8_t none[4];
	struct wal_file *w = wal_of(f);
	bool is_header = n == WAL_FRAME_HEADER_BYTES && at >= w->end && !is_padded(f);
	bool is_page = at == w->page_at && n <= HELD_BYTES;
	int r;

	if (w->lost != SQLITE_OK) {
		if (at > w->at)
			return w->lost;
		w->lost = SQLITE_OK;
		w->n = 0;
	}
	if (is_header)
		w->is_commit = memcmp((const uint8_t *)p + 4, none, sizeof(none)) != 0;
	w->page_at = is_header ? at + n : NOWHERE;
	if (at == 0 || at + n > w->end)
		w->end = at + n;
	if (is_header || is_page) {
		r = hold(f, p, n, at);
		return r == SQLITE_OK && is_page && w->is_commit ? flush(f) : r;
	}
	r = flush(f);
	return r == SQLITE_OK ? write_below(f, p, n, at) : r;
}

static int file_read(sqlite3_file *f, void *ret, int n, sqlite3_int64 at)
{
	struct wal_file *w = wal_of(f);
	sqlite3_int64 from = at > w->at ? at : w->at;
	sqlite3_int64 to = at + n < w->at + w->n ? at + n : w->at + w->n;
	int r = below_of(f)->pMethods->xRead(below_of(f), ret, n, at);

	if (from >= to || (r != SQLITE_OK && r != SQLITE_IOERR_SHORT_READ))
		return r;
	memcpy((uint8_t *)ret + (from - at), w->held + (from - w->at), (size_t)(to - from));
	return to == at + n ? SQLITE_OK : r;
}

static int file_truncate(sqlite3_file *f, sqlite3_int64 size)
{
	struct wal_file *w = wal_of(f);

	if (size < w->at + w->n)
		w->n = size > w->at ? (int)(size - w->at) : 0;
	if (w->n == 0)
		w->lost = SQLITE_OK;
	if (size < w->end)
		w->end = size;
	w->page_at = NOWHERE;
	return below_of(f)->pMethods->xTruncate(below_of(f), size);
}

/* Lost bytes do not make this fail: the write reported them, and SQLite took the transaction back.
 * It must be able to sync what was committed before, and so to empty the WAL on a full disk. */
static int file_sync(sqlite3_file *f, int flags)
{
	int r = wal_of(f)->lost == SQLITE_OK ? flush(f) : SQLITE_OK;

	if (r == SQLITE_OK)
		r = below_of(f)->pMethods->xSync(below_of(f), flags);
	if (r == SQLITE_OK)
		wal_of(f)->database->synced = wal_of(f)->database->written;
	return r;
}

static int file_size(sqlite3_file *f, sqlite3_int64 *ret)
{
	struct wal_file *w = wal_of(f);
	int r = below_of(f)->pMethods->xFileSize(below_of(f), ret);

	if (r == SQLITE_OK && w->n > 0 && *ret < w->at + w->n)
		*ret = w->at + w->n;
	return r;
}

/* What is held now belongs to no commit (WV2). */
static int file_close(sqlite3_file *f)
{
	int r = below_of(f)->pMethods->xClose(below_of(f));

	free(wal_of(f)->held);
	return r;
}

static int file_control(sqlite3_file *f, int what, void *arg)
{
	return below_of(f)->pMethods->xFileControl(below_of(f), what, arg);
}

static int file_sector_bytes(sqlite3_file *f)
{
	return below_of(f)->pMethods->xSectorSize(below_of(f));
}

static int file_lock(sqlite3_file *f, int level)
{
	return below_of(f)->pMethods->xLock(below_of(f), level);
}

static int file_unlock(sqlite3_file *f, int level)
{
	return below_of(f)->pMethods->xUnlock(below_of(f), level);
}

static int file_is_reserved(sqlite3_file *f, int *ret)
{
	return below_of(f)->pMethods->xCheckReservedLock(below_of(f), ret);
}

/* ---- trailers (WV5) ---- */

static bool is_wal(sqlite3_file *f)
{
	return wal_of(f)->database != wal_of(f);
}

/* Where in its page the byte at this offset lies. Below 0: it is part of a header of the WAL. */
static int offset_in_page(sqlite3_file *f, sqlite3_int64 at)
{
	if (!is_wal(f))
		return (int)(at % PAGE_BYTES);
	return (int)((at - WAL_HEADER_BYTES) % WAL_FRAME_BYTES) - WAL_FRAME_HEADER_BYTES;
}

static int checked_write(sqlite3_file *f, const void *p, int n, sqlite3_int64 at)
{
	static const uint8_t zeroes[PAGE_TRAILER_BYTES];
	struct wal_file *database = wal_of(f)->database;
	const uint8_t *bytes = p;
	uint8_t page[PAGE_BYTES];
	int r;

	if (n == PAGE_BYTES && offset_in_page(f, at) == 0 && !database->is_foreign) {
		if (memcmp(bytes + PAGE_DATA_BYTES, zeroes, sizeof(zeroes)) != 0)
			return SQLITE_IOERR_WRITE; /* the compensation would be wrong */
		p = memcpy(page, p, PAGE_DATA_BYTES);
		page_write_trailer(page);
	}
	if (!is_wal(f))
		return write_below(f, p, n, at);
	r = file_write(f, p, n, at);
	if (r != SQLITE_OK) {
		database->written = database->synced;
	} else if (n == WAL_FRAME_HEADER_BYTES && memcmp(bytes + 4, zeroes, 4) != 0) {
		memcpy(database->written.salt, bytes + 8, sizeof(database->written.salt));
		database->written.n_frames = (uint64_t)at / WAL_FRAME_BYTES + 1;
	}
	return r;
}

static int read_page(sqlite3_file *f, uint8_t *ret, sqlite3_int64 at)
{
	int r = file_read(f, ret, PAGE_BYTES, at);

	if (r != SQLITE_OK && r != SQLITE_IOERR_SHORT_READ)
		return r;
	switch (page_verify(ret)) {
	case PAGE_SOUND:
		break;
	case PAGE_CORRECTED:
		damage_note_correction(wal_of(f)->database->path);
		(void)write_below(f, ret, PAGE_BYTES, at); /* or the next read corrects it again */
		break;
	case PAGE_DAMAGED:
		return at == 0 && memcmp(ret, MAGIC, sizeof(MAGIC)) != 0 ? SQLITE_NOTADB :
									   SQLITE_CORRUPT;
	}
	memset(ret + PAGE_DATA_BYTES, 0, PAGE_TRAILER_BYTES);
	return SQLITE_OK;
}

bool wal_vfs_is_foreign(uint8_t first[PAGE_BYTES])
{
	return page_verify(first) == PAGE_DAMAGED && memcmp(first, MAGIC, sizeof(MAGIC)) == 0 &&
	       first[RESERVED_AT] == 0;
}

/* SQLite reads parts of the first page without a lock, and although the WAL may have a newer one.
 * So this reports no damage. SQLite reads the whole page later. */
static int read_file_header(sqlite3_file *f, uint8_t *ret)
{
	int r = file_read(f, ret, PAGE_BYTES, 0);

	if (r != SQLITE_OK && r != SQLITE_IOERR_SHORT_READ)
		memset(ret, 0, PAGE_BYTES);
	if (page_verify(ret) != PAGE_DAMAGED)
		return SQLITE_OK;
	wal_of(f)->is_foreign = wal_vfs_is_foreign(ret);
	if (!wal_of(f)->is_foreign)
		memset(ret, 0, PAGE_BYTES); /* its page size may be wrong */
	return SQLITE_OK;
}

static int checked_read(sqlite3_file *f, void *ret, int n, sqlite3_int64 at)
{
	int r, offset = offset_in_page(f, at);
	uint8_t page[PAGE_BYTES];

	if (offset < 0 || offset + n > PAGE_BYTES || wal_of(f)->database->is_foreign)
		return file_read(f, ret, n, at);
	if (n == PAGE_BYTES)
		return read_page(f, ret, at);
	r = at == offset ? read_file_header(f, page) : read_page(f, page, at - offset);
	if (r == SQLITE_OK)
		memcpy(ret, page + offset, (size_t)n);
	return r;
}

/* Version 1 has no memory mapping, which would bypass the checks. */
static const sqlite3_io_methods methods = {
	.iVersion = 1,
	.xClose = file_close,
	.xRead = checked_read,
	.xWrite = checked_write,
	.xTruncate = file_truncate,
	.xSync = file_sync,
	.xFileSize = file_size,
	.xLock = file_lock,
	.xUnlock = file_unlock,
	.xCheckReservedLock = file_is_reserved,
	.xFileControl = file_control,
	.xSectorSize = file_sector_bytes,
	.xDeviceCharacteristics = file_traits,
};

static int open_file(sqlite3_vfs *v, const char *name, sqlite3_file *f, int flags, int *ret_flags)
{
	struct wal_file *w = wal_of(f);
	int r;
	(void)v;

	if ((flags & (SQLITE_OPEN_WAL | SQLITE_OPEN_MAIN_DB)) == 0)
		return below->xOpen(below, name, f, flags, ret_flags);
	memset(w, 0, sizeof(*w));
	w->page_at = NOWHERE;
	w->database = w;
	w->path = name;
	if ((flags & SQLITE_OPEN_WAL) != 0) {
		w->database = wal_of(sqlite3_database_file_object(name));
		w->held = malloc(HELD_BYTES);
		if (w->held == NULL)
			return SQLITE_NOMEM;
	}
	r = below->xOpen(below, name, below_of(f), flags, ret_flags);
	if (r == SQLITE_OK)
		w->base.pMethods = &methods;
	else
		free(w->held);
	return r;
}

static int set_up(void)
{
	sqlite3_vfs *own = sqlite3_vfs_find(NULL);
	int r;

	if (own == NULL)
		return SQLITE_NOMEM;
	vfs = *own; /* its other functions look at nothing but this struct */
	vfs.pNext = NULL;
	vfs.zName = "trib-wal";
	vfs.szOsFile += (int)sizeof(struct wal_file);
	vfs.xOpen = open_file;
	r = sqlite3_vfs_register(&vfs, 0);
	if (r == SQLITE_OK)
		below = own;
	return r;
}

int wal_vfs_open(const char *path, int flags, sqlite3 **ret)
{
	int r = below == NULL ? set_up() : SQLITE_OK;

	if (r == SQLITE_OK)
		r = sqlite3_open_v2(path, ret, flags, vfs.zName);
	if (r == SQLITE_OK)
		r = sqlite3_exec(*ret, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA page_size = 4096",
				 NULL, NULL, NULL);
	if (r == SQLITE_OK) /* this affects only a new file */
		r = sqlite3_file_control(*ret, "main", SQLITE_FCNTL_RESERVE_BYTES,
					 &(int){ PAGE_TRAILER_BYTES });
	return r;
}

static sqlite3_file *file_of(sqlite3 *db)
{
	sqlite3_file *f = NULL;

	(void)sqlite3_file_control(db, "main", SQLITE_FCNTL_FILE_POINTER, &f);
	return f;
}

struct wal_position wal_vfs_position(sqlite3 *db)
{
	return wal_of(file_of(db))->synced;
}

int wal_vfs_check_pages(sqlite3 *db, uint32_t *page, uint32_t n)
{
	sqlite3_file *f = file_of(db);
	uint8_t bytes[PAGE_BYTES];
	sqlite3_int64 size = 0;

	(void)file_size(f, &size);
	for (; n > 0; n--, ++*page) {
		sqlite3_int64 at = (sqlite3_int64)(*page - 1) * PAGE_BYTES;

		if (at >= size || wal_of(f)->is_foreign)
			return 0;
		if (*page == LOCK_PAGE || (file_read(f, bytes, PAGE_BYTES, at) == SQLITE_OK &&
					   page_verify(bytes) == PAGE_SOUND))
			continue;
		/* An interrupted checkpoint leaves such pages, and the next one replaces them. */
		if (sqlite3_txn_state(db, "main") != SQLITE_TXN_NONE)
			break;
		if (sqlite3_wal_checkpoint(db, "main") == SQLITE_OK &&
		    read_page(f, bytes, at) != SQLITE_OK)
			return ERR_DAMAGED;
	}
	return ERR_AGAIN;
}
