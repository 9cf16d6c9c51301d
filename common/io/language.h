/* Selects English or Chinese texts. The language belongs to the whole process, so a daemon sets it only in a child.
 * It is English at the start. */
#ifndef TRIB_IO_LANGUAGE_H
#define TRIB_IO_LANGUAGE_H

enum lang {
	LANG_EN,
	LANG_ZH
};

void text_set_lang(enum lang lang);
enum lang text_lang(void);

/* The sentence in the language chosen. */
const char *T(const char *en, const char *zh) __attribute__((format_arg(1), format_arg(2)));

/* Chinese where LC_ALL, LC_MESSAGES or LANG (the first that is set) begins with "zh". */
enum lang text_lang_of_environment(void);

#endif
