/* Turns the certificates and messages that recovery got back into rows of the type trib.back. We
 * have signed them all, so one that cannot be unpacked means that memory has run out. Called by
 * recovery_take.c. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/io/config/config.h"
#include "common/io/staff.h"
#include "common/io/xalloc.h"
#include "hq/io/recovery/recovery_private.h"
#include "hq/io/db/exception.h"
#include "hq/io/db/exception.sql.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/streams.h"

/* Add an item about an incarnation. Takes its other fields. */
static void add(json_t *items, const char *what, int32_t node, uint32_t incarnation, json_t *fields)
{
	json_t *about = json_pack("{s:s, s:i, s:i}", "what", what, "store", node, "incarnation",
				  (int)incarnation);

	if (json_object_update_new(about, fields) < 0 || json_array_append_new(items, about) < 0)
		abort();
}

static json_t *bytea(ProtobufCBinaryData b)
{
	return b.len > 0 ? sqljson_bytea(b.data, b.len) : json_null();
}

static json_t *uuid(ProtobufCBinaryData id)
{
	return sqljson_uuid(id.data);
}

/* ---- incarnations ---- */

static json_t *seed(Trib__V1__Direction direction, const Trib__V1__Signed *certificate)
{
	uint8_t head[HEAD_BYTES];

	chain_seed(direction, certificate->payload.data, certificate->payload.len, head);
	return bytea((ProtobufCBinaryData){ sizeof(head), head });
}

static void add_fence(json_t *items, int32_t node, uint32_t incarnation, uint64_t seq)
{
	add(items, "fence", node, incarnation, json_pack("{s:I}", "seq", (json_int_t)seq));
}

void recovery_job_add_certificate(json_t *items, const Trib__V1__Signed *m,
				  const Trib__V1__Certificate *c)
{
	Trib__V1__Signed bare = *m; /* whoever shows it may have added fields */
	ProtobufCBinaryData packed = { .data = xmalloc(trib__v1__signed__get_packed_size(m)) };

	bare.base.n_unknown_fields = 0;
	packed.len = trib__v1__signed__pack(&bare, packed.data);
	add(items, c->has_node ? "incarnation" : "relay", c->node, c->incarnation,
	    json_pack("{s:i, s:s?, s:I, s:o, s:o, s:o, s:o, s:o}", "region", c->region, "code",
		      c->store, "seq", (json_int_t)c->prev_seq, "signed", bytea(packed), "sign_key",
		      bytea(c->sign_key), "curve_key", bytea(c->curve_key), "head",
		      seed(TRIB__V1__DIRECTION__UP, m), "down_head",
		      seed(TRIB__V1__DIRECTION__DOWN, m)));
	if (c->is_prev_repaired)
		add(items, "repaired", c->node, c->prev_incarnation, json_object());
	if (c->has_branch_of) /* such an incarnation is fenced from its beginning */
		add_fence(items, c->node, c->incarnation, 0);
	free(packed.data);
}

void recovery_job_add_revocation(json_t *items, int32_t node, uint32_t incarnation,
				 const Trib__V1__FenceNote *at)
{
	add(items, "revoked", node, incarnation,
	    at != NULL ?
		    json_pack("{s:I, s:o}", "seq", (json_int_t)at->seq, "head", bytea(at->head)) :
		    json_pack("{s:i}", "seq", 0));
}

/* Another host that has the numbers of the certificate's, or of its predecessor; NULL: there is none. */
static const struct hq_stream *find_rival(const struct hqd *h, const Trib__V1__Certificate *c)
{
	const struct hq_stream *same = streams_find(h, c->node, c->incarnation),
			       *before = streams_find(h, c->node, c->incarnation - 1);

	if (same != NULL)
		return streams_has_sign_key(same, c->sign_key) ? NULL : same;
	return before == NULL || streams_has_sign_key(before, c->prev_sign_key) ? NULL : before;
}

bool recovery_job_report_rival(const Trib__V1__Certificate *c)
{
	const struct hq_stream *rival = find_rival(recovery_job.h, c);
	char numbers[3][24];
	const char *values[] = { numbers[0], numbers[1], numbers[2] };

	if (rival == NULL)
		return false;
	snprintf(numbers[0], sizeof(numbers[0]), "%" PRId32, rival->node);
	snprintf(numbers[1], sizeof(numbers[1]), "%" PRIu32, c->incarnation);
	snprintf(numbers[2], sizeof(numbers[2]), "%" PRId64, c->issued_ms);
	db_query(recovery_job.h->db, report_enrolled_twice_sql, 3, values, exception_on_written,
		 NULL);
	return true;
}

