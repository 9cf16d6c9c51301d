#include "ctl/doctor/bundle.h"

#include <errno.h>
#include <glob.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <time.h>
#include <unistd.h>
#include <zip.h>

#include "common/io/json_text.h"
#include "common/io/upgrade_status.h"
#include "ctl/doctor/doctor_run.h"
#include "ctl/doctor/redact.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define LOG_LINES "50000" /* the newest ones, of each service */
#define NAME_BYTES 320
#define UNIT_PROPERTIES                                                                         \
	"Id,LoadState,UnitFileState,ActiveState,SubState,Result,NRestarts,ExecMainCode,"        \
	"ExecMainStatus,ExecMainStartTimestamp,ExecMainExitTimestamp,FragmentPath,DropInPaths," \
	"MemoryCurrent,NFileDescriptorStore,LastTriggerUSec"

struct text { /* a file of the archive, while it is written */
	FILE *f;
	char *data;
	size_t len;
};

struct bundle {
	const struct bundle_options *options;
	zip_t *zip;
	struct text missing;
};

static _Noreturn void end_without_memory(void)
{
	exit(say_failed(T("out of memory", "内存不足")));
}

static void text_open(struct text *t)
{
	t->f = open_memstream(&t->data, &t->len);
	if (t->f == NULL)
		end_without_memory();
}

/* Close the text, and give it to the archive. */
static void add_file(struct bundle *b, const char *name, struct text *t)
{
	zip_source_t *source;

	if (fclose(t->f) != 0 || (source = zip_source_buffer(b->zip, t->data, t->len, 1)) == NULL ||
	    zip_file_add(b->zip, name, source, ZIP_FL_OVERWRITE) < 0)
		end_without_memory();
}

static void note_missing(struct bundle *b, const char *part, const char *en, const char *zh)
{
	fprintf(b->missing.f, "%s: %s\n", part, en);
	say(T("%s is missing or incomplete: %s", "%s 缺失或不完整：%s"), part, T(en, zh));
}

/* Write what a program prints, unchanged. Returns whether it has printed anything. */
static bool copy_output(FILE *f, const char *const *argv)
{
	char *output;
	bool has_any;

	(void)doctor_run(argv, STDOUT_FILENO, &output);
	has_any = output != NULL && *output != '\0';
	if (has_any)
		fputs(output, f);
	free(output);
	return has_any;
}

static void add_versions(struct bundle *b)
{
	static const char *const programs[] = { "trib-store", "trib-relay", "trib-hq", "trib-crm" };
	const time_t now = time(NULL);
	struct utsname system;
	struct text t;
	char at[64];

	text_open(&t);
	strftime(at, sizeof(at), "%F %T %z", localtime(&now));
	fprintf(t.f, "collected at %s\n\ntribctl " TRIB_VERSION "\n", at);
	for (size_t i = 0; i < sizeof(programs) / sizeof(programs[0]); i++)
		(void)copy_output(t.f, ARGV(programs[i], "--version"));
	fputc('\n', t.f);
	if (uname(&system) == 0)
		fprintf(t.f, "%s %s %s\n", system.sysname, system.release, system.machine);
	(void)copy_output(t.f, ARGV("grep", "^PRETTY_NAME=", "/etc/os-release"));
	fputc('\n', t.f);
	(void)copy_output(t.f, ARGV("dpkg-query", "-W", "-f",
				    "${db:Status-Abbrev} ${Package} ${Version}\n", "tributary-*",
				    "postgresql-[0-9]*", "systemd", "libzmq5", "libsqlite3-0",
				    "libmicrohttpd12*", "tzdata"));
	add_file(b, "versions.txt", &t);
}

/* Add a file, each line of which passes through `redact`. Returns whether it could be read. */
static bool add_redacted(struct bundle *b, const char *name, const char *path,
			 void (*redact)(FILE *f, const char *line))
{
	FILE *in = fopen(path, "re");
	char *line = NULL;
	size_t cap = 0;
	struct text t;

	if (in == NULL) {
		note_missing(b, name, "the file cannot be read", "无法读取该文件");
		return false;
	}
	text_open(&t);
	while (getline(&line, &cap, in) > 0) {
		line[strcspn(line, "\n")] = '\0';
		redact(t.f, line);
		fputc('\n', t.f);
	}
	free(line);
	fclose(in);
	add_file(b, name, &t);
	return true;
}

static void add_findings(struct bundle *b, json_t *findings)
{
	json_t *finding;
	struct text t;
	size_t i;

	json_array_foreach(findings, i, finding)
	{
		redact_finding(finding);
	}
	text_open(&t);
	(void)json_dumpf(findings, t.f, JSON_INDENT(2));
	fputc('\n', t.f);
	add_file(b, "doctor.json", &t);
}

/* Add each configuration file, and what the doctor finds about its daemon. */
static void add_daemons(struct bundle *b)
{
	json_t *findings = json_array();
	char pattern[4200], name[NAME_BYTES];
	glob_t found = { 0 };

	snprintf(pattern, sizeof(pattern), "%s/*.conf", b->options->config_dir);
	if (glob(pattern, 0, NULL, &found) != 0)
		note_missing(b, "config", "no configuration file was found", "未找到配置文件");
	for (size_t i = 0; i < found.gl_pathc; i++) {
		const char *path = found.gl_pathv[i], *file = strrchr(path, '/') + 1;

		snprintf(name, sizeof(name), "config/%s", file);
		if (!add_redacted(b, name, path, redact_config_line) ||
		    strcmp(file, "crm.conf") == 0) /* HQ reports the findings of trib-crm */
			continue;
		if (b->options->examine(path, findings) != EXIT_OK)
			note_missing(b, "doctor.json", "a configuration file names no service",
				     "有配置文件未指明所属服务");
	}
	globfree(&found);
	add_findings(b, findings);
	json_decref(findings);
}

