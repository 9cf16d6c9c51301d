#include "common/io/doctor/daemons.h"

#include <stddef.h>
#include <stdio.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/http/tls_ca.h"
#include "common/io/keys.h"
#include "common/io/sqlite/damage.h"

#define MIB (UINT64_C(1) << 20)

const struct daemon_facts daemon_hq = {
	.section = "hq",
	.program = "trib-hq",
	.http_listen = HQ_HTTP_LISTEN,
	.data_dir = HQ_DATA_DIR,
	.lock = LOCK_FILE,
	.reserve_bytes = 256 * MIB,
	.stops = "books",
	.secrets = { { KEYS_FILE, false },
		     { ACCOUNT_KEY_FILE, false },
		     { RECORDS_KEY_FILE, false },
		     { ADMIN_TOKEN_FILE, true },
		     { USERS_FILE, true },
		     { "approvals", true },
		     { "alerts.state", true },
		     { TLS_KEY_FILE, true } },
};

const struct daemon_facts daemon_crm = {
	.section = "crm",
	.program = "trib-crm",
	.secrets = { { HQ_TOKEN_FILE, false },
		     { NOTE_KEY_FILE, false },
		     { WEBHOOK_KEY_FILE, false },
		     { CONTACT_KEY_FILE, true },
		     { ONLINE_TOKEN_FILE, true },
		     { "sms.key", true },
		     { "mail.key", true },
		     { "wechat.key", true },
		     { "wechat_pay.key", true },
		     { "wechat_pay_v2.key", true },
		     { "wechat_pay_v3.key", true },
		     { "alipay.key", true } },
};

const struct daemon_facts daemon_relay = {
	.section = "relay",
	.program = "trib-relay",
	.http_listen = RELAY_HTTP_LISTEN,
	.data_dir = RELAY_DATA_DIR,
	.lock = SPOOL_FILE,
	.damaged = "spool_damaged",
	.enrolled = CERTIFICATE_FILE,
	.reserve_bytes = 64 * MIB, /* with less, the spool may run out of space at any moment */
	.stops = "uploads",
	.secrets = { { KEYS_FILE, false },
		     { ADMIN_TOKEN_FILE, true },
		     { TLS_KEY_FILE, true },
		     { DIRECTORY_FILE, true } },
};

const struct daemon_facts daemon_store = {
	.section = "store",
	.program = "trib-store",
	.http_listen = STORE_HTTP_LISTEN,
	.data_dir = STORE_DATA_DIR,
	.lock = JOURNAL_FILE,
	.damaged = "journal_damaged",
	.enrolled = CERTIFICATE_FILE,
	.reserve_bytes = STORE_RESERVE_MIB * MIB,
	.stops = "sales",
	.secrets = { { KEYS_FILE, false },
		     { CHAIN_KEYS_FILE, false },
		     { ADMIN_TOKEN_FILE, true },
		     { MEMBER_KEY_FILE, true },
		     { TLS_KEY_FILE, true },
		     { TLS_CA_KEY_FILE, true } },
};

void daemon_check_damage(json_t *findings, const struct daemon_facts *k, const char *dir)
{
	char detail[256], file[4200];

	if (k->damaged == NULL)
		return;
	snprintf(file, sizeof(file), "%s/%s", dir, k->lock);
	if (damage_corrected_ms(dir, k->lock) != 0)
		doctor_add(findings, DOCTOR_WARNING, "disk", "disk_bit_corrected", "{s:s}", "file",
			   file);
	if (!damage_read(dir, k->lock, detail, sizeof(detail)))
		return;
	doctor_add(findings, DOCTOR_PROBLEM, "disk", k->damaged, "{s:s, s:s, s:s}", "file", file,
		   "dir", dir, "detail", detail);
}
