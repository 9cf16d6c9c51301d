/* HQ's side of enrolment, by which a new host or relay joins the chain.
 *
 * HQ issues a one-time code. The host or relay proves with a MAC that it knows the code, and gets a
 * grant with its certificate. HQ keeps the grant, so that it can answer again if its reply is lost.
 *
 *   issue ──> code (24 h) ──request──> code's row ──MAC──> one op: certificate, first down
 *                                          │               messages, code used, grant kept
 *                                          └── the same request again: the same grant again */
#ifndef TRIB_HQ_ENROLMENT_H
#define TRIB_HQ_ENROLMENT_H

#include "common/io/enroll/enroll.h"
#include "hq/io/hqd.h"

#define ENROLL_CERTIFICATE_MAX 320 /* the most bytes of a store's certificate, signed */
#define ENROLL_CODE_LIFETIME_MS (24 * INT64_C(3600) * 1000)

/* ---- requests (enroll.c) ---- */

/* Handle an enrolment request that came over a relay's link or over the open socket. `from` is the
 * rate limit for that link or socket, and must outlive the request. reply is called once, maybe
 * later; the peer may be gone by then. */
void enroll_request(struct hqd *h, struct enroll_bucket *from, const Trib__V1__Enroll *e,
		    void (*reply)(void *ctx, const Trib__V1__EnrollReply *r), void *ctx);

/* enroll_assignment.c: answer a store that asks where its relay is. reply is called once, at once. */
void enroll_send_assignment(struct hqd *h, const Trib__V1__Enroll *e,
			    void (*reply)(void *ctx, const Trib__V1__EnrollReply *r), void *ctx);

/* ---- issuing (enroll_issue.c) ---- */

struct store_contact { /* NULL: the field stays as it is */
	const char *name;
	const char *name_en, *phone; /* "": removes it */
};

struct enroll_issue_store { /* NULL fields: as the store has them; for a new store, the default */
	const char *code;
	bool is_next_host; /* the store is fenced, and stays as it is */
	const char *entity; /* "default" */
	const char *time_zone; /* "Asia/Shanghai" */
	int cutoff_min; /* -1: as it is, or 0 */
	struct store_contact contact;
};

/* Issue a code for a store or, where store is NULL, for the relay of a region. Makes the store's or
 * region's row if it is new; name is the region's, or NULL. Older unused codes for the same store
 * (also in another region) or relay become void. done gets err 0 with the code, which is wiped
 * afterwards; ERR_STATE: enrolled already; ERR_INVALID: the database refused a value (an unknown
 * time zone, say); else as in book_op.done. */
void enroll_issue(struct hqd *h, int32_t region, const char *name,
		  const struct enroll_issue_store *store, const char *reason,
		  void (*done)(void *ctx, int err, const char *message, const char *code,
			       int64_t expires_ms),
		  void *ctx);

/* Issue a code for another relay of a region that has one; ERR_STATE: it has none. Nothing else
 * changes until the code is used, so a mistyped number does no harm. */
void enroll_issue_next_relay(struct hqd *h, int32_t region, const char *reason,
			     void (*done)(void *ctx, int err, const char *message, const char *code,
					  int64_t expires_ms),
			     void *ctx);

/* ---- granting (enroll_grant.c) ---- */

/* A request whose code was proven, and whom it is for. Owned by enroll.c, with its strings. */
struct enroll_subject {
	struct enroll_code code;
	struct enroll_exchange exchange;
	uint8_t code_id[ENROLL_CODE_ID_BYTES];
	uint8_t request_hash[32];
	int32_t region;
	int32_t node; /* 0: the region's relay */
	char store[STORE_CODE_MAX];
	char *entity, *time_zone;
	int32_t cutoff_min;
	int64_t misses_limit; /* -1: none */
	bool allows_top_ups;
	bool is_successor; /* it has no code, but the store's promise; the sealed grant is empty */
	uint32_t branch_of; /* as in Certificate; 0: none */
	bool is_prev_repaired; /* as in Certificate */
};

struct enroll_op;

/* Enrol the store or relay in one transaction. done gets err 0 with the sealed grant, or an error
 * as in book_op.done; `refused` is then the reason's name, if the state forbids it, or NULL. s must
 * stay valid until then. */
void enroll_grant(struct hqd *h, const struct enroll_subject *s,
		  void (*done)(void *ctx, int err, const char *refused,
			       const ProtobufCBinaryData *sealed),
		  void *ctx);

/* Pack the payload of a certificate into ret[0..cap), and return its length. */
size_t enroll_certificate_pack(const struct hqd *h, const struct enroll_subject *s,
			       uint32_t incarnation, int64_t issued_ms, uint8_t *ret, size_t cap);

#endif
