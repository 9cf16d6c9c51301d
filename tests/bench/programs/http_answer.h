/* Parses HTTP/1.1 answers for the benchmarks' load generator.
 *
 * It reads only what the generator needs: the status, the length and the `Trib-Witness` header. */
#ifndef TRIB_BENCH_HTTP_ANSWER_H
#define TRIB_BENCH_HTTP_ANSWER_H

#include <stddef.h>
#include <stdint.h>

struct http_answer {
	int status;
	size_t len; /* of head and body */
	uint64_t witness_seq; /* the journal's end when it answered, by Trib-Witness; 0: none */
};

/* Read the answer at the start of data[0..len). Returns 1 if it is complete; then *ret is filled.
 * Returns 0 if more must arrive, and -1 if this is no answer with a Content-Length. */
int http_answer_read(const char *data, size_t len, struct http_answer *ret);

#endif
