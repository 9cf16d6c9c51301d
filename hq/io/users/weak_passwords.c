#include "hq/io/users/weak_passwords.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include <crack.h> /* it needs size_t */

#include "common/io/console/passwords.h"

#define MIN_CHARACTERS 8 /* PASSWORD_MIN counts bytes, of which a Chinese character has three */
#define MIN_WORD_BYTES 3

/* The product's names, and parts of popular passwords that cracklib's English dictionary misses. */
static const char *const known_words[] = { "tributary", "baichuan", "百川",    "password",
					   "p@ssw0rd",  "passw0rd", "welcome", "admin",
					   "woaini",    "iloveyou", "5201314", "1314",
					   "qwer",      "asdf",     "zxcv",    "1qaz",
					   "2wsx",      "1q2w3e",   "1234" };

static void mark_word(const char *password, const char *word, bool is_known[PASSWORD_MAX])
{
	size_t len = strlen(word);

	for (const char *p = password; len >= MIN_WORD_BYTES && (p = strcasestr(p, word)) != NULL;
	     p++)
		memset(is_known + (p - password), true, len);
}

/* Count the characters that are no part of a known word or of these names. */
static size_t count_own_characters(const char *password, const char *user, const char *chain)
{
	bool is_known[PASSWORD_MAX] = { false };
	size_t n = 0;

	mark_word(password, user, is_known);
	mark_word(password, chain, is_known);
	for (size_t i = 0; i < sizeof(known_words) / sizeof(known_words[0]); i++)
		mark_word(password, known_words[i], is_known);
	for (size_t i = 0; password[i] != '\0'; i++)
		n += !is_known[i] && (password[i] & 0xc0) != 0x80;
	return n;
}

bool weak_passwords_has_dictionary(void)
{
	char index[PATH_MAX];

	snprintf(index, sizeof(index), "%s.pwi", GetDefaultCracklibDict());
	return access(index, R_OK) == 0;
}

int weak_passwords_check(const char *password, const char *user, const char *chain)
{
	const char *dictionary = GetDefaultCracklibDict();

	/* cracklib would report a missing dictionary like a weak password. */
	if (!weak_passwords_has_dictionary())
		return ERR_NOT_FOUND;
	if (strlen(password) > PASSWORD_MAX ||
	    count_own_characters(password, user, chain) < MIN_CHARACTERS)
		return ERR_INVALID;
	/* With a user's name, cracklib does not ask the system for the name of this process's user. */
	return FascistCheckUser(password, dictionary, user, "") == NULL ? 0 : ERR_INVALID;
}
