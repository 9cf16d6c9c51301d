/* Keeps each certificate that HQ issues in the file `certificates` of its data folder, one in hex on each line.
 *
 * A restored database lacks the stores and relays that were enrolled after the backup. While such a node
 * is offline, nothing else may show that HQ must wait for it (MD15). */
#ifndef TRIB_HQ_CERTIFICATE_FILE_H
#define TRIB_HQ_CERTIFICATE_FILE_H

#include "hq/io/hqd.h"

/* Append a packed certificate, which must be committed, unless the file has it. A failure is only logged,
 * and the file is not synced, because each load of the books adds all their certificates. */
void certificate_file_add(const struct hqd *h, const uint8_t *certificate, size_t len);

/* Call `found` for each certificate of a node that the books lack, the oldest first. It borrows the
 * certificate, and must verify it. Lines that cannot be read are skipped. */
void certificate_file_find_lost(struct hqd *h, bool (*found)(const Trib__V1__Signed *certificate));

#endif
