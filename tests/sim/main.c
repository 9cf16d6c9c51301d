/* trib-sim: runs simulated chains from seeds, and reports those that fail. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/sim/world.h"

static const char usage[] =
	"usage: trib-sim --seeds A..B [--stores N] [--steps N] [--verbose] [--mutant BUG] [--marks]\n"
	"\n"
	"Runs a whole chain for each seed: HQ, relays and 2 to 8 stores in one process, on virtual\n"
	"time, with everything that may go wrong. A seed that fails prints itself, the step, and what\n"
	"differed; the same seed does the same again. Status 1: one failed.\n"
	"\n"
	"  --seeds A..B   or one seed\n"
	"  --stores N     as many stores, in place of what the seed says\n"
	"  --steps N      orders of tills, at most 4000 (400)\n"
	"  --verbose      print what happens\n"
	"  --marks        print how often each fault and each recovery was reached\n"
	"  --mutant BUG    a bug in the model of io, which must be found:\n";

struct job {
	uint64_t first, last;
	bool prints_marks;
	struct world_options how;
};

static void print_usage(FILE *to)
{
	fputs(usage, to);
	for (int p = 1; p < N_MUTANTS; p++)
		fprintf(to, "                   %-19s %s\n", mutant_word((enum mutant)p),
			mutant_text((enum mutant)p));
}

static bool parse_number(const char *s, uint64_t max, uint64_t *ret)
{
	char *end;

	*ret = strtoull(s, &end, 10);
	return *s >= '0' && *s <= '9' && *end == '\0' && *ret <= max;
}

static bool parse_seeds(char *s, struct job *r)
{
	char *dots = strstr(s, "..");

	if (dots != NULL)
		*dots = '\0';
	return parse_number(s, UINT64_MAX, &r->first) &&
	       parse_number(dots != NULL ? dots + 2 : s, UINT64_MAX, &r->last) &&
	       r->first <= r->last;
}

/* An option with a value. */
static bool parse_value(const char *name, char *value, struct job *r)
{
	uint64_t n;

	if (value == NULL)
		return false;
	if (strcmp(name, "--seeds") == 0)
		return parse_seeds(value, r);
	if (strcmp(name, "--mutant") == 0) {
		r->how.mutant = mutant_parse(value);
		return r->how.mutant < N_MUTANTS;
	}
	if (strcmp(name, "--stores") == 0 && parse_number(value, WORLD_MAX_STORES, &n) && n >= 2) {
		r->how.n_stores = (unsigned)n;
		return true;
	}
	if (strcmp(name, "--steps") == 0 && parse_number(value, 4000, &n) && n > 0) {
		r->how.n_steps = (unsigned)n;
		return true;
	}
	return false;
}

static bool parse(int argc, char **argv, struct job *r)
{
	for (int i = 1; i < argc; i++) {
		if (strcmp(argv[i], "--verbose") == 0)
			r->how.is_verbose = true;
		else if (strcmp(argv[i], "--marks") == 0)
			r->prints_marks = true;
		else if (parse_value(argv[i], argv[i + 1], r))
			i++;
		else
			return false;
	}
	return r->last > 0;
}

static void print_marks(const struct marks *m)
{
	for (size_t i = 0; i < N_MARKS; i++)
		printf("%10llu  %s\n", (unsigned long long)m->count[i], mark_text((enum mark)i));
}

int main(int argc, char **argv)
{
	static struct world w;
	static struct marks all;
	struct job r = { .how = { .n_steps = WORLD_STEPS } };
	uint64_t n_failed = 0, n_steps = 0;

	if (argc == 2 && strcmp(argv[1], "--help") == 0) {
		print_usage(stdout);
		return EXIT_SUCCESS;
	}
	if (!parse(argc, argv, &r)) {
		print_usage(stderr);
		return 2;
	}
	for (uint64_t seed = r.first; seed <= r.last && seed >= r.first; seed++) {
		r.how.seed = seed;
		if (!world_run(&w, &r.how)) {
			n_failed++;
			printf("seed %llu failed at step %llu, %llu ms: %s\n",
			       (unsigned long long)seed, (unsigned long long)w.step,
			       (unsigned long long)w.now_ms, w.why);
			fflush(stdout);
		}
		marks_add(&all, &w.marks);
		n_steps += w.step;
	}
	if (r.prints_marks)
		print_marks(&all);
	printf("%llu seeds, %llu steps, %llu failed\n", (unsigned long long)(r.last - r.first + 1),
	       (unsigned long long)n_steps, (unsigned long long)n_failed);
	return n_failed > 0 ? EXIT_FAILURE : EXIT_SUCCESS;
}
