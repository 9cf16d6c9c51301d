/* Opens a bill as it was downloaded from the payment channel: compressed by gzip, inside a ZIP
 * file, or uncompressed. */
#ifndef TRIB_IO_UNPACK_H
#define TRIB_IO_UNPACK_H

#include <stdbool.h>
#include <stdio.h>

/* The sheet in the file, for fclose(). Of several CSV files in a ZIP file, it is the one whose name has
 * nothing in brackets: Alipay's other one is "…(汇总).csv". NULL: *ret_why is the reason, a static
 * text in the user's language. */
FILE *unpack_open(const char *path, const char **ret_why);

/* ---- for a process in the sandbox, which can open no file ---- */

/* Open the scratch files, and load the converters of all encodings. False: see errno. */
bool unpack_prepare(void);

/* Store the bytes of the upload; call it once. False: there is no space. */
bool unpack_set_upload(const void *bytes, size_t len);

/* The readers take this pointer as the upload's path. The upload can be open only once at a time. */
extern const char unpack_upload[];

#endif
