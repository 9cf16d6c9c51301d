/* A library for LD_PRELOAD that moves PostgreSQL's wall clock, for the sample chain and for tests.
 *
 * The file that TRIB_CLOCK_FILE names has the offset in seconds, such as "-86400". It is read for each call, so a new
 * offset applies at once. PostgreSQL reads the clock in its handler of SIGALRM, so all of this is async-signal-safe,
 * which libfaketime is not. docs/internals/project/sample.md has the details. */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

static int (*true_clock_gettime)(clockid_t, struct timespec *);
static char path
	[4096]; /* a copy, because PostgreSQL overwrites the environment with its processes' titles */

/* Another library's constructor may read the clock before this one has run. */
__attribute__((constructor)) static void set_up(void)
{
	const char *name = getenv("TRIB_CLOCK_FILE");

	*(void **)&true_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
	if (name == NULL || true_clock_gettime == NULL || strlen(name) >= sizeof(path))
		abort();
	strcpy(path, name);
}

/* If the file cannot be read, the last offset stays. */
static time_t offset_s(void)
{
	static volatile time_t last;
	int saved_errno = errno, fd = open(path, O_RDONLY | O_CLOEXEC);
	char text[24] = "";

	if (fd >= 0 && read(fd, text, sizeof(text) - 1) > 0)
		last = strtol(text, NULL, 10);
	if (fd >= 0)
		(void)close(fd);
	errno = saved_errno;
	return last;
}

int clock_gettime(clockid_t clock, struct timespec *ret)
{
	int r;

	if (true_clock_gettime == NULL)
		set_up();
	r = true_clock_gettime(clock, ret);
	if (r == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE))
		ret->tv_sec += offset_s();
	return r;
}

int gettimeofday(struct timeval *restrict ret, void *restrict zone)
{
	struct timespec now;

	(void)zone;
	(void)clock_gettime(CLOCK_REALTIME, &now);
	*ret = (struct timeval){ .tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / 1000 };
	return 0;
}

time_t time(time_t *ret)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	if (ret != NULL)
		*ret = now.tv_sec;
	return now.tv_sec;
}