static void redact_status_line(FILE *f, const char *line)
{
	redact_fields(f, "upgrade", line);
}

/* Write a record of `journalctl -o json` as one line. */
static void write_record(FILE *f, const json_t *record)
{
	const long long us = strtoll(json_text(record, "__REALTIME_TIMESTAMP"), NULL, 10);
	const char *message = json_string_value(json_object_get(record, "MESSAGE"));
	const time_t seconds = (time_t)(us / 1000000);
	const long pid = strtol(json_text(record, "_PID"), NULL, 10);
	char at[32];

	strftime(at, sizeof(at), "%FT%T", gmtime(&seconds));
	fprintf(f, "%s.%03lldZ [%ld] <%ld> ", at, us / 1000 % 1000, pid,
		strtol(json_text(record, "PRIORITY"), NULL, 10));
	if (message == NULL) /* it is not UTF-8 */
		fputs(REDACTED, f);
	else if (pid == 1 && json_object_get(record, "MESSAGE_ID") != NULL)
		text_put(f, message, TEXT_WHOLE); /* one of systemd's fixed messages about a unit */
	else if (strncmp(message, "event=", strlen("event=")) == 0)
		redact_fields(f, "", message);
	else
		redact_text(f, message);
	fputc('\n', f);
}

static void add_log(struct bundle *b, const char *unit)
{
	char since[32], name[NAME_BYTES], *output;
	struct text t;
	int status;

	snprintf(name, sizeof(name), "logs/%.*s.log", (int)strcspn(unit, "."), unit);
	snprintf(since, sizeof(since), "--since=-%dd", b->options->days);
	/* Without --reverse, journalctl would count the lines from the oldest on. */
	status = doctor_run(ARGV("journalctl", "--quiet", "--all", "--unit", unit, since,
				 "--reverse", "--lines=" LOG_LINES, "--output=json",
				 "--output-fields=MESSAGE,MESSAGE_ID,PRIORITY,_PID"),
			    STDOUT_FILENO, &output);
	if (status != 0)
		note_missing(b, name, "journalctl has failed", "journalctl 执行失败");
	if (output == NULL)
		return;
	text_open(&t);
	for (size_t len = strlen(output); len > 0;) {
		const char *newline = memrchr(output, '\n', len - 1);
		size_t from = newline != NULL ? (size_t)(newline + 1 - output) : 0;
		json_t *record = json_loadb(output + from, len - from, 0, NULL);

		if (record != NULL)
			write_record(t.f, record);
		json_decref(record);
		len = from;
	}
	free(output);
	add_file(b, name, &t);
}

static bool add_state(FILE *f, const char *unit)
{
	fprintf(f, "\n# %s\n", unit);
	return copy_output(f,
			   ARGV("systemctl", "show", "--all", "--property=" UNIT_PROPERTIES, unit));
}

/* Add the state of each of our units and of PostgreSQL's, and the logs of our services. PostgreSQL's
 * own log quotes rows, and is left out. */
static void add_services(struct bundle *b)
{
	char *units, *rest;
	bool has_states = false;
	struct text t;

	(void)doctor_run(ARGV("systemctl", "list-unit-files", "--no-legend", "--full", "trib-*"),
			 STDOUT_FILENO, &units);
	text_open(&t);
	for (char *unit = units != NULL ? strtok_r(units, "\n", &rest) : NULL; unit != NULL;
	     unit = strtok_r(NULL, "\n", &rest)) {
		unit[strcspn(unit, " ")] = '\0';
		has_states |= add_state(t.f, unit);
		if (strstr(unit, ".service") != NULL)
			add_log(b, unit);
	}
	(void)add_state(t.f, "postgresql*");
	free(units);
	add_file(b, "services.txt", &t);
	if (!has_states)
		note_missing(b, "services.txt, logs", "systemd reports no service of Tributary",
			     "systemd 中没有 Tributary 的服务");
}

static int refuse_file(const char *path, const char *why)
{
	return say_failed(T("cannot write %s: %s. Name another file with --file",
			    "无法写入 %s：%s。请用 --file 另选文件"),
			  path, why);
}

int bundle_write(const struct bundle_options *options)
{
	struct bundle b = { .options = options };
	struct stat st;
	int r = EXIT_OK;

	if (lstat(options->path, &st) == 0)
		return refuse_file(options->path, T("it exists already", "文件已存在"));
	umask(0077);
	b.zip = zip_open(options->path, ZIP_CREATE | ZIP_EXCL, NULL);
	if (b.zip == NULL)
		return refuse_file(options->path, strerror(errno));
	text_open(&b.missing);
	if (geteuid() != 0)
		note_missing(&b, "doctor.json, logs", "only root can read them all",
			     "只有 root 才能全部读取");
	add_versions(&b);
	add_daemons(&b);
	add_services(&b);
	if (access(UPGRADE_STATUS_PATH, F_OK) == 0 || errno != ENOENT)
		(void)add_redacted(&b, "upgrade-status.txt", UPGRADE_STATUS_PATH,
				   redact_status_line);
	add_file(&b, "missing.txt", &b.missing);
	if (zip_close(b.zip) != 0) { /* it writes a temporary file, and renames that */
		r = refuse_file(options->path, zip_strerror(b.zip));
		zip_discard(b.zip);
	}
	return r;
}
