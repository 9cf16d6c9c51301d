#include "ctl/account_args.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "ctl/text.h"

#define ACCOUNT_CHARACTERS 26
#define UUID_CHARACTERS 36

int read_card(const char *path, char *ret)
{
	FILE *f = strcmp(path, "-") == 0 ? stdin : fopen(path, "re");
	char *line = NULL;
	size_t len;

	if (f == NULL) {
		say("%s: %s", path, strerror(errno));
		return EXIT_FAILED;
	}
	line = fgets(ret, CARD_BYTES, f);
	if (f != stdin)
		fclose(f);
	len = line != NULL ? strcspn(ret, "\r\n") : 0;
	if (len == 0 || len >= CARD_BYTES - 1) {
		say(T("%s: expected one line with a card number or PIN", "%s：应为一行卡号或密码"),
		    path);
		return EXIT_FAILED;
	}
	ret[len] = '\0';
	return EXIT_OK;
}

const char *given_account(const struct args *args, char ret[ACCOUNT_TEXT_BYTES])
{
	const char *id = args->positions[0];
	uint8_t account[ACCOUNT_ID_BYTES];
	size_t len;

	if (id == NULL || strlen(id) != UUID_CHARACTERS ||
	    sodium_hex2bin(account, sizeof(account), id, UUID_CHARACTERS, "-", &len, NULL) != 0 ||
	    len != sizeof(account))
		return id;
	account_format(account, ret);
	return ret;
}

int check_named(const struct args *args, const char *command, const char *id)
{
	if ((id != NULL) == (args_value(args, "card-file") != NULL))
		return say_usage(command, T("give either ACCOUNT or --card-file",
					    "请给出 ACCOUNT 或 --card-file 之一"));
	if (id != NULL && strlen(id) != ACCOUNT_CHARACTERS)
		return say_usage(command,
				 T("%s is not an account id (26 characters). For a card: tribctl "
				   "%s --card-file -",
				   "%s 不是账户号（26 个字符）。按卡号查询：tribctl %s "
				   "--card-file -"),
				 id, command);
	return EXIT_OK;
}
