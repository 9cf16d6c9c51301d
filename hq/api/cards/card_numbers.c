#include "hq/api/cards/card_numbers.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/card_seal.h"
#include "common/io/xalloc.h"
#include "hq/api/export.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/approvals.h"
#include "hq/api/cards/card_numbers.sql.h"

const char *card_numbers_next(const uint8_t account_key[ACCOUNT_KEY_BYTES], const char *list,
			      char ret[CARD_NO_MAX + 1])
{
	size_t n_digits = strcspn(list, " "), len;
	uint8_t sealed[CARD_SEALED_MAX];

	if (sodium_hex2bin(sealed, sizeof(sealed), list, n_digits, NULL, &len, NULL) != 0 ||
	    card_unseal(account_key, (ProtobufCBinaryData){ len, sealed }, ret) < 0)
		ret[0] = '\0';
	return list + n_digits + (list[n_digits] == ' ');
}

bool card_numbers_is_on_card(const char *card_no)
{
	size_t len = strlen(card_no);

	return len < 4 || strcmp(card_no + len - 4, "NONE") != 0;
}

void card_numbers_set_hash(struct call *c)
{
	const char *card_no = call_text(c, "card_no");
	uint8_t card[ACCOUNT_ID_BYTES];

	account_id(c->h->account_key, card_no, strlen(card_no), card);
	call_set_hex(c, "card", card, sizeof(card));
}

/* ---- the export ---- */

enum column {
	COLUMN_CARD,
	COLUMN_ACCOUNT,
	COLUMN_STATUS,
	COLUMN_STORE,
	COLUMN_PRINCIPAL,
	COLUMN_BONUS,
	COLUMN_POINTS,
	N_COLUMNS,
};

static const struct export_column columns[N_COLUMNS] = {
	[COLUMN_CARD] = { "Card", "卡号", XLSX_TEXT, false },
	[COLUMN_ACCOUNT] = { "Account", "账户号", XLSX_TEXT, false },
	[COLUMN_STATUS] = { "Status", "状态", XLSX_TEXT, false },
	[COLUMN_STORE] = { "Home store", "开卡门店", XLSX_TEXT, false },
	[COLUMN_PRINCIPAL] = { "Principal", "本金", XLSX_MONEY, true },
	[COLUMN_BONUS] = { "Bonus", "赠送金", XLSX_MONEY, true },
	[COLUMN_POINTS] = { "Points", "积分", XLSX_NUMBER, true },
};

static bool fill(struct export_row *ret, const PGresult *r, int row, void *key)
{
	json_t *account = api_account(r, row, EXPORT_CARDS_ACCOUNT);
	char card_no[CARD_NO_MAX + 1];

	(void)card_numbers_next(key, pg_text(r, row, EXPORT_CARDS_SEALED), card_no);
	export_put(ret, COLUMN_CARD,
		   card_no[0] != '\0' ? export_card(ret, card_no) :
					export_word(ret, "Unreadable", "无法读取"));
	export_put(ret, COLUMN_ACCOUNT, json_string_value(account));
	export_put(ret, COLUMN_STATUS,
		   export_name(ret, "card_status", pg_text(r, row, EXPORT_CARDS_STATUS)));
	export_put(ret, COLUMN_STORE, pg_text(r, row, EXPORT_CARDS_HOME_STORE));
	if (pg_bool(r, row, EXPORT_CARDS_IS_FIRST)) {
		export_put_int(ret, COLUMN_PRINCIPAL, pg_int(r, row, EXPORT_CARDS_PRINCIPAL));
		export_put_int(ret, COLUMN_BONUS, pg_int(r, row, EXPORT_CARDS_BONUS));
		export_put_int(ret, COLUMN_POINTS, pg_int(r, row, EXPORT_CARDS_POINTS));
	}
	json_decref(account);
	return true;
}

static void destroy_key(void *key)
{
	sodium_memzero(key, ACCOUNT_KEY_BYTES);
	free(key);
}

void call_export_cards(struct call *c)
{
	static const struct export_kind kind = { .file = "card-numbers",
						 .en = "Card numbers",
						 .zh = "卡号及余额",
						 .columns = columns,
						 .n_columns = N_COLUMNS,
						 .fill = fill,
						 .destroy = destroy_key };

	if (api_use_permit(c->req, &card_number_proposals, "export_cards", "all", json_object(),
			   call_text(c, "reason")))
		call_export(c, &kind, STATEMENT(export_cards),
			    memcpy(xmalloc(ACCOUNT_KEY_BYTES), c->h->account_key,
				   ACCOUNT_KEY_BYTES));
}
