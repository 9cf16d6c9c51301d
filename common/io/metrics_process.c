/* Figures of the process itself, from the system; monitor.c calls it for /metrics. */
#include <dirent.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/io/metrics.h"

#define FDS "/proc/self/fd"

/* Count the open files; 0 if unknown. Since Linux 6.2 the folder's size is their number. */
static int64_t count_fds(void)
{
	struct stat st;
	int64_t n = 0;
	DIR *d;

	if (stat(FDS, &st) == 0 && st.st_size > 0)
		return st.st_size;
	d = opendir(FDS);
	if (d == NULL)
		return 0;
	while (readdir(d) != NULL)
		n++;
	closedir(d);
	return n - 3; /* ".", ".." and the folder's own */
}

struct proc_stat {
	uint64_t start_ticks; /* after the machine's start */
	uint64_t virtual_bytes;
	int64_t resident_pages;
};

/* The program's name may hold anything, so we read the numbers behind its last ')': see proc(5).
 * The file is that of the main thread, which has the same numbers as /proc/self/stat. QEMU replaces
 * the latter by a file without the memory. */
static int read_stat(struct proc_stat *ret)
{
	char path[48], text[1024];
	const char *p;
	size_t n;
	FILE *f;

	snprintf(path, sizeof(path), "/proc/self/task/%d/stat", (int)getpid());
	f = fopen(path, "re");
	if (f == NULL)
		return ERR_NOT_FOUND;
	n = fread(text, 1, sizeof(text) - 1, f);
	(void)fclose(f);
	text[n] = '\0';
	p = strrchr(text, ')');
	if (p == NULL ||
	    sscanf(p + 1,
		   " %*c %*d %*d %*d %*d %*d %*u %*u %*u %*u %*u %*u %*u %*d %*d %*d %*d %*d %*d"
		   " %" SCNu64 " %" SCNu64 " %" SCNd64,
		   &ret->start_ticks, &ret->virtual_bytes, &ret->resident_pages) != 3)
		return ERR_INVALID;
	return 0;
}

static int64_t seconds_since(clockid_t clock)
{
	struct timespec t;

	clock_gettime(clock, &t);
	return t.tv_sec;
}

/* Computed only once, because the clocks' difference varies, and an alert takes each change for a restart. */
static int64_t start_seconds(const struct proc_stat *st)
{
	static int64_t seconds;

	if (seconds == 0)
		seconds = seconds_since(CLOCK_REALTIME) - seconds_since(CLOCK_BOOTTIME) +
			  (int64_t)(st->start_ticks / (uint64_t)sysconf(_SC_CLK_TCK));
	return seconds;
}

static uint64_t cpu_us(void)
{
	struct rusage u;

	if (getrusage(RUSAGE_SELF, &u) != 0)
		return 0;
	return (uint64_t)(u.ru_utime.tv_sec + u.ru_stime.tv_sec) * 1000000 +
	       (uint64_t)(u.ru_utime.tv_usec + u.ru_stime.tv_usec);
}

void metrics_process(struct metrics *m)
{
	int64_t fds = count_fds();
	struct proc_stat st;
	struct rlimit limit;

	metrics_family(m, "process_cpu_seconds_total", METRICS_COUNTER,
		       "CPU time spent, by the user and the system.");
	metrics_sample(m, "process_cpu_seconds_total", NULL, (int64_t)cpu_us(), 6);
	if (fds > 0)
		metrics_gauge(m, "process_open_fds", "Open file descriptors.", fds, 0);
	if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY)
		metrics_gauge(m, "process_max_fds", "How many file descriptors may be open.",
			      (int64_t)limit.rlim_cur, 0);
	if (read_stat(&st) < 0)
		return;
	metrics_gauge(m, "process_resident_memory_bytes", "Memory in use.",
		      st.resident_pages * sysconf(_SC_PAGESIZE), 0);
	metrics_gauge(m, "process_virtual_memory_bytes", "Address space in use.",
		      (int64_t)st.virtual_bytes, 0);
	metrics_gauge(m, "process_start_time_seconds", "Start of the process, since 1970.",
		      start_seconds(&st), 0);
}
