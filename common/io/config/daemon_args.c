#include "common/io/config/daemon_args.h"

#include <getopt.h>
#include <sodium.h>
#include <string.h>
#include <sys/stat.h>

int daemon_args_refuse(const struct daemon_cli *cli, const char *what)
{
	fprintf(stderr, "%s: %s\nTry '%s --help'.\n", cli->program, what, cli->program);
	return 2;
}

int daemon_args_checked(const struct daemon_cli *cli, int r, const char *err)
{
	if (r < 0) {
		fprintf(stderr, "%s: %s\n", cli->program, err);
		return 2;
	}
	if (r > 0)
		fprintf(stderr, "%s: warning: %s\n", cli->program, err);
	puts("ok");
	return 0;
}

static bool begins_with_named(const struct daemon_cli *cli, const struct daemon_args *a)
{
	return cli->named[0] != NULL && a->n_words >= 2 &&
	       strcmp(a->words[0], cli->named[0]) == 0 && strcmp(a->words[1], cli->named[1]) == 0;
}

const char *daemon_args_name(const struct daemon_args *a)
{
	return a->n_words == 3 ? a->words[2] : NULL;
}

/* Read options and words. Returns what daemon_begin() returns, but does not check the words. */
static int parse(int argc, char **argv, const struct daemon_cli *cli, struct daemon_args *ret)
{
	char above_key[32];
	struct option options[] = {
		{ "config", required_argument, NULL, 'c' },
		{ "help", no_argument, NULL, 'h' },
		{ "version", no_argument, NULL, 'v' },
		{ strcmp(cli->command, "enroll") == 0 ? "code" : NULL, required_argument, NULL,
		  'k' },
		{ cli->above, required_argument, NULL, 'a' },
		{ above_key, required_argument, NULL, 'y' },
		{ 0 },
	};
	int c;

	snprintf(above_key, sizeof(above_key), "%s-key", cli->above != NULL ? cli->above : "");
	while ((c = getopt_long(argc, argv, "c:h", options, NULL)) != -1) {
		switch (c) {
		case 'c':
			ret->config = optarg;
			break;
		case 'k':
			ret->code = optarg;
			break;
		case 'a':
			ret->above = optarg;
			break;
		case 'y':
			ret->above_key = optarg;
			break;
		case 'h':
			fputs(cli->usage, stdout);
			return 0;
		case 'v':
			printf("%s %s\n", cli->program, TRIB_VERSION);
			return 0;
		default: /* getopt has printed the error */
			fprintf(stderr, "Try '%s --help'.\n", cli->program);
			return 2;
		}
	}
	for (; optind < argc; optind++) {
		if (cli->above != NULL && ret->token == NULL &&
		    daemon_args_are(ret, "enroll", NULL)) {
			ret->token = argv[optind];
			continue;
		}
		if (ret->n_words == (begins_with_named(cli, ret) ? 3 : 2))
			return daemon_args_refuse(cli, "too many arguments");
		ret->words[ret->n_words++] = argv[optind];
	}
	return -1;
}

bool daemon_args_are(const struct daemon_args *a, const char *first, const char *second)
{
	int n = first == NULL ? 0 : second == NULL ? 1 : 2;

	return a->n_words == n && (n < 1 || strcmp(a->words[0], first) == 0) &&
	       (n < 2 || strcmp(a->words[1], second) == 0);
}

int daemon_begin(int argc, char **argv, const struct daemon_cli *cli, struct daemon_args *ret)
{
	int status = parse(argc, argv, cli, ret);

	if (status >= 0)
		return status;
	if (daemon_args_are(ret, "config", "sample")) {
		cli->print_sample(stdout);
		return 0;
	}
	if (ret->config == NULL && ret->token != NULL) {
		static char path[64];

		snprintf(path, sizeof(path), "/etc/tributary/%s.conf",
			 cli->program + strlen("trib-"));
		ret->config = path;
		ret->is_config_default = true;
	}
	if (ret->config == NULL)
		return daemon_args_refuse(cli, "--config FILE is missing");
	if (begins_with_named(cli, ret) && daemon_args_name(ret) == NULL)
		return daemon_args_refuse(cli, "NAME is missing");
	if (!daemon_args_are(ret, NULL, NULL) && !daemon_args_are(ret, cli->command, NULL) &&
	    !daemon_args_are(ret, cli->other_command, NULL) &&
	    !daemon_args_are(ret, "config", "check") && daemon_args_name(ret) == NULL)
		return daemon_args_refuse(cli, "no such command");
	umask(077);
	if (sodium_init() < 0) {
		fprintf(stderr, "%s: libsodium cannot start\n", cli->program);
		return 1;
	}
	return -1;
}
