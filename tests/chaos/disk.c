/* A library to preload into a daemon: it plays a disk that is slow, or that loses power.
 *
 * TRIB_SLOW names a file with a number of milliseconds: each fsync takes so much longer.
 *
 * TRIB_POWER names a folder. There we keep a file for each inode, with the old and new bytes of all
 * writes since its last fsync. After kill -9, chaos_power.py undoes some of these writes, as a power
 * cut does. */
#include <dlfcn.h>
#include <fcntl.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <sys/uio.h>
#include <unistd.h>

#include "common/io/xalloc.h"

/* One write. In the file n_old old bytes and n_new new bytes follow it. */
struct record {
	uint64_t at, old_size, new_size, n_old, n_new;
};

static void take_time(void)
{
	const char *path = getenv("TRIB_SLOW");
	char text[16] = "";
	int fd = path != NULL ? open(path, O_RDONLY | O_CLOEXEC) : -1;

	if (fd < 0)
		return;
	if (read(fd, text, sizeof(text) - 1) > 0)
		(void)poll(NULL, 0, atoi(text));
	close(fd);
}

/* Open the file that keeps the writes to st that are not fsynced yet. -1: we keep none. */
static int open_kept(const struct stat *st, int flags)
{
	const char *folder = getenv("TRIB_POWER");
	char path[256];

	if (folder == NULL || !S_ISREG(st->st_mode))
		return -1;
	snprintf(path, sizeof(path), "%s/%llu", folder, (unsigned long long)st->st_ino);
	return open(path, flags | O_WRONLY | O_CLOEXEC, 0600);
}

/* Record a write before it is done: the bytes [at, end) of fd become the n bytes at p, and the file
 * gets new_size bytes. */
static void keep(int fd, uint64_t at, uint64_t end, const void *p, size_t n, uint64_t new_size)
{
	struct record r = { .at = at, .new_size = new_size, .n_new = n };
	struct iovec parts[3] = { { &r, sizeof(r) }, { NULL, 0 }, { (void *)(uintptr_t)p, n } };
	struct stat st;
	ssize_t had;
	int kept;

	if (fstat(fd, &st) < 0 || (kept = open_kept(&st, O_CREAT | O_APPEND)) < 0)
		return;
	r.old_size = (uint64_t)st.st_size;
	if (end > r.old_size)
		end = r.old_size;
	if (end > at) {
		parts[1].iov_base = xmalloc(end - at);
		had = pread(fd, parts[1].iov_base, end - at, (off_t)at);
		if (had != (ssize_t)(end - at))
			goto done; /* write-only, so it is no database */
		r.n_old = parts[1].iov_len = end - at;
	}
	if (r.new_size < r.old_size && n > 0)
		r.new_size = r.old_size;
	if (writev(kept, parts, 3) != (ssize_t)(sizeof(r) + r.n_old + n))
		abort();
done:
	free(parts[1].iov_base);
	close(kept);
}

ssize_t pwrite64(int fd, const void *p, size_t n, off64_t at)
{
	ssize_t (*real)(int, const void *, size_t, off64_t);

	keep(fd, (uint64_t)at, (uint64_t)at + n, p, n, (uint64_t)at + n);
	*(void **)&real = dlsym(RTLD_NEXT, "pwrite64");
	return real(fd, p, n, at);
}

int ftruncate64(int fd, off64_t size)
{
	int (*real)(int, off64_t);

	keep(fd, (uint64_t)size, UINT64_MAX, NULL, 0, (uint64_t)size);
	*(void **)&real = dlsym(RTLD_NEXT, "ftruncate64");
	return real(fd, size);
}

int unlink(const char *path)
{
	int (*real)(const char *);
	struct stat st;
	int kept = stat(path, &st) == 0 ? open_kept(&st, O_TRUNC) : -1;

	if (kept >= 0)
		close(kept); /* a new file may get the same inode number */
	*(void **)&real = dlsym(RTLD_NEXT, "unlink");
	return real(path);
}

static int sync_with(const char *name, int fd)
{
	int (*real)(int);
	struct stat st;
	int kept, r;

	take_time();
	*(void **)&real = dlsym(RTLD_NEXT, name);
	r = real(fd);
	kept = r == 0 && fstat(fd, &st) == 0 ? open_kept(&st, O_TRUNC) : -1;
	if (kept >= 0)
		close(kept);
	return r;
}

int fdatasync(int fd)
{
	return sync_with("fdatasync", fd);
}

int fsync(int fd)
{
	return sync_with("fsync", fd);
}
