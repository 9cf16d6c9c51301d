/* Defines each daemon's default addresses and folders, and the names of its files.
 *
 * The daemons use them, and so do the programs that examine a daemon.
 */
#ifndef TRIB_IO_DAEMON_PATHS_H
#define TRIB_IO_DAEMON_PATHS_H

/* Defaults, which the configuration can change. */
#define HQ_DATA_DIR "/var/lib/trib-hq"
#define HQ_HTTP_LISTEN "127.0.0.1:7403"
#define CRM_DATA_DIR "/var/lib/trib-crm"
#define CRM_HTTP_LISTEN "127.0.0.1:7406"
#define RELAY_DATA_DIR "/var/lib/trib-relay"
#define RELAY_HTTP_LISTEN "127.0.0.1:5613"
#define STORE_DATA_DIR "/var/lib/trib-store"
#define STORE_HTTP_LISTEN "127.0.0.1:7311"
#define STORE_RESERVE_MIB 64

/* Files in the daemon's data folder. */
#define ADMIN_TOKEN_FILE "admin.token"
#define ENDPOINTS_FILE "endpoints.json"
#define CERTIFICATE_FILE "certificate.bin" /* a store's or relay's; enrolment writes it last */
#define ACCOUNT_KEY_FILE "account.key" /* HQ's */
#define RECORDS_KEY_FILE "records.key" /* HQ's: it seals the members' records */
#define LOCK_FILE "lock" /* HQ's and trib-crm's */
#define USERS_FILE "users" /* HQ's: it has verifiers of passwords */
#define SETUP_TOKEN_FILE "setup.token" /* HQ's, while `trib-hq setup` runs */
#define RESTORE_TOKEN_FILE "restore.token" /* HQ's, while `trib-backup restore` runs */
#define CONTACT_KEY_FILE "contacts.key" /* trib-crm's: the key of its contacts' hashes */
#define NOTE_KEY_FILE "note.key" /* trib-crm's: it encrypts users' notes */
#define HQ_TOKEN_FILE "hq.token" /* trib-crm's: its token at HQ, and the key of HQ's calls to it */
#define ONLINE_TOKEN_FILE "online.token" /* trib-crm's: the token of its lane at the store ONLINE */
#define WEBHOOK_KEY_FILE "webhook.key" /* trib-crm's: the secrets of webhooks are derived from it */
#define SPOOL_FILE "spool.db" /* a relay's */
#define SPOOL_COPY_FILE "spool.copy" /* of a relay on HQ's machine, for trib-backup */
#define DIRECTORY_FILE "directory" /* of a relay: it has verifiers of passwords */
#define CHAIN_KEYS_FILE "chain.keys" /* a store's, like the next two */
#define JOURNAL_FILE "journal.db"
#define MEMBER_KEY_FILE "member.key"

/* This empty file of HQ's records that the keys beside it have been used with books. With an empty
 * database, HQ would use these keys to give out the numbers of stores and messages a second
 * time. */
#define HAS_BOOKS_FILE "has-books"

#endif