static void add_note(json_t *items, const Trib__V1__FenceNote *n)
{
	Trib__V1__Signed *m =
		xcheck(trib__v1__signed__unpack(NULL, n->certificate.len, n->certificate.data));
	Trib__V1__Certificate *c =
		xcheck(trib__v1__certificate__unpack(NULL, m->payload.len, m->payload.data));

	if (!recovery_job_report_rival(c)) {
		recovery_job_add_certificate(items, m, c);
		if (n->is_revoked)
			recovery_job_add_revocation(items, c->node, c->incarnation, n);
		else
			add_fence(items, c->node, c->incarnation, n->seq);
		if (n->has_successor_store)
			add(items, "closed", c->node, c->incarnation,
			    json_pack("{s:i}", "successor_store", n->successor_store));
	}
	trib__v1__certificate__free_unpacked(c, NULL);
	trib__v1__signed__free_unpacked(m, NULL);
}

/* ---- settings and rules ---- */

static json_t *hours_of(const uint32_t *minutes, size_t n)
{
	json_t *hours = json_array();

	for (size_t i = 0; i < n; i++)
		sqljson_append(hours, json_integer(minutes[i]));
	return hours;
}

static json_t *staff_of(const Trib__V1__StoreStaff *list)
{
	json_t *employees = json_array();

	for (size_t i = 0; i < list->n_employees; i++) {
		const Trib__V1__Employee *e = list->employees[i];

		sqljson_append(employees,
			       json_pack("{s:s, s:s, s:o, s:b, s:I, s:I, s:o, s:I}", "staff",
					 e->staff, "name", e->name, "rights",
					 staff_rights_json(e->rights), "is_disabled",
					 e->is_disabled, "pin_no", (json_int_t)e->pin_no,
					 "changed_ms", (json_int_t)e->changed_ms, "code_hash",
					 bytea(e->code_hash), "code_expires_ms",
					 (json_int_t)e->code_expires_ms));
	}
	return xcheck(json_pack("{s:s?, s:s?, s:s?, s:s?, s:s?, s:o, s:o}", "name", list->name,
				"name_en", list->name_en, "phone", list->phone, "address",
				list->address, "city", list->city, "hours",
				hours_of(list->hours, list->n_hours), "employees", employees));
}

/* As trib.ordering_settings() has it. */
static json_t *ordering_of(const Trib__V1__OrderingSettings *o)
{
	return xcheck(json_pack("{s:o, s:I, s:I, s:I}", "hours", hours_of(o->hours, o->n_hours),
				"prepare_min", (json_int_t)o->prepare_min, "orders_per_quarter",
				(json_int_t)o->orders_per_quarter, "daily_limit",
				(json_int_t)o->daily_limit));
}

static json_t *settings_of(const Trib__V1__StoreSettings *s, const Trib__V1__StoreStaff *staff)
{
	json_t *limits = s->has_queued_limit ? json_pack("[I, I]", (json_int_t)s->queued_limit,
							 (json_int_t)s->queued_per_card_limit) :
					       NULL;

	return json_pack("{s:o*, s:o*, s:o*, s:s, s:s, s:i, s:b, s:o}", "queue_limits", limits,
			 "ordering", s->ordering != NULL ? ordering_of(s->ordering) : NULL, "staff",
			 staff != NULL ? staff_of(staff) : NULL, "entity", s->entity, "time_zone",
			 s->time_zone, "cutoff_min", s->cutoff_min, "allows_top_ups",
			 !s->forbids_top_ups, "region",
			 s->has_region ? json_integer(s->region) : json_null());
}

static json_t *rules_of(ProtobufCBinaryData bytes)
{
	Trib__V1__Signed *m = xcheck(trib__v1__signed__unpack(NULL, bytes.len, bytes.data));
	Trib__V1__RuleSet *set =
		xcheck(trib__v1__rule_set__unpack(NULL, m->payload.len, m->payload.data));
	json_t *fields = json_pack("{s:I, s:s?, s:o, s:o, s:o, s:I, s:I}", "version",
				   (json_int_t)set->version, "name", set->name, "signed",
				   bytea(bytes), "bytes", bytea(set->source), "parts",
				   bytea(set->parts), "starts_s", (json_int_t)set->starts_s,
				   "at_ms", (json_int_t)set->effective_ms);

	trib__v1__rule_set__free_unpacked(set, NULL);
	trib__v1__signed__free_unpacked(m, NULL);
	return fields;
}

