/* Opens a bill as it was downloaded from the payment channel: compressed by gzip, inside a ZIP
 * file, or uncompressed. */
#ifndef TRIB_CTL_UNPACK_H
#define TRIB_CTL_UNPACK_H

#include <stdio.h>

/* The sheet in the file, for fclose(). Of several CSV files in a ZIP file, it is the one whose name has
 * nothing in brackets: Alipay's other one is "…(汇总).csv". NULL after an error message. */
FILE *unpack_open(const char *path);

#endif
