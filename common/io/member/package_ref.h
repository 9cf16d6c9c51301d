/* Keeps card numbers out of the ids that an old system has given to packages. */
#ifndef TRIB_IO_PACKAGE_REF_H
#define TRIB_IO_PACKAGE_REF_H

/* An old system may build a package's id from its card's number. The books keep that id, with "{card}" in place of the
 * number. These functions convert an id for the books, and back. A number of fewer than six characters stays, since an
 * id may contain it by chance. The caller frees the result. */
char *package_ref_hide(const char *id, const char *card_no);
char *package_ref_restore(const char *id, const char *card_no);

#endif
