/* Removes secrets and personal data from what goes into a support bundle.
 *
 * Each function keeps only what it knows to be harmless, and writes "[removed]" for the rest. So a
 * new log field or configuration key is left out until somebody lists it in redact.c.
 * docs/internals/operation/support-bundle.md has the design. */
#ifndef TRIB_CTL_REDACT_H
#define TRIB_CTL_REDACT_H

#include <jansson.h>
#include <stdio.h>

#define REDACTED "[removed]"

/* Write a message that may quote data, such as an error of PostgreSQL or of a provider. What stays
 * are lower-case words, small numbers, versions, paths and the addresses of servers. */
void redact_text(FILE *f, const char *text);

/* Write the "key=value" fields of a log event, with blanks between them. A line may name its event
 * itself, as those of log_event() do; until then `event` applies. */
void redact_fields(FILE *f, const char *event, const char *line);

/* Write one line of a configuration file, without its newline. A comment becomes empty. */
void redact_config_line(FILE *f, const char *line);

/* Redact a finding of the doctor in place, and give it English texts from the redacted facts. */
void redact_finding(json_t *finding);

#endif
