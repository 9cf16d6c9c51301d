/* How a command names an account: by ACCOUNT, its first position, or by --card-file. */
#ifndef TRIB_CTL_ACCOUNT_ARGS_H
#define TRIB_CTL_ACCOUNT_ARGS_H

#include "common/core/ids.h"
#include "ctl/args.h"

#define CARD_BYTES 128

/* Read a line of a file, or of stdin for "-", into CARD_BYTES. A card number is a credential, so it is no
 * argument, which others could see. EXIT_OK, or EXIT_FAILED after an error message. */
int read_card(const char *path, char *ret);

/* ACCOUNT as the API wants it, also if it was given as the uuid of the reporting views; or NULL. */
const char *given_account(const struct args *args, char ret[ACCOUNT_TEXT_BYTES]);

/* Check that there is either this id or a file. EXIT_OK, or EXIT_USAGE after an error message. */
int check_named(const struct args *args, const char *command, const char *id);

#endif
