/* Notes in HQ's data folder which down message HQ has committed last, before that message is sent.
 *
 * A copy of the cluster's files that is put back looks like a mere restart of PostgreSQL. But the
 * writer commits one transaction after the other. So a database that has the noted message has all
 * earlier ones too, and a database that lacks it was restored.
 *
 * A till waits for each grant, so HQ does not sync the note to the disk. After a power cut it may
 * name an earlier message or none. That proves less, but nothing that is false. */
#ifndef TRIB_HQ_LAST_MESSAGE_H
#define TRIB_HQ_LAST_MESSAGE_H

#include "hq/io/hqd.h"

/* Note the end of this down log, which must be committed. A failure is only logged. */
void last_message_note(const struct hqd *h, const struct hq_stream *s);

/* Whether the loaded streams lack the noted message. False if there is no readable note. */
bool last_message_is_missing(const struct hqd *h);

#endif
