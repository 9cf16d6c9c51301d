/* The privacy notice as JSON: {"version": 2, "zh": "…", "en": "…"}.
 *
 * Each line of a text is a paragraph, or a heading if it begins with "# ". Version 1 is part of the
 * programs, so a chain has a notice without any set-up. Later ones are in trib.privacy_notice. */
#ifndef TRIB_IO_PRIVACY_NOTICE_H
#define TRIB_IO_PRIVACY_NOTICE_H

#include <jansson.h>
#include <stdint.h>

#define PRIVACY_NOTICE_MAX_BYTES (96 * 1024) /* of its JSON; a request to HQ has at most 64 KiB */

/* Return a notice as a new object. An empty text gives version 1. */
json_t *privacy_notice_load(const char *text);

/* The version of the notice that privacy_notice_load() would return. */
uint32_t privacy_notice_version(const char *text);

#endif
