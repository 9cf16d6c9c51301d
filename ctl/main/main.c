/* tribctl: one command line for the whole chain. */
#include <curl/curl.h>
#include <locale.h>
#include <stdlib.h>
#include <unistd.h>
#include <jansson.h>

#include "common/io/xalloc.h"
#include "ctl/args.h"
#include "ctl/commands/options.h"
#include "ctl/text.h"

/* All nouns, in the order of the help. NOUN.c defines the table NOUN_commands, which ends with { 0 }. */
/* clang-format off */
#define NOUNS(X) \
	X(store) X(region) X(lane) X(staff) X(account) X(tier) X(member) X(card) X(journal) X(books) \
	X(segment) X(ticket) X(appointment) X(reception) X(reader) X(webhook) X(package) X(coupon) X(crm) \
	X(fleet) X(renewal) X(report) X(transaction) X(stock) \
	X(day) X(shift) X(channel) X(period) X(settlement) X(liability) X(custody) X(vat) X(voucher) \
	X(user) X(proposal) X(quota) X(log) X(exception) X(rules) X(import) X(db) X(archive) \
	X(doctor) X(version)
/* clang-format on */
#define DECLARE(noun) extern const struct command noun##_commands[];
#define ROW(noun) { #noun, noun##_commands },

NOUNS(DECLARE)
DECLARE(support_bundle)

static const struct {
	const char *name;
	const struct command *commands;
} nouns[] = { NOUNS(ROW){ "support-bundle", support_bundle_commands } };

static struct command *commands; /* of all nouns; owned until the process ends */

/* Fill `commands`, and return their number. */
static size_t gather(void)
{
	size_t n = 0;

	for (size_t i = 0; i < sizeof(nouns) / sizeof(nouns[0]); i++) {
		for (const struct command *c = nouns[i].commands; c->verb.run != NULL; c++) {
			commands = xreallocarray(commands, n + 1, sizeof(*commands));
			commands[n] = *c;
			commands[n++].noun = nouns[i].name;
		}
	}
	return n;
}

/* Exit if jansson runs out of memory. Otherwise a request could lack a field, and still be sent. */
static void *allocate_or_end(size_t bytes)
{
	void *p = malloc(bytes);

	if (p != NULL)
		return p;
	exit(say_failed(T("out of memory", "内存不足")));
}

int main(int argc, char **argv)
{
	const size_t n_commands = gather();
	struct ctl ctl = { .format = FORMAT_TABLE };
	const char *no_color = getenv("NO_COLOR"), *term = getenv("TERM");
	struct args args;
	int code;

	/* Whatever the environment says, we print UTF-8 and measure the width of UTF-8 text. */
	(void)setlocale(LC_CTYPE, "C.UTF-8");
	text_set_lang(text_lang_of_environment());
	ctl.color = isatty(STDOUT_FILENO) && (no_color == NULL || *no_color == '\0') &&
		    (term == NULL || term[0] != 'd');
	if (args_parse(argc, argv, commands, n_commands, &ctl, &args, &code) != 0)
		return code;
	if (ctl.format == FORMAT_XLSX && isatty(STDOUT_FILENO))
		return say_usage("", T("XLSX is not for the screen: add  > FILE.xlsx",
				       "XLSX 无法在终端显示，请在命令后加上 > 文件名.xlsx"));
	json_set_alloc_funcs(allocate_or_end, free);
	(void)curl_global_init(CURL_GLOBAL_DEFAULT);
	code = options_resolve_days(&ctl, &args);
	if (code == EXIT_OK)
		code = args.command->verb.run(&ctl, &args);
	curl_global_cleanup();
	return code;
}
