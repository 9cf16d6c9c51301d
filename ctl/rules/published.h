/* Uploads the source files of a rule set to HQ, and downloads those of a published or proposed
 * version. */
#ifndef TRIB_CTL_PUBLISHED_H
#define TRIB_CTL_PUBLISHED_H

#include "common/io/rules/rule_source.h"
#include "ctl/client.h"

/* Send the source's parts. *ret_top is what names them in POST /v1/rules, a new reference. Results as
 * of client_ask(). */
int MUST_CHECK published_send_parts(const struct ctl *ctl, const struct rule_bytes *source,
				    json_t **ret_top);

/* Fetch a published version with its price lists. *ret is for rule_file_destroy(). ret_text may be
 * NULL; else it gets the rule file's text, for free(). Results as of client_ask(). */
int MUST_CHECK published_rules(const struct ctl *ctl, int64_t version, struct rule_file **ret,
			       char **ret_text);

/* The same for the rules of a proposal. */
int MUST_CHECK published_proposal(const struct ctl *ctl, int64_t id, struct rule_file **ret,
				  char **ret_text);

/* The version on which a proposal's changes were tried. 0: it proposes a file, or the chain had no rules. */
int MUST_CHECK published_base_of(const struct ctl *ctl, int64_t proposal, int64_t *ret);

/* The version that was published last, or 0. Results as of client_ask(). */
int MUST_CHECK published_newest(const struct ctl *ctl, int64_t *ret);

/* Print a version's catalog as the stores have it, or as XLSX. Without one, there are only headings. */
int MUST_CHECK published_print_catalog(const struct ctl *ctl, int64_t version);

#endif
