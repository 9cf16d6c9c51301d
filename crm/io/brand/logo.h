/* Checks the file that a chain wants as its logo, in the sandbox. */
#ifndef TRIB_CRM_LOGO_H
#define TRIB_CRM_LOGO_H

#define LOGO_MAX_BYTES 16384
#define LOGO_TASK "logo"

/* The child's main(). For a PNG, JPEG, WebP or SVG that may be served, it writes the media type. Otherwise it writes
 * the code of an error of the API. It decodes no pixels. */
_Noreturn void logo_main(void);

/* Return NULL if the child's output is one of those media types; otherwise the static code of the error. */
const char *logo_error(const char *output);

#endif
