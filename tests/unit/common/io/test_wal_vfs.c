/* Tests the VFS layer for SQLite's write-ahead log, with SQLite itself and real files. SQLite's own
 * VFS serves as the reference for what the files must contain. */
#include <errno.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "common/io/sqlite/wal_check.h"
#include "common/io/sqlite/wal_vfs.h"

#define OPEN (SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE)

enum trouble {
	NONE,
	DISK_FULL,
	KILL
};

static struct {
	int n; /* writes so far, by both VFSs */
	int trouble_at; /* the number of the write that it befalls */
	enum trouble trouble;
} disk;

struct fixture {
	char dir[32], path[64];
	sqlite3 *db;
};

/* SQLite calls this one. No test cuts the power, so none has to wait for the disk. */
int fdatasync(int fd)
{
	(void)fd;
	return 0;
}

/* Stands in for pwrite64() in SQLite's VFS. */
static ssize_t write_to_disk(int fd, const void *p, size_t n, off_t at)
{
	disk.n++;
	if (disk.trouble == NONE || disk.n != disk.trouble_at)
		return syscall(SYS_pwrite64, fd, p, n, at);
	(void)!syscall(SYS_pwrite64, fd, p, n / 2, at);
	if (disk.trouble == KILL)
		_exit(0);
	errno = ENOSPC;
	return -1;
}

static void run(sqlite3 *db, const char *sql)
{
	char *why = NULL;

	if (sqlite3_exec(db, sql, NULL, NULL, &why) != SQLITE_OK)
		fail_msg("%s: %s", sql, why);
}

