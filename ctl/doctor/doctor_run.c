#include "ctl/doctor/doctor_run.h"

#include <fcntl.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define REFUSED 2 /* the daemons' status for a wrong configuration */

/* The program's path in our own folder. If it is not there: its bare name, to be found in PATH. */
static const char *find_program(const char *program, char *buf, size_t cap)
{
	ssize_t n = readlink("/proc/self/exe", buf, cap - 1);
	char *slash;

	if (n <= 0)
		return program;
	buf[n] = '\0';
	slash = strrchr(buf, '/');
	snprintf(slash + 1, cap - (size_t)(slash + 1 - buf), "%s", program);
	return access(buf, X_OK) == 0 ? buf : program;
}

/* Start the program with its stderr in the pipe. The owner of the data folder may trace it, so it
 * gets neither our terminal nor our environment, which may hold a token. */
static bool start(const char *program, const char *config, const int fds[2], pid_t *ret)
{
	const char *const argv[] = { program, "config", "check", "--config", config, NULL };
	const char *const environment[] = { NULL };
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attr;
	int r;

	posix_spawnattr_init(&attr);
	posix_spawnattr_setflags(&attr, POSIX_SPAWN_SETSID);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0);
	posix_spawn_file_actions_addopen(&actions, STDOUT_FILENO, "/dev/null", O_WRONLY, 0);
	posix_spawn_file_actions_adddup2(&actions, fds[1], STDERR_FILENO);
	r = posix_spawnp(ret, program, &actions, &attr, (char *const *)(uintptr_t)argv,
			 (char *const *)(uintptr_t)environment);
	posix_spawn_file_actions_destroy(&actions);
	posix_spawnattr_destroy(&attr);
	return r == 0;
}

bool doctor_run_check(const char *program, const char *config, char ret_said[DOCTOR_SAID_BYTES])
{
	char path[4096];
	size_t len = 0;
	ssize_t n;
	int fds[2], status = 0;
	pid_t pid;

	if (pipe2(fds, O_CLOEXEC) != 0)
		return true;
	if (!start(find_program(program, path, sizeof(path)), config, fds, &pid)) {
		close(fds[0]);
		close(fds[1]);
		return true;
	}
	close(fds[1]);
	while (len + 1 < DOCTOR_SAID_BYTES &&
	       (n = read(fds[0], ret_said + len, DOCTOR_SAID_BYTES - 1 - len)) > 0)
		len += (size_t)n;
	close(fds[0]);
	ret_said[len] = '\0';
	ret_said[strcspn(ret_said, "\n")] = '\0';
	return waitpid(pid, &status, 0) != pid || !WIFEXITED(status) ||
	       WEXITSTATUS(status) != REFUSED;
}
