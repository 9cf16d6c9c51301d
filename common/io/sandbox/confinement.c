#include "common/io/sandbox/confinement.h"

#include <errno.h>
#include <fcntl.h>
#include <jansson.h>
#include <locale.h>
#include <seccomp.h>
#include <signal.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "common/io/log.h"

#define MEMORY_MAX_BYTES ((rlim_t)1 << 30)

/* The address sanitizer reserves terabytes, and reports on stderr. */
#if defined(__SANITIZE_ADDRESS__)
#define IS_SANITIZED 1
#elif defined(__has_feature)
#define IS_SANITIZED __has_feature(address_sanitizer)
#else
#define IS_SANITIZED 0
#endif

/* libseccomp leaves out a call that the architecture lacks, such as `time` on arm64. */
static const int allowed[] = {
	/* Open files */
	SCMP_SYS(read), SCMP_SYS(pread64), SCMP_SYS(write), SCMP_SYS(writev), SCMP_SYS(lseek),
	SCMP_SYS(fstat), SCMP_SYS(ftruncate), SCMP_SYS(dup), SCMP_SYS(close),
	/* Memory; qsort() asks how much the machine has */
	SCMP_SYS(brk), SCMP_SYS(mremap), SCMP_SYS(munmap), SCMP_SYS(futex), SCMP_SYS(sysinfo),
	/* Clocks, where the vDSO cannot read them, and the seeds of hash tables */
	SCMP_SYS(clock_gettime), SCMP_SYS(gettimeofday), SCMP_SYS(time), SCMP_SYS(getrandom),
	/* The process itself */
	SCMP_SYS(getpid), SCMP_SYS(gettid), SCMP_SYS(sigaltstack), SCMP_SYS(restart_syscall),
	SCMP_SYS(exit_group)
};

/* The C library makes these calls, but works without them. With the first two, a parser could escape its alarm. */
static const int refused[] = { SCMP_SYS(rt_sigaction), SCMP_SYS(rt_sigprocmask), SCMP_SYS(madvise),
			       SCMP_SYS(ioctl), SCMP_SYS(prctl) };

static void must(bool is_done, const char *step)
{
	struct log_value v;

	if (is_done)
		return;
	signal(SIGXFSZ, SIG_IGN); /* the log may be a file that is beyond our limit */
	log_event(LOG_LEVEL_ERROR, "sandbox_failed", "step=%s why=%s", step,
		  log_quote(&v, strerror(errno)));
	_exit(CONFINEMENT_FAILED);
}

static void set_limit(int resource, rlim_t most)
{
	struct rlimit limit;

	must(getrlimit((unsigned)resource, &limit) == 0, "limits");
	limit.rlim_cur = limit.rlim_max = limit.rlim_cur < most ? limit.rlim_cur : most;
	must(setrlimit((unsigned)resource, &limit) == 0, "limits");
}

/* Each of these would open a file at its first use. Without TZ, each mktime() would look at /etc/localtime again. */
static void prepare_libraries(void)
{
	must(sodium_init() >= 0 && setenv("TZ", ":/etc/localtime", 0) == 0, "libraries");
	tzset();
	json_object_seed(0);
	(void)setlocale(LC_CTYPE, "C.UTF-8");
	(void)!mblen("a", 1);
}

const char *confinement_begin(const struct confinement *how, size_t *ret_len)
{
	const char *input;
	struct stat st;

	closefrom(STDERR_FILENO + 1);
	alarm(how->time_max_s);
	set_limit(RLIMIT_CORE, 0);
	set_limit(RLIMIT_FSIZE, how->file_max_bytes);
	if (!IS_SANITIZED)
		set_limit(RLIMIT_AS, MEMORY_MAX_BYTES);
	prepare_libraries();
	must(how->prepare == NULL || how->prepare(), "scratch_files");
	must(fstat(STDIN_FILENO, &st) == 0, "input");
	input = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, STDIN_FILENO, 0);
	must(input != MAP_FAILED, "input");
	*ret_len = (size_t)st.st_size;
	return input;
}

static void check(int result)
{
	errno = -result;
	must(result == 0, "seccomp");
}

static void allow_if(scmp_filter_ctx filter, int call, unsigned argument, uint32_t mask,
		     uint32_t value)
{
	check(seccomp_rule_add(filter, SCMP_ACT_ALLOW, call, 1,
			       SCMP_CMP(argument, SCMP_CMP_MASKED_EQ, mask, value)));
}

/* The units of Debian 12 deny seccomp(2). libseccomp then uses prctl(2), and offers no SCMP_ACT_KILL_PROCESS. Killing
 * the thread is the same here, because the process has only one, and can start no other. */
void confinement_load_filter(void)
{
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_KILL);

	must(filter != NULL, "seccomp");
	check(seccomp_attr_set(filter, SCMP_FLTATR_API_SYSRAWRC, 1));
	for (size_t i = 0; i < sizeof(allowed) / sizeof(allowed[0]); i++)
		check(seccomp_rule_add(filter, SCMP_ACT_ALLOW, allowed[i], 0));
	for (size_t i = 0; i < sizeof(refused) / sizeof(refused[0]); i++)
		check(seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), refused[i], 0));
	allow_if(filter, SCMP_SYS(mmap), 2, PROT_EXEC, 0);
	allow_if(filter, SCMP_SYS(mprotect), 2, PROT_EXEC, 0);
	/* This is fstat() in Debian 12. */
	allow_if(filter, SCMP_SYS(newfstatat), 3, UINT32_MAX, AT_EMPTY_PATH);
	/* fdopen() needs this command. F_SETOWN could send signals to the daemon. */
	allow_if(filter, SCMP_SYS(fcntl), 1, UINT32_MAX, F_GETFL);
	/* abort() follows a lack of memory, which must not look like an attack. */
	check(seccomp_rule_add(filter, SCMP_ACT_ALLOW, SCMP_SYS(tgkill), 2,
			       SCMP_A0(SCMP_CMP_EQ, (scmp_datum_t)getpid(), 0),
			       SCMP_A2(SCMP_CMP_EQ, SIGABRT, 0)));
	check(seccomp_load(filter));
	seccomp_release(filter);
	/* stderr is the daemon's log, in which a parser could forge or erase lines. The input is no longer needed as a
	 * file, and takes its number, so that no library's message ends up in a scratch file. */
	if (!IS_SANITIZED) {
		close(STDERR_FILENO);
		must(dup(STDIN_FILENO) == STDERR_FILENO, "log");
	}
}

void confinement_exit(void)
{
	_exit(fflush(stdout) == 0 && !ferror(stdout) ? 0 : 1);
}