/* ---- accounts ---- */

static void add_facts(json_t *items, const Trib__V1__DownMessage *m,
		      const Trib__V1__AccountFacts *f)
{
	if (f != NULL && f->points_passed > 0)
		add(items, "debt", m->node, m->incarnation,
		    json_pack("{s:o, s:I}", "account", uuid(f->account), "points",
			      (json_int_t)f->points_passed));
	for (size_t i = 0; f != NULL && f->tier_no != 0 && i <= f->n_paid_tiers; i++)
		add(items, "tier", m->node, m->incarnation,
		    json_pack("{s:o, s:s?, s:I}", "account", uuid(f->account), "tier",
			      i < f->n_paid_tiers ? f->paid_tiers[i] : f->tier, "tier_no",
			      (json_int_t)f->tier_no));
}

static void add_grant(json_t *items, const Trib__V1__DownMessage *m)
{
	json_t *slices = json_array();

	for (size_t i = 0; i < m->grant->n_slices; i++) {
		const Trib__V1__SliceEffect *s = m->grant->slices[i];

		if (json_array_append_new(slices, json_pack("[I, I, I]", (json_int_t)s->lot,
							    (json_int_t)s->principal,
							    (json_int_t)s->bonus)) < 0)
			abort();
	}
	add(items, "grant", m->node, m->incarnation,
	    json_pack("{s:b, s:I, s:I, s:o, s:o}", "is_refill", m->grant->is_refill, "seq",
		      (json_int_t)m->seq, "at_ms", (json_int_t)m->wall_ms, "account",
		      uuid(m->grant->account), "slices", slices));
	add_facts(items, m, m->grant->facts);
}

static void add_receipt(json_t *items, const Trib__V1__DownMessage *m)
{
	const Trib__V1__ReceiptGrant *g = m->receipt_grant;

	add(items, "grant", m->node, m->incarnation,
	    json_pack("{s:I, s:I, s:o, s:i, s:i, s:I, s:I}", "seq", (json_int_t)m->seq, "at_ms",
		      (json_int_t)m->wall_ms, "account",
		      g->facts != NULL ? uuid(g->facts->account) : json_null(), "of_store",
		      g->receipt->node, "of_incarnation", (int)g->receipt->incarnation, "of_seq",
		      (json_int_t)g->receipt->seq, "refunded", (json_int_t)g->refunded));
	add_facts(items, m, g->facts);
}

bool recovery_job_add_message(json_t *items, const Trib__V1__DownMessage *m)
{
	switch ((int)m->body_case) {
	case TRIB__V1__DOWN_MESSAGE__BODY_STORE_SETTINGS:
		add(items, "settings", m->node, m->incarnation,
		    settings_of(m->store_settings, m->staff));
		return true;
	case TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET:
	case TRIB__V1__DOWN_MESSAGE__BODY_RULE_SET_IN_PARTS: /* the same bytes of the union */
		add(items, "rules", m->node, m->incarnation, rules_of(m->rule_set));
		return true;
	case TRIB__V1__DOWN_MESSAGE__BODY_ENDED:
		add_fence(items, m->node, m->incarnation, m->ended->seq);
		add(items, "ended", m->node, m->incarnation, json_object());
		return true;
	case TRIB__V1__DOWN_MESSAGE__BODY_FENCE_NOTE:
		add_note(items, m->fence_note);
		return true;
	case TRIB__V1__DOWN_MESSAGE__BODY_RULE_PART:
		add(items, "part", m->node, m->incarnation,
		    json_pack("{s:o}", "bytes", bytea(m->rule_part)));
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_ACCOUNT_FACTS:
		add_facts(items, m, m->account_facts);
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_MEMBER_NEWS:
		if (m->member_news->has_forgotten)
			add(items, "forgotten", m->node, m->incarnation,
			    json_pack("{s:o, s:I, s:I}", "account", uuid(m->member_news->forgotten),
				      "at_ms", (json_int_t)m->wall_ms, "years",
				      (json_int_t)config_int(recovery_job.h->config, "hq",
							     "keep_buyers_years")));
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_GRANT:
		add_grant(items, m);
		break;
	case TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT:
		add_receipt(items, m);
		break;
	}
	return false;
}
