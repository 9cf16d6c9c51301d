/* A library to preload into trib-store. While the file that TRIB_QUOTA names exists, no file can be
 * written, as if a quota were used up, though the file system still reports free space. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

static int is_used_up(int fd)
{
	const char *path = getenv("TRIB_QUOTA");
	struct stat st;

	return path != NULL && access(path, F_OK) == 0 && fstat(fd, &st) == 0 &&
	       S_ISREG(st.st_mode);
}

ssize_t pwrite64(int fd, const void *p, size_t len, off64_t at)
{
	ssize_t (*real)(int, const void *, size_t, off64_t);

	if (is_used_up(fd)) {
		errno = EDQUOT;
		return -1;
	}
	*(void **)&real = dlsym(RTLD_NEXT, "pwrite64");
	return real(fd, p, len, at);
}

int posix_fallocate64(int fd, off64_t at, off64_t len)
{
	int (*real)(int, off64_t, off64_t);

	if (is_used_up(fd))
		return EDQUOT;
	*(void **)&real = dlsym(RTLD_NEXT, "posix_fallocate64");
	return real(fd, at, len);
}
