/* The format is that of "The Write-Ahead Log" in SQLite's "Database File Format":
 *
 *   header   16 other bytes │ salt │ checksum
 *   frame    page number, commit size │ salt │ checksum │ page
 *
 * Each checksum continues the one before it. Frames with another salt are left from an earlier use
 * of the file. */
#include "common/io/sqlite/wal_check.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/sqlite/damage.h"

#define UNUSED_PAGE 0x3fffffffu /* beyond the end of any of our files */

struct header {
	uint32_t other[4], salt[2], sum[2];
};

struct frame {
	uint32_t page_no, commit_size, salt[2], sum[2];
	uint32_t page[PAGE_BYTES / 4];
};

struct wal {
	const char *path; /* of the database */
	int fd;
	uint64_t n_frames;
	int64_t corrected_at; /* the first header or frame that was corrected; or INT64_MAX */
	struct header header;
	struct frame frame;
	uint32_t before[2]; /* the checksum that `frame` continues */
};

static void add(uint32_t sum[2], const void *p, size_t n_bytes)
{
	uint32_t s0 = ntohl(sum[0]), s1 = ntohl(sum[1]);
	const uint32_t *words = p;

	for (size_t i = 0; i < n_bytes / 4; i += 2) {
		s0 += words[i] + s1;
		s1 += words[i + 1] + s0;
	}
	sum[0] = htonl(s0);
	sum[1] = htonl(s1);
}

static void add_frame(uint32_t sum[2], const struct frame *f)
{
	add(sum, f, 8);
	add(sum, f->page, PAGE_BYTES);
}

static bool is_header_sound(const struct wal *w)
{
	uint32_t sum[2] = { 0, 0 };

	add(sum, &w->header, 24);
	return ntohl(w->header.other[2]) == PAGE_BYTES && memcmp(sum, w->header.sum, 8) == 0;
}

static bool is_frame_sound(const struct wal *w)
{
	uint32_t sum[2] = { w->before[0], w->before[1] };

	if (memcmp(w->frame.salt, w->header.salt, 8) != 0)
		return false;
	add_frame(sum, &w->frame);
	return memcmp(sum, w->frame.sum, 8) == 0;
}

/* Flip the only bit of p that makes it sound. SQLite's checksum is weak, so several may do. */
static bool correct(struct wal *w, void *p, unsigned n_bytes, bool (*is_sound)(const struct wal *))
{
	unsigned n_found = 0, found = 0;
	uint8_t *bytes = p;

	for (unsigned i = 0; i < n_bytes * 8; i++) {
		bytes[i / 8] ^= (uint8_t)(1 << i % 8);
		if (is_sound(w)) {
			n_found++;
			found = i;
		}
		bytes[i / 8] ^= (uint8_t)(1 << i % 8);
	}
	if (n_found == 1)
		bytes[found / 8] ^= (uint8_t)(1 << found % 8);
	return n_found == 1;
}

static bool write_corrected(struct wal *w, const void *p, size_t n, off_t at)
{
	if (at < w->corrected_at)
		w->corrected_at = at;
	return pwrite(w->fd, p, n, at) == (ssize_t)n;
}

static off_t offset_of(uint64_t frame)
{
	return (off_t)(WAL_HEADER_BYTES + frame * WAL_FRAME_BYTES);
}

/* Read frame i, after frame i - 1. A frame that the disk cannot read is all zeroes. */
static void read_frame(struct wal *w, uint64_t i)
{
	memcpy(w->before, i == 0 ? w->header.sum : w->frame.sum, 8);
	if (pread(w->fd, &w->frame, WAL_FRAME_BYTES, offset_of(i)) != WAL_FRAME_BYTES)
		memset(&w->frame, 0, sizeof(w->frame));
}

static bool correct_frame(struct wal *w, uint64_t i)
{
	enum page_state page = page_verify((uint8_t *)w->frame.page);
	bool is_right = page == PAGE_SOUND ?
				correct(w, &w->frame, WAL_FRAME_HEADER_BYTES, is_frame_sound) :
				is_frame_sound(w);

	return is_right && write_corrected(w, &w->frame, WAL_FRAME_BYTES, offset_of(i));
}

/* Returns how many frames were durable once, and in *ret_sound how many SQLite accepts. A commit
 * was durable if a frame continues it, because the next transaction begins after the sync. */
static uint64_t count_frames(struct wal *w, struct wal_position synced, uint64_t *ret_sound)
{
	uint64_t n_durable = memcmp(synced.salt, w->header.salt, 8) == 0 ? synced.n_frames : 0;
	bool follows_commit = false;

	*ret_sound = 0;
	for (uint64_t i = 0; i < w->n_frames; i++) {
		bool is_sound;

		read_frame(w, i);
		is_sound = is_frame_sound(w) || (i == *ret_sound && correct_frame(w, i));
		if (is_sound && i == *ret_sound)
			++*ret_sound;
		if (is_sound && follows_commit && i > n_durable)
			n_durable = i;
		follows_commit = is_sound && w->frame.commit_size != 0;
	}
	return n_durable;
}

static int open_beside(const char *path, int flags)
{
	char name[4300];

	snprintf(name, sizeof(name), "%s-wal", path);
	return open(name, flags | O_CLOEXEC, 0600);
}

