/* bench-copy CONNINFO TABLE FILE ROWS: copies the rows of FILE, which is in COPY's binary format,
 * into TABLE as fast as possible, with one COPY and commit for each ROWS rows. Prints a line of
 * JSON. */
#include <endian.h>
#include <fcntl.h>
#include <libpq-fe.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define HEADER_BYTES 19 /* signature, flags, no extension */
#define MAX_CHUNK (1 << 30)

static PGconn *conn;

static _Noreturn void fail(const char *what)
{
	fprintf(stderr, "bench-copy: %s %s\n", what, conn != NULL ? PQerrorMessage(conn) : "");
	exit(1);
}

static double now_s(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

/* Where the row at p ends; NULL at the trailer. */
static const char *end_of_row(const char *p)
{
	uint16_t fields;
	uint32_t len;

	memcpy(&fields, p, sizeof(fields));
	p += sizeof(fields);
	if (fields == UINT16_MAX)
		return NULL;
	for (unsigned i = be16toh(fields); i > 0; i--) {
		memcpy(&len, p, sizeof(len));
		len = be32toh(len);
		p += sizeof(len) + (len == UINT32_MAX ? 0 : len);
	}
	return p;
}

/* CPU time of the server's process so far; 0 if it runs on another machine. */
static double server_cpu_s(void)
{
	unsigned long long ns = 0;
	char path[64];
	FILE *f;

	snprintf(path, sizeof(path), "/proc/%d/schedstat", PQbackendPID(conn));
	f = fopen(path, "r");
	if (f != NULL && fscanf(f, "%llu", &ns) != 1)
		ns = 0;
	if (f != NULL)
		fclose(f);
	return (double)ns / 1e9;
}

static void expect(PGresult *r, ExecStatusType status)
{
	if (PQresultStatus(r) != status)
		fail("refused:");
	PQclear(r);
}

static void copy(const char *sql, const char *header, const char *from, const char *to)
{
	static const char trailer[] = { '\377', '\377' };

	if (to - from > MAX_CHUNK)
		fail("ROWS is too large");
	expect(PQexec(conn, sql), PGRES_COPY_IN);
	if (PQputCopyData(conn, header, HEADER_BYTES) != 1 ||
	    PQputCopyData(conn, from, (int)(to - from)) != 1 ||
	    PQputCopyData(conn, trailer, sizeof(trailer)) != 1 || PQputCopyEnd(conn, NULL) != 1)
		fail("copy:");
	expect(PQgetResult(conn), PGRES_COMMAND_OK);
	while (PQgetResult(conn) != NULL)
		;
}

int main(int argc, char **argv)
{
	unsigned long rows, n = 0, in_chunk = 0;
	const char *file, *from, *p, *next;
	struct stat st;
	char sql[256];
	double began, cpu;
	int fd;

	if (argc != 5 || (rows = strtoul(argv[4], NULL, 10)) == 0)
		fail("usage: bench-copy CONNINFO TABLE FILE ROWS");
	fd = open(argv[3], O_RDONLY | O_CLOEXEC);
	if (fd < 0 || fstat(fd, &st) < 0)
		fail(argv[3]);
	file = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE | MAP_POPULATE, fd, 0);
	if (file == MAP_FAILED)
		fail(argv[3]);
	conn = PQconnectdb(argv[1]);
	if (PQstatus(conn) != CONNECTION_OK)
		fail("no database:");
	snprintf(sql, sizeof(sql), "COPY %s FROM STDIN (FORMAT binary)", argv[2]);
	cpu = server_cpu_s();
	began = now_s();
	from = p = file + HEADER_BYTES;
	while ((next = end_of_row(p)) != NULL) {
		p = next;
		n++;
		if (++in_chunk < rows)
			continue;
		copy(sql, file, from, p);
		from = p;
		in_chunk = 0;
	}
	if (in_chunk > 0)
		copy(sql, file, from, p);
	printf("{\"rows\":%lu,\"seconds\":%.4f,\"server_cpu_seconds\":%.4f}\n", n, now_s() - began,
	       server_cpu_s() - cpu);
	PQfinish(conn);
	close(fd);
	return 0;
}
