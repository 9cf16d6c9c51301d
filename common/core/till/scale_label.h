/* Reads the barcode that a label scale prints, by the patterns of `counter.scale_codes`.
 *
 *     26IIIIIAAAAAWWWWWC     a digit   itself             A   the amount, in fen
 *     261000101724012357     I         the article        W   the weight, in grams
 *                            C         the check digit of GS1, as in EAN-13
 *                            X         any digit, such as a check digit of another kind
 *
 * The article's number is a barcode or an SKU: as printed, without its leading zeros, or with all that precedes it.
 */
#ifndef TRIB_CORE_SCALE_LABEL_H
#define TRIB_CORE_SCALE_LABEL_H

#include "common/core/till/catalog.h"

/* True if it begins with a digit and ends with C or X, and has one run of I, and one of A or W or of both. */
bool scale_label_is_pattern(const char *pattern);

/* Set the line's SKU, quantity and amount from l->label, or return why not. The amount is ARTICLE_NO_AMOUNT if the
 * label has none. A code that an article has as a whole means one piece of it. The SKU is set as soon as
 * the article is known, also with a refusal.
 *
 * If the label has only an amount, a quantity above 0 stays. Otherwise it follows from the present price. */
enum article_refusal scale_label_read(const struct till_context *t, struct sale_line *l);

/* Whether the code has the length and the fixed digits of one of the catalog's patterns. */
bool scale_label_fits(const struct catalog *c, const char *code);

/* Whether a label's amount may differ by so many fen from the catalog's, although the scale has the same price.
 * That is the price of one gram, rounded up. */
bool scale_label_is_rounding(const struct article *a, int64_t difference);

#endif
