/* What a parser can and cannot do in the sandbox. This program is its own child, as the daemons are. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>
#include <ev.h> /* before seccomp.h, which defines EV_NONE */
#include <fcntl.h>
#include <seccomp.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>
#include <zip.h>
#include <zlib.h>

#include "common/io/formats/sheet.h"
#include "common/io/formats/unpack.h"
#include "common/io/formats/xlsx.h"
#include "common/io/sandbox/confinement.h"
#include "common/io/sandbox/sandbox.h"

#define GB18030 "\xbf\xa8\xba\xc5\n\x95\x32\x82\x36\n"
#define ROWS "卡号;𠀀;"

/* ---- the child ---- */

static bool print_row(struct sheet *s)
{
	return printf("%s;", s->cells[0].text) > 0;
}

static void print_upload(void)
{
	struct sheet s = { .on_row = print_row };
	const char *why;
	FILE *f = unpack_open(unpack_upload, &why);

	if (f == NULL || !sheet_read(&s, f))
		abort();
	fclose(f);
}

/* As a unit's SystemCallFilter does. */
static void deny(int call)
{
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);

	if (seccomp_rule_add(filter, SCMP_ACT_ERRNO(EPERM), call, 0) != 0 ||
	    seccomp_load(filter) != 0)
		abort();
	seccomp_release(filter);
}

static _Noreturn void child_main(const char *task)
{
	const struct confinement how = { strcmp(task, "linger") == 0 ? 1 : 60, 1 << 20,
					 unpack_prepare };
	size_t len;
	const void *input = confinement_begin(&how, &len);
	const long *call = input;

	if (strcmp(task, "unsupported") == 0)
		deny(SCMP_SYS(prctl));
	confinement_load_filter();
	if (strcmp(task, "call") == 0) {
		syscall(call[0], call[1], call[2], call[3], 0L, 0L, 0L);
	} else if (strcmp(task, "abort") == 0) {
		abort();
	} else if (strcmp(task, "linger") == 0) {
		signal(SIGALRM, SIG_IGN);
		close(STDOUT_FILENO);
		syscall(SYS_futex, &(int){ 0 }, 0, 0, NULL);
	} else if (strcmp(task, "flood") == 0) {
		printf("%1000s", "");
	} else if (unpack_set_upload(input, len)) {
		print_upload();
		print_upload(); /* as for a refusal in the second language */
	}
	confinement_exit();
}

/* ---- the parent ---- */

static char output[100];

static void on_done(void *ret, enum sandbox_end end, char *text, size_t len)
{
	*(enum sandbox_end *)ret = end;
	memcpy(output, text, len + 1);
	free(text);
}

/* qemu-user has no seccomp. */
static void need_seccomp(void)
{
	if (prctl(PR_GET_SECCOMP) < 0)
		skip();
}

static enum sandbox_end run(const char *task, const void *input, size_t len)
{
	enum sandbox_end end = SANDBOX_FAILED;
	const struct sandbox_job job = {
		task, { { (void *)(uintptr_t)input, len } }, sizeof(output) - 1, on_done, &end
	};

	need_seccomp();
	assert_int_equal(sandbox_start(ev_default_loop(0), &job), 0);
	ev_run(ev_default_loop(0), 0);
	return end;
}

static void assert_read(const void *bytes, size_t len)
{
	assert_int_equal(run("read", bytes, len), SANDBOX_DONE);
	assert_string_equal(output, ROWS ROWS);
}

/* Takes f. */
static void assert_file_read(FILE *f)
{
	char bytes[16384];

	rewind(f);
	assert_read(bytes, fread(bytes, 1, sizeof(bytes), f));
	fclose(f);
}

static void text_is_read_in_each_encoding(void **state)
{
	static const char utf8[] = "卡号\n𠀀\n",
			  utf16[] = "\xff\xfe\x61\x53\xf7\x53\n\0\x40\xd8\0\xdc";

	(void)state;
	assert_read(utf8, sizeof(utf8) - 1);
	assert_read(utf16, sizeof(utf16) - 1);
	assert_read(GB18030, strlen(GB18030));
}