static int64_t number(sqlite3 *db, const char *sql)
{
	sqlite3_stmt *q;
	int64_t ret;

	assert_int_equal(sqlite3_prepare_v2(db, sql, -1, &q, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_step(q), SQLITE_ROW);
	ret = sqlite3_column_int64(q, 0);
	assert_int_equal(sqlite3_finalize(q), SQLITE_OK);
	return ret;
}

static void remove_files(const char *path)
{
	static const char *const ends[] = { "", "-wal", "-shm", "-journal", "-corrected" };
	char name[96];

	for (size_t i = 0; i < 5; i++) {
		snprintf(name, sizeof(name), "%s%s", path, ends[i]);
		unlink(name);
	}
}

static int setup(void **state)
{
	struct fixture *f = calloc(1, sizeof(*f));
	sqlite3_vfs *own = sqlite3_vfs_find(NULL);

	assert_int_equal(own->xSetSystemCall(own, "pwrite64",
					     (sqlite3_syscall_ptr)(uintptr_t)write_to_disk),
			 SQLITE_OK);
	snprintf(f->dir, sizeof(f->dir), "/tmp/trib.XXXXXX");
	assert_non_null(mkdtemp(f->dir));
	snprintf(f->path, sizeof(f->path), "%s/db", f->dir);
	sqlite3_test_control(SQLITE_TESTCTRL_PRNG_SEED, 1, NULL); /* for the WAL's salt */
	assert_int_equal(wal_vfs_open(f->path, OPEN, &f->db), SQLITE_OK);
	run(f->db, "PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL;"
		   "CREATE TABLE t(id INTEGER PRIMARY KEY, b BLOB)");
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	disk.trouble = NONE;
	sqlite3_close(f->db);
	remove_files(f->path);
	rmdir(f->dir);
	free(f);
	return 0;
}

static void copy(const char *from, const char *to, const char *end)
{
	char name[96], buffer[65536];
	FILE *in, *out;
	size_t n;

	snprintf(name, sizeof(name), "%s%s", from, end);
	in = fopen(name, "rb");
	assert_non_null(in);
	snprintf(name, sizeof(name), "%s%s", to, end);
	out = fopen(name, "wb");
	assert_non_null(out);
	while ((n = fread(buffer, 1, sizeof(buffer), in)) > 0)
		assert_int_equal(fwrite(buffer, 1, n, out), n);
	fclose(in);
	fclose(out);
}

/* Open what the files hold now with SQLite's own VFS, as after kill -9, and ask for a number. */
static int64_t after_kill(const struct fixture *f, const char *sql)
{
	char path[64];
	sqlite3 *db;
	int64_t ret;

	snprintf(path, sizeof(path), "%s/copy", f->dir);
	copy(f->path, path, "");
	copy(f->path, path, "-wal");
	assert_int_equal(sqlite3_open_v2(path, &db, OPEN, NULL), SQLITE_OK);
	assert_int_equal(number(db, "SELECT count(*) FROM pragma_integrity_check "
				    "WHERE integrity_check = 'ok'"),
			 1);
	ret = number(db, sql);
	sqlite3_close(db);
	remove_files(path);
	return ret;
}

#define COUNT "SELECT count(*) FROM t"
#define ADD_20_PAGES                                                                \
	"WITH RECURSIVE n(i) AS (VALUES(1) UNION ALL SELECT i + 1 FROM n LIMIT 20)" \
	"INSERT INTO t(b) SELECT zeroblob(4000) FROM n;"

static void commit_is_one_write(void **state)
{
	struct fixture *f = *state;

	disk.n = 0;
	run(f->db, ADD_20_PAGES);
	assert_int_equal(disk.n, 1);
}

static void committed_is_in_the_file_whatever_is_synced(void **state)
{
	struct fixture *f = *state;
	static const char *const modes[] = { "PRAGMA synchronous = OFF",
					     "PRAGMA synchronous = NORMAL",
					     "PRAGMA synchronous = FULL",
					     "PRAGMA synchronous = EXTRA" };

	for (int i = 0; i < 4; i++) {
		run(f->db, modes[i]);
		run(f->db, ADD_20_PAGES);
		assert_int_equal(after_kill(f, COUNT), 20 * (i + 1));
		run(f->db, "PRAGMA wal_checkpoint");
		assert_int_equal(after_kill(f, COUNT), 20 * (i + 1));
	}
}

static void held_pages_are_read(void **state)
{
	struct fixture *f = *state;

	run(f->db, "PRAGMA cache_size = 5; BEGIN;" ADD_20_PAGES);
	disk.n = 0;
	run(f->db, "UPDATE t SET b = randomblob(4000)");
	assert_int_equal(number(f->db, "SELECT count(DISTINCT b) FROM t"), 20);
	assert_int_equal(after_kill(f, COUNT), 0);
	run(f->db, "COMMIT");
	assert_int_equal(after_kill(f, "SELECT count(DISTINCT b) FROM t"), 20);
	run(f->db, "BEGIN; SAVEPOINT s; DELETE FROM t WHERE id > 3; UPDATE t SET b = 1;"
		   "ROLLBACK TO s");
	assert_int_equal(number(f->db, "SELECT count(DISTINCT b) FROM t"), 20);
	run(f->db, "COMMIT");
	assert_int_equal(number(f->db, "SELECT count(DISTINCT b) FROM t"), 20);
}

static void rollback_leaves_nothing(void **state)
{
	struct fixture *f = *state;

	run(f->db, "PRAGMA cache_size = 5; INSERT INTO t VALUES(1, 'kept')");
	run(f->db, "BEGIN;" ADD_20_PAGES "ROLLBACK");
	assert_int_equal(number(f->db, COUNT), 1);
	run(f->db, "INSERT INTO t VALUES(2, 'kept')");
	assert_int_equal(number(f->db, COUNT), 2);
	assert_int_equal(after_kill(f, COUNT), 2);
}

static void close_drops_what_is_not_committed(void **state)
{
	struct fixture *f = *state;

	run(f->db, "INSERT INTO t VALUES(1, 'kept'); PRAGMA cache_size = 5; BEGIN;" ADD_20_PAGES);
	assert_int_equal(sqlite3_close(f->db), SQLITE_OK);
	assert_int_equal(wal_vfs_open(f->path, OPEN, &f->db), SQLITE_OK);
	assert_int_equal(number(f->db, COUNT), 1);
}

static void full_disk_fails_the_commit_for_good(void **state)
{
	struct fixture *f = *state;

	run(f->db, "INSERT INTO t VALUES(1, 'kept'); BEGIN;" ADD_20_PAGES);
	disk.trouble = DISK_FULL;
	disk.trouble_at = disk.n + 1;
	assert_int_equal(sqlite3_exec(f->db, "COMMIT", NULL, NULL, NULL), SQLITE_FULL);
	assert_int_equal(disk.n, disk.trouble_at);
	assert_int_equal(number(f->db, COUNT), 1);
	assert_int_equal(number(f->db, "PRAGMA wal_checkpoint"), 0); /* not busy */
	assert_int_equal(sqlite3_errcode(f->db), SQLITE_OK);
	assert_int_equal(after_kill(f, COUNT), 1);
	run(f->db, "INSERT INTO t VALUES(2, 'kept')");
	assert_int_equal(after_kill(f, COUNT), 2);
}

static void full_disk_fails_a_statement_whose_pages_do_not_fit(void **state)
{
	struct fixture *f = *state;

	run(f->db, "INSERT INTO t VALUES(1, 'kept'); PRAGMA cache_size = 5; BEGIN");
	disk.trouble = DISK_FULL;
	disk.trouble_at = disk.n + 1;
	assert_int_equal(sqlite3_exec(f->db, ADD_20_PAGES ADD_20_PAGES, NULL, NULL, NULL),
			 SQLITE_FULL);
	assert_true(sqlite3_get_autocommit(f->db)); /* rolled back */
	assert_int_equal(number(f->db, COUNT), 1);
	run(f->db, "INSERT INTO t VALUES(2, 'kept')");
	assert_int_equal(after_kill(f, COUNT), 2);
}

static void nobody_else_can_open_it(void **state)
{
	struct fixture *f = *state;
	sqlite3 *other;

	run(f->db, "INSERT INTO t VALUES(1, 'kept')");
	assert_int_equal(sqlite3_open_v2(f->path, &other, OPEN, NULL), SQLITE_OK);
	assert_int_equal(sqlite3_exec(other, COUNT, NULL, NULL, NULL), SQLITE_BUSY);
	sqlite3_close(other);
}

/* ---- chance ---- */

static uint32_t prng(uint32_t *seed, uint32_t sides)
{
	*seed = *seed * 1664525 + 1013904223;
	return (*seed >> 8) % sides;
}

/* Some versions of SQLite, 3.40 too, lose a commit in a crash if it wrote pages, rolled them back to a
 * savepoint and wrote others. So only the test that compares files takes the steps with savepoints. */
static const char *const steps[] = {
	ADD_20_PAGES,
	"UPDATE t SET b = zeroblob(length(b) % 4000 + 50) WHERE id % 3 = 1",
	"DELETE FROM t WHERE id % 5 = 2 AND id > 1000",
	"SAVEPOINT s; UPDATE t SET b = zeroblob(3000) WHERE id % 2 = 1; ROLLBACK TO s",
	"SAVEPOINT s; DELETE FROM t WHERE id % 7 = 2 AND id > 1000; RELEASE s",
};
#define ALL_STEPS 5
#define PLAIN_STEPS 3

/* Run a statement that may only fail because of a full disk. */
static bool try_run(sqlite3 *db, const char *sql)
{
	int r = sqlite3_exec(db, sql, NULL, NULL, NULL);

	if (r != SQLITE_OK && r != SQLITE_FULL)
		fail_msg("%s: %s", sql, sqlite3_errmsg(db));
	return r == SQLITE_OK;
}

/* One transaction of several steps that takes the next id, too. Returns whether it is committed. */
static bool transact(sqlite3 *db, uint32_t *seed, uint32_t n_steps, int id)
{
	char add[64];
	uint32_t n = prng(seed, 6);

	snprintf(add, sizeof(add), "INSERT INTO done VALUES(%d)", id);
	if (!try_run(db, "BEGIN") || !try_run(db, add))
		goto fail;
	for (uint32_t i = 0; i < n; i++) {
		if (!try_run(db, steps[prng(seed, n_steps)]))
			goto fail;
	}
	if (try_run(db, prng(seed, 5) == 0 ? "ROLLBACK" : "COMMIT"))
		return number(db, "SELECT coalesce(max(id), 0) FROM done") == id;
fail:
	if (!sqlite3_get_autocommit(db))
		run(db, "ROLLBACK");
	return false;
}

static void begin_chance(sqlite3 *db, uint32_t seed)
{
	run(db, "PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL;"
		"PRAGMA journal_size_limit = 200000;"
		"PRAGMA wal_autocheckpoint = 100; CREATE TABLE IF NOT EXISTS done(id INTEGER);"
		"INSERT OR IGNORE INTO t VALUES(1000, NULL)");
	run(db, seed % 2 == 0 ? "PRAGMA cache_size = 8" : "PRAGMA cache_size = 200");
	run(db, seed % 4 < 2 ? "PRAGMA synchronous = NORMAL" : "PRAGMA synchronous = FULL");
}

static void maybe_checkpoint(sqlite3 *db, uint32_t *seed)
{
	static const char *const ways[] = { "PRAGMA wal_checkpoint",
					    "PRAGMA wal_checkpoint(RESTART)",
					    "PRAGMA wal_checkpoint(TRUNCATE)" };
	uint32_t way = prng(seed, 12);

	if (way < 3)
		(void)try_run(db, ways[way]);
}

/* A number that stands for a WAL's bytes, without the pages' trailers. */
static uint64_t sum_of(const char *path, const char *end)
{
	char name[96];
	uint64_t sum = 14695981039346656037u;
	FILE *f;
	int c;

	snprintf(name, sizeof(name), "%s%s", path, end);
	f = fopen(name, "rb");
	assert_non_null(f);
	for (long at = -WAL_HEADER_BYTES; (c = getc_unlocked(f)) != EOF; at++) {
		if (at % WAL_FRAME_BYTES < WAL_FRAME_BYTES - PAGE_TRAILER_BYTES)
			sum = (sum ^ (uint64_t)c) * 1099511628211u;
	}
	fclose(f);
	return sum;
}

#define TRANSACTIONS 40

/* Note the WAL's bytes after each commit. Both runs of a seed get the same salts from SQLite. */
static void play(sqlite3 *db, const char *path, uint32_t seed, uint64_t ret[TRANSACTIONS])
{
	sqlite3_test_control(SQLITE_TESTCTRL_PRNG_SEED, (int)seed + 1, NULL);
	begin_chance(db, seed);
	for (int i = 0; i < TRANSACTIONS; i++) {
		maybe_checkpoint(db, &seed);
		ret[i] = transact(db, &seed, ALL_STEPS, i + 1) ? sum_of(path, "-wal") : 0;
	}
}

static void files_are_as_without_the_layer(void **state)
{
	struct fixture *f = *state;
	uint64_t ours[TRANSACTIONS], theirs[TRANSACTIONS];
	char path[64];
	sqlite3 *db;

	snprintf(path, sizeof(path), "%s/other", f->dir);
	for (uint32_t seed = 0; seed < 4; seed++) {
		print_message("# seed %u\n", seed);
		for (int i = 0; i < 2; i++) {
			remove_files(path);
			assert_int_equal(i == 0 ? sqlite3_open_v2(path, &db, OPEN, NULL) :
						  wal_vfs_open(path, OPEN, &db),
					 SQLITE_OK);
			sqlite3_file_control(db, "main", SQLITE_FCNTL_RESERVE_BYTES,
					     &(int){ PAGE_TRAILER_BYTES });
			run(db, "CREATE TABLE t(id INTEGER PRIMARY KEY, b BLOB)");
			play(db, path, seed, i == 0 ? theirs : ours);
			sqlite3_close(db);
		}
		assert_memory_equal(ours, theirs, sizeof(ours));
	}
	remove_files(path);
}

/* Fail each write of a run in turn: just what was reported as committed is there. */
static void any_failing_write_fails_its_transaction(void **state)
{
	struct fixture *f = *state;

	begin_chance(f->db, 0);
	for (int at = 1, id = 0, before = 0; at <= 30; at++) {
		uint32_t seed = (uint32_t)at;
		bool is_done;

		disk.trouble = DISK_FULL;
		disk.trouble_at = disk.n + 1 + at % 7;
		for (int i = 0; i < 3; i++) {
			maybe_checkpoint(f->db, &seed);
			is_done = transact(f->db, &seed, PLAIN_STEPS, ++id);
			before += is_done;
			assert_int_equal(number(f->db, "SELECT count(*) FROM done"), before);
		}
		disk.trouble = NONE;
		assert_int_equal(after_kill(f, "SELECT count(*) FROM done"), before);
	}
}

/* Make four transactions, and count in *done those that are committed. */
static void play_until_killed(struct fixture *f, uint32_t seed, int at, int *done)
{
	if (wal_vfs_open(f->path, OPEN, &f->db) != SQLITE_OK)
		_exit(1);
	begin_chance(f->db, seed);
	disk.trouble = KILL;
	disk.trouble_at = disk.n + at;
	for (int i = 0; i < 4; i++) {
		maybe_checkpoint(f->db, &seed);
		*done += transact(f->db, &seed, PLAIN_STEPS, *done + 1);
	}
	_exit(2);
}

/* End a process in the middle of each write in turn: nothing that it saw committed is lost. */
static void kill_at_any_write_loses_no_commit(void **state)
{
	struct fixture *f = *state;
	int *done = mmap(NULL, sizeof(*done), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS,
			 -1, 0);
	int status = 0;

	assert_ptr_not_equal(done, MAP_FAILED);
	for (int at = 1; WEXITSTATUS(status) == 0; at++) {
		pid_t pid;

		run(f->db, "DROP TABLE IF EXISTS done; DELETE FROM t");
		assert_int_equal(sqlite3_close(f->db), SQLITE_OK);
		*done = 0;
		pid = fork();
		if (pid == 0)
			play_until_killed(f, 8, at, done);
		assert_int_equal(waitpid(pid, &status, 0), pid);
		assert_true(WIFEXITED(status));
		assert_int_not_equal(WEXITSTATUS(status), 1);
		/* The commit that it was killed at may be there, or not. */
		assert_in_range(after_kill(f, "SELECT count(*) FROM done"), *done, *done + 1);
		assert_int_equal(wal_vfs_open(f->path, OPEN, &f->db), SQLITE_OK);
	}
	munmap(done, sizeof(*done));
}

/* ---- damage ---- */

static void one_wrong_bit_of_a_page_is_corrected_and_two_are_found(void **state)
{
	uint8_t right[PAGE_BYTES] = "mostly zeroes", page[PAGE_BYTES];
	(void)state;

	page_write_trailer(right);
	for (unsigned bit = 0; bit < PAGE_BYTES * 8; bit += bit < PAGE_DATA_BYTES * 8 ? 85 : 1) {
		memcpy(page, right, sizeof(page));
		page[bit / 8] ^= (uint8_t)(1 << bit % 8);
		assert_int_equal(page_verify(page), PAGE_CORRECTED);
		assert_memory_equal(page, right, sizeof(page));
		page[bit / 8 % PAGE_DATA_BYTES] ^= (uint8_t)(1 << bit % 8);
		page[(bit / 8 + 8) % PAGE_DATA_BYTES] ^= (uint8_t)(1 << bit % 8);
		assert_int_equal(page_verify(page), PAGE_DAMAGED);
	}
	memset(page, 0, sizeof(page));
	assert_int_equal(page_verify(page), PAGE_DAMAGED);
}

/* Check a copy of the WAL, in which the byte at this offset has wrong bits. */
static int check_changed(const struct fixture *f, uint64_t at, int bits, struct wal_position synced)
{
	char path[64], name[96];
	FILE *file;
	int r, byte;

	snprintf(path, sizeof(path), "%s/copy", f->dir);
	snprintf(name, sizeof(name), "%s-wal", path);
	copy(f->path, path, "-wal");
	file = fopen(name, "r+b");
	assert_non_null(file);
	assert_int_equal(fseek(file, (long)at, SEEK_SET), 0);
	byte = getc(file);
	assert_int_equal(fseek(file, (long)at, SEEK_SET), 0);
	putc(byte ^ bits, file);
	fclose(file);
	r = wal_check(path, synced);
	if (r == 0 && synced.n_frames > 0)
		assert_true(sum_of(path, "-wal") == sum_of(f->path, "-wal"));
	remove_files(path);
	return r;
}

static void a_wrong_frame_is_damage_only_if_it_was_durable(void **state)
{
	const struct wal_position unknown = { 0 };
	struct fixture *f = *state;
	struct wal_position end;

	run(f->db, "INSERT INTO t VALUES(1, 'a'); INSERT INTO t VALUES(2, 'b')");
	end = wal_vfs_position(f->db);
	assert_int_equal(check_changed(f, 1000, 3, unknown), ERR_DAMAGED);
	assert_int_equal(check_changed(f, end.n_frames * WAL_FRAME_BYTES, 3, unknown), 0);
	assert_int_equal(check_changed(f, end.n_frames * WAL_FRAME_BYTES, 3, end), ERR_DAMAGED);
	assert_int_equal(check_changed(f, end.n_frames * WAL_FRAME_BYTES, 1, end), 0);
}

static void a_commit_that_lacks_only_its_last_trailer_is_dropped(void **state)
{
	struct fixture *f = *state;
	char path[64], name[96];
	sqlite3 *db;
	off_t end;

	run(f->db, "INSERT INTO t VALUES(1, 'a'); INSERT INTO t VALUES(2, 'b')");
	end = (off_t)(WAL_HEADER_BYTES + wal_vfs_position(f->db).n_frames * WAL_FRAME_BYTES);
	snprintf(path, sizeof(path), "%s/copy", f->dir);
	snprintf(name, sizeof(name), "%s-wal", path);
	copy(f->path, path, "");
	copy(f->path, path, "-wal");
	assert_int_equal(truncate(name, end - PAGE_TRAILER_BYTES), 0);
	assert_int_equal(truncate(name, end), 0);
	assert_int_equal(wal_check(path, (struct wal_position){ 0 }), 0);
	assert_int_equal(wal_vfs_open(path, SQLITE_OPEN_READWRITE, &db), SQLITE_OK);
	run(db, "DELETE FROM t");
	assert_int_equal(sqlite3_changes(db), 1);
	sqlite3_close(db);
	remove_files(path);
}

static void a_wrong_bit_of_a_header_is_corrected_or_found(void **state)
{
	struct fixture *f = *state;
	unsigned n_corrected = 0;

	for (unsigned bit = 0; bit < 8 * (WAL_HEADER_BYTES + WAL_FRAME_HEADER_BYTES); bit++)
		n_corrected += check_changed(f, bit / 8, 1 << bit % 8, wal_vfs_position(f->db)) ==
			       0;
	assert_in_range(n_corrected, 400, 448);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, setup, teardown)
	const struct CMUnitTest tests[] = {
		TEST(commit_is_one_write),
		TEST(committed_is_in_the_file_whatever_is_synced),
		TEST(held_pages_are_read),
		TEST(rollback_leaves_nothing),
		TEST(close_drops_what_is_not_committed),
		TEST(full_disk_fails_the_commit_for_good),
		TEST(full_disk_fails_a_statement_whose_pages_do_not_fit),
		TEST(nobody_else_can_open_it),
		TEST(one_wrong_bit_of_a_page_is_corrected_and_two_are_found),
		TEST(a_wrong_frame_is_damage_only_if_it_was_durable),
		TEST(a_commit_that_lacks_only_its_last_trailer_is_dropped),
		TEST(a_wrong_bit_of_a_header_is_corrected_or_found),
		TEST(files_are_as_without_the_layer),
		TEST(any_failing_write_fails_its_transaction),
		TEST(kill_at_any_write_loses_no_commit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
