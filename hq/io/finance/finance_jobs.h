/* Does what finance needs when time passes or the books grow. It uses a connection of its own, and
 * never the writer of the books.
 *
 *   tell of late days ──> compare lists again ──> match bills again ──> wait ──> from the beginning
 *
 * A step is one short statement, which is repeated while it finds work. So people's calls, which use the
 * same connection, wait for one of them at most. */
#ifndef TRIB_HQ_FINANCE_JOBS_H
#define TRIB_HQ_FINANCE_JOBS_H

#include "hq/io/hqd.h"

/* Called whenever the books can be written again. */
void finance_jobs_start(struct hqd *h);

#endif
