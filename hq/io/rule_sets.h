/* Keeps the published versions of the rules in HQ's memory.
 *
 * Every version is listed. The version in force and future versions are always compiled. Older ones
 * stay compiled only while they fit into RULE_SETS_SPARE_BYTES. */
#ifndef TRIB_HQ_RULE_SETS_H
#define TRIB_HQ_RULE_SETS_H

#include "common/io/rules/rule_version.h"

#define RULE_SETS_SPARE_BYTES ((size_t)128 * 1024 * 1024) /* for older versions */

struct published_rules {
	uint64_t version;
	int64_t starts_s; /* in store time; 0: at once */
	int64_t effective_ms; /* when that is in the last store; or when it was published */
	bool is_in_parts;
	bool is_from_file; /* and not from changes or a recovery (CG6) */
	uint32_t format; /* as in `compiled`; 0 also if it was not compiled since HQ started */
	bool is_lost; /* what the database has of it is damaged */
	struct rule_version compiled; /* owned; empty: not in memory */
	uint64_t used; /* rule_sets.uses when it was last needed */
};

struct rule_sets { /* zero is empty */
	struct published_rules *list; /* owned; by rising version */
	size_t n;
	uint64_t uses;
};

/* What these functions return is valid until the next rule_sets_add() or rule_sets_keep(). */

/* NULL: there is no such version. */
struct published_rules *rule_sets_find(const struct rule_sets *s, uint64_t version);

/* List a version, unless it is listed. Aborts when out of memory. */
struct published_rules *rule_sets_add(struct rule_sets *s, const struct published_rules *p);

/* Keep a compiled version, and drop older ones that then exceed the memory limit. Takes v. */
void rule_sets_keep(struct rule_sets *s, struct published_rules *p, struct rule_version *v,
		    int64_t wall_ms);

/* The newest version whose time has come in all stores; NULL: there is none. */
const struct published_rules *rule_sets_due(const struct rule_sets *s, int64_t wall_ms);

/* Its number; or 0. */
uint64_t rule_sets_due_version(const struct rule_sets *s, int64_t wall_ms);

/* The rules that HQ itself applies: those of rule_sets_due(). NULL: there are none. */
const Trib__V1__RuleSet *rule_sets_in_force(const struct rule_sets *s, int64_t wall_ms);

/* The oldest version above `after` that is in force at wall_ms or will be later; NULL: none. */
const struct published_rules *rule_sets_next(const struct rule_sets *s, uint64_t after,
					     int64_t wall_ms);

/* Unpack a row of trib.rule_set, if that key signed it as this version. The result is for
 * trib__v1__rule_set__free_unpacked(). NULL: it did not. */
Trib__V1__RuleSet *rule_sets_verify(uint64_t version, ProtobufCBinaryData signed_set,
				    const uint8_t hq_key[32]);

/* Compile a row of trib.rule_set, if that key signed it as this version. Errors as of
 * rule_version_init(). */
int MUST_CHECK rule_sets_compile(uint64_t version, ProtobufCBinaryData signed_set,
				 ProtobufCBinaryData source, const uint8_t hq_key[32],
				 struct rule_version *ret, char *err);

void rule_sets_finish(struct rule_sets *s);

#endif
