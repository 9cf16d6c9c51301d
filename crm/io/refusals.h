/* Counts equal refusals in a row, for each call of a gateway and each template of a channel.
 *
 * One refusal may be the member's fault. The same refusal again and again is the chain's, whatever its code. The doctor
 * reports such a series from its 5th refusal. From the 20th, the sender holds the template's messages, and lets one try
 * after 1, 2, 4, ... seconds, and at least once in ten minutes. A success or another code ends the series, and so does
 * a day without a refusal. The counts are kept in memory.
 *
 * `service` is a gateway or a channel, and `subject` is a call or a template. */
#ifndef TRIB_CRM_REFUSALS_H
#define TRIB_CRM_REFUSALS_H

#include <jansson.h>
#include <stdbool.h>

#include "common/io/metrics.h"

/* Count a refusal. `message` is the peer's prose, or NULL. Long numbers in it are masked. */
void refusals_count(const char *service, const char *subject, const char *code,
		    const char *message);

/* Give the subject of a series the name by which users know it. */
void refusals_name(const char *service, const char *subject, const char *name);

/* End a series. NULL matches each service, or each subject. */
void refusals_clear(const char *service, const char *subject);

bool refusals_is_held(const char *service, const char *subject);

/* Record that a request leaves. If its subject is held, the next one has to wait. */
void refusals_note_try(const char *service, const char *subject);

/* Add the service's held subjects to a JSON object, each with whether a request may try now. */
void refusals_list_held(const char *service, json_t *held);

/* Append the doctor's findings to a JSON array. */
void refusals_examine(json_t *findings);

void refusals_measure(struct metrics *m);

#endif
