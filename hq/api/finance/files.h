/* Admin API: has a child process convert other programs' files (hq/io/finance/conversion.h). A
 * conversion changes nothing, and neither HQ nor its audit log keeps the file. */
#ifndef TRIB_HQ_FILES_H
#define TRIB_HQ_FILES_H

#include "hq/api/api.h"

/* Convert the request's body and the text `more`, and answer with the result. */
void api_convert(struct call *call, const char *more);

#endif
