/* The texts for each finding's code. {name} stands for the finding's fact of that name. The end of
 * the name tells the fact's unit: _bytes, _ms or _us. doctor_text.c translates known words. */
#ifndef TRIB_CTL_DOCTOR_TEXTS_H
#define TRIB_CTL_DOCTOR_TEXTS_H

struct finding_text {
	const char *code; /* NULL ends a table */
	const char *found_en, *found_zh;
	const char *cause_en, *cause_zh; /* NULL: all is well */
	const char *fix_en, *fix_zh;
};

extern const struct finding_text doctor_texts_machine[]; /* one daemon and its machine */
extern const struct finding_text doctor_texts_chain[]; /* nodes, links and what they know */

#endif