static int open_wal(struct wal *w, const char *path)
{
	struct stat st;

	*w = (struct wal){ .path = path,
			   .fd = open_beside(path, O_RDWR),
			   .corrected_at = INT64_MAX };
	if (w->fd < 0)
		return errno == ENOENT ? ERR_NOT_FOUND : ERR_IO;
	if (fstat(w->fd, &st) == 0 && st.st_size > WAL_HEADER_BYTES)
		w->n_frames = (uint64_t)(st.st_size - WAL_HEADER_BYTES) / WAL_FRAME_BYTES;
	(void)!pread(w->fd, &w->header, WAL_HEADER_BYTES, 0); /* or it is not sound */
	return 0;
}

/* SQLite's checksum does not cover the trailers (page.h), so it accepts an interrupted commit of which
 * only a trailer is missing. End the WAL before such a frame among [from, to). */
static bool drop_interrupted(struct wal *w, uint64_t from, uint64_t to)
{
	for (uint64_t i = from; i < to; i++) {
		read_frame(w, i);
		if (page_verify((uint8_t *)w->frame.page) == PAGE_DAMAGED)
			return ftruncate(w->fd, offset_of(i)) == 0;
	}
	return true;
}

/* SQLite syncs the header before it writes a frame, so a power cut cannot explain a wrong one. */
static bool is_complete(struct wal *w, struct wal_position synced)
{
	uint64_t n_sound, n_durable;

	if (w->n_frames > 0 && !is_header_sound(w) &&
	    !(correct(w, &w->header, WAL_HEADER_BYTES, is_header_sound) &&
	      write_corrected(w, &w->header, WAL_HEADER_BYTES, 0)))
		return false;
	n_durable = count_frames(w, synced, &n_sound);
	if (w->corrected_at < offset_of(n_durable)) /* an interrupted write is no damage */
		damage_note_correction(w->path);
	return n_sound >= n_durable && drop_interrupted(w, n_durable, n_sound);
}

static int check(const char *path, struct wal_position synced)
{
	struct wal w;
	int r = open_wal(&w, path);

	if (r < 0)
		return r == ERR_NOT_FOUND ? 0 : r;
	if (!is_complete(&w, synced))
		r = ERR_DAMAGED;
	else if (fdatasync(w.fd) != 0)
		r = ERR_IO;
	close(w.fd);
	return r;
}

int wal_check(const char *path, struct wal_position synced)
{
	struct flock whole = { .l_type = F_WRLCK, .l_whence = SEEK_SET };
	int r, fd = open(path, O_RDWR | O_CLOEXEC);
	uint8_t first[PAGE_BYTES];

	if (fd < 0)
		return check(path, synced);
	if (fcntl(fd, F_SETLK, &whole) != 0 ||
	    (read(fd, first, PAGE_BYTES) == PAGE_BYTES && wal_vfs_is_foreign(first)))
		r = 0; /* the caller will fail to open it */
	else
		r = check(path, synced);
	close(fd);
	return r;
}

/* Make a header for the frames that have this salt. The last bit of the magic number says that the
 * checksums are of big-endian words. */
static void make_header(struct header *h, const uint8_t *salt)
{
	*h = (struct header){ .other = { htonl(0x377f0682u + (htonl(1) == 1)), htonl(3007000),
					 htonl(PAGE_BYTES) } };
	memcpy(h->salt, salt, 8);
	add(h->sum, h, 24);
}

/* Replace a damaged header. The first frame that continues the one before it has the present salt,
 * whereas the last known commit may be from an earlier use of the file. */
static void guess_header(struct wal *w, struct wal_position synced)
{
	for (uint64_t i = 0; i < w->n_frames; i++) {
		read_frame(w, i);
		make_header(&w->header, (const uint8_t *)w->frame.salt);
		if (w->frame.page_no != 0 && is_frame_sound(w))
			return;
	}
	make_header(&w->header, synced.salt);
}

static int copy_frames(struct wal *w, struct wal_position synced, int to)
{
	uint64_t n_sound, n_durable = count_frames(w, synced, &n_sound);
	uint32_t sum[2] = { w->header.sum[0], w->header.sum[1] };

	if (write(to, &w->header, WAL_HEADER_BYTES) != WAL_HEADER_BYTES)
		return ERR_IO;
	for (uint64_t i = 0; i < w->n_frames; i++) {
		struct frame f;

		read_frame(w, i);
		if (i >= n_durable && !is_frame_sound(w))
			break;
		f = w->frame;
		if (memcmp(f.salt, w->header.salt, 8) != 0 || f.page_no == 0) {
			f = (struct frame){ .page_no = htonl(UNUSED_PAGE) };
			memcpy(f.salt, w->header.salt, 8);
		}
		add_frame(sum, &f);
		memcpy(f.sum, sum, 8);
		if (write(to, &f, WAL_FRAME_BYTES) != WAL_FRAME_BYTES)
			return ERR_IO;
	}
	return fdatasync(to) == 0 ? 0 : ERR_IO;
}

int wal_copy_readable(const char *path, struct wal_position synced, const char *to)
{
	struct wal w;
	int fd, r = open_wal(&w, path);

	if (r < 0)
		return r == ERR_NOT_FOUND ? 0 : r;
	if (!is_header_sound(&w))
		guess_header(&w, synced);
	fd = open_beside(to, O_WRONLY | O_CREAT | O_TRUNC);
	r = fd < 0 ? ERR_IO : copy_frames(&w, synced, fd);
	if (fd >= 0)
		close(fd);
	close(w.fd);
	return r;
}