static void gzip_is_read(void **state)
{
	FILE *f = tmpfile();
	gzFile packed = gzdopen(dup(fileno(f)), "w");

	(void)state;
	gzputs(packed, GB18030);
	gzclose(packed);
	assert_file_read(f);
}

static void zip_is_read(void **state)
{
	char path[] = "/tmp/trib-sandbox.XXXXXX";
	zip_t *zip;
	FILE *f;

	(void)state;
	close(mkstemp(path));
	zip = zip_open(path, ZIP_TRUNCATE, NULL);
	zip_file_add(zip, "a.csv", zip_source_buffer(zip, GB18030, strlen(GB18030), 0), 0);
	zip_close(zip);
	f = fopen(path, "rb");
	unlink(path);
	assert_file_read(f);
}

static void xlsx_is_read(void **state)
{
	char cell[] = "𠀀";
	struct xlsx *x;
	FILE *f;

	(void)state;
	assert_int_equal(xlsx_create(NULL, &x), 0);
	xlsx_add_note(x, "卡号", cell);
	assert_int_equal(xlsx_finish(x, &f), 0);
	assert_file_read(f);
}

static void each_way_out_kills_the_parser(void **state)
{
	const long calls[][4] = {
		{ SYS_openat },
		{ SYS_openat2 },
		{ SYS_io_uring_setup },
		{ SYS_unlinkat },
		{ SYS_socket, AF_INET, SOCK_STREAM },
		{ SYS_execve },
		{ SYS_clone, SIGCHLD },
		{ SYS_ptrace, -1 },
		{ SYS_process_vm_readv, getpid() },
		{ SYS_pidfd_open, getpid() },
		{ SYS_kill, getpid() },
		{ SYS_tgkill, getpid(), getpid(), SIGABRT },
		{ SYS_fcntl, STDOUT_FILENO, F_SETOWN, getpid() },
		{ SYS_prlimit64, getpid() },
		{ SYS_setitimer },
		{ SYS_mmap, 0, 4096, PROT_READ | PROT_EXEC },
		{ SYS_mprotect, 0, 4096, PROT_EXEC },
		{ SYS_getpid | 0x40000000 }, /* the x32 ABI */
	}, harmless[4] = { SYS_getpid };

	(void)state;
	assert_int_equal(run("call", harmless, sizeof(harmless)), SANDBOX_DONE);
	for (size_t i = 0; i < sizeof(calls) / sizeof(calls[0]); i++) {
		if (run("call", calls[i], sizeof(calls[i])) != SANDBOX_KILLED)
			fail_msg("the parser has survived call %ld", calls[i][0]);
	}
}

static void exceeding_a_limit_is_no_attack(void **state)
{
	(void)state;
	assert_int_equal(run("abort", "", 1), SANDBOX_STOPPED);
	assert_int_equal(run("linger", "", 1), SANDBOX_STOPPED);
	assert_int_equal(run("flood", "", 1), SANDBOX_STOPPED);
	assert_string_equal(output, "");
}

static void nothing_is_parsed_without_the_filter(void **state)
{
	(void)state;
	assert_int_equal(run("unsupported", GB18030, strlen(GB18030)), SANDBOX_FAILED);
}

/* This test is the last one, because its own filter stays. */
static void the_filter_works_in_a_unit_that_denies_seccomp(void **state)
{
	const long call[4] = { SYS_openat };

	(void)state;
	need_seccomp();
	deny(SCMP_SYS(seccomp));
	assert_read(GB18030, strlen(GB18030));
	assert_int_equal(run("call", call, sizeof(call)), SANDBOX_KILLED);
}

int main(int argc, char **argv)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(text_is_read_in_each_encoding),
		cmocka_unit_test(gzip_is_read),
		cmocka_unit_test(zip_is_read),
		cmocka_unit_test(xlsx_is_read),
		cmocka_unit_test(each_way_out_kills_the_parser),
		cmocka_unit_test(exceeding_a_limit_is_no_attack),
		cmocka_unit_test(nothing_is_parsed_without_the_filter),
		cmocka_unit_test(the_filter_works_in_a_unit_that_denies_seccomp),
	};

	if (argc == 3)
		child_main(argv[2]);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
