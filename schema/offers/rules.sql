-- Rule sets, tier reviews, and the reports on priced receipts.
--
-- A large rule set is stored in parts, each named by its SHA-256. The `top` of a rule set names the parts of its
-- index, and the index names the parts of its source: see common/io/rules/rule_source.h.
--
-- The tier review follows ingest. docs/internals/offers/pricing.md has the design.
--
--   bookings ─────────────────────┬──update_tier_histories()──> tier_history ──┐
--   receipt ──> tier_correction ──┘             │                              v
--   time, new rules ──gather_tier_reviews()─────┴──> tier_review_due ─────> trib-hq ──> account.tier, tier_status
--
-- trib-hq plans its statements once, with nested loops only. Each OFFSET 0 keeps a subquery one lookup by index.
-- The kinds of entries are 35 top_up, 36 sale, 37 refund, 38 refund_top_up, 51 reversal and 120 card_changed (a merge).
--
-- Invariants
--   B17  trib.tier_had has each tier that an account ever had, and each tier that a booked top-up gave.
--   B18  While the rules use tier status, no account with unreviewed entries is forgotten. It is in
--        trib.tier_review_due or trib.tier_correction, or it comes after tier_review.swept, or these entries come after
--        tier_review.booking.
--   B19  Each store in trib.account_known has been sent the tier status that its row names, or has a row in
--        trib.facts_due.
--   B195 While the rules use tier status, a row of trib.tier_history that has tier_review.generation equals what the
--        journal gives, except for the rows of trib.tier_correction, and the bookings after both its own `booking` and
--        tier_review.booking. One transaction takes these and appends them, so a crash or a restore keeps all in step.
--   B196 Whoever writes trib.tier_history has locked trib.tier_review. Ingest writes only trib.tier_correction.

-- Returns the tiers that hold beside an account's highest one, from two columns of its trib.tier_status.
CREATE OR REPLACE FUNCTION trib.tiers_beside(highest text, paid text[], earned text)
RETURNS text[]
LANGUAGE sql IMMUTABLE
	RETURN array_remove(CASE WHEN earned = '' OR earned = ANY (paid) THEN paid ELSE paid || earned END, highest);

-- Returns an account's earned or given tier, from the same columns. These are null if it has no trib.tier_status.
CREATE OR REPLACE FUNCTION trib.earned_tier(highest text, paid text[], earned text)
RETURNS text
LANGUAGE sql IMMUTABLE
	RETURN CASE WHEN paid <> '{}' THEN earned ELSE highest END;

-- Each tier that holds beside an account's highest one.
CREATE OR REPLACE VIEW trib.other_tier AS
	SELECT s.account, t.tier
	FROM trib.tier_status s,
		LATERAL (SELECT tier FROM trib.account WHERE account = s.account OFFSET 0) a,
		unnest(trib.tiers_beside(a.tier, s.paid_tiers, s.earned_tier)) t(tier)
	WHERE s.paid_tiers <> '{}';

-- Splits a list of part names, and returns each 32-byte hash with its position.
CREATE OR REPLACE FUNCTION trib.part_names(names bytea)
RETURNS TABLE (ordinal integer, hash bytea)
LANGUAGE sql IMMUTABLE STRICT ROWS 100 AS $$
	SELECT i, substr(names, i, 32) FROM generate_series(1, length(names), 32) i
$$;

-- Returns the named parts, concatenated, or null if one is missing. For a top this gives the index, and for an index
-- the source.
CREATE OR REPLACE FUNCTION trib.join_parts(names bytea) RETURNS bytea LANGUAGE sql STABLE STRICT AS $$
	SELECT string_agg(p.bytes, '' ORDER BY n.ordinal)
	FROM trib.part_names(names) n
	LEFT JOIN trib.rule_part p USING (hash)
	HAVING count(*) = count(p.hash)
$$;

-- Returns the source of a rule set, or null if a part is missing.
CREATE OR REPLACE FUNCTION trib.rule_source(top bytea) RETURNS bytea LANGUAGE sql STABLE STRICT AS $$
	SELECT trib.join_parts(trib.join_parts(top))
$$;

-- Returns whether all parts of a rule set are stored. Unlike trib.rule_source(), it reads only those of the index.
CREATE OR REPLACE FUNCTION trib.has_parts(top bytea) RETURNS boolean LANGUAGE sql STABLE STRICT AS $$
	SELECT coalesce(bool_and(EXISTS (SELECT FROM trib.rule_part p WHERE p.hash = n.hash OFFSET 0)), false)
	FROM trib.part_names(trib.join_parts(top)) n
$$;

-- Returns the rule file of the rule set with this top, or null if a part is missing. The source begins with that file,
-- which ends at the first NUL. Grants wait while a set is published, so this does not read the catalog behind it.
CREATE OR REPLACE FUNCTION trib.rule_file(top bytea) RETURNS jsonb LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
	name bytea;
	part bytea;
	pieces bytea[] := '{}';
	ends integer;
BEGIN
	IF NOT trib.has_parts(top) THEN
		RETURN NULL;
	END IF;
	FOR name IN SELECT hash FROM trib.part_names(trib.join_parts(top)) ORDER BY ordinal LOOP
		SELECT bytes INTO part FROM trib.rule_part WHERE hash = name;
		ends := position('\x00'::bytea IN part);
		pieces := pieces || CASE ends WHEN 0 THEN part ELSE substr(part, 1, ends - 1) END;
		EXIT WHEN ends > 0;
	END LOOP;
	RETURN (
		SELECT convert_from(string_agg(p.bytes, '' ORDER BY p.n), 'UTF8')::jsonb
		FROM unnest(pieces) WITH ORDINALITY p(bytes, n)
	);
END
$$;

-- Returns what a change is about, as trib.rule_change has it. All rows and cells of an SKU are one object.
CREATE OR REPLACE FUNCTION trib.changed_object(sku text, section text, id text, setting text)
RETURNS text
LANGUAGE sql IMMUTABLE
	RETURN coalesce('article:' || sku, section || ':' || id, 'setting:' || setting);

-- Returns the rows of trib.rule_budget for the rule set with this top.
CREATE OR REPLACE FUNCTION trib.budgets_of(version bigint, top bytea)
RETURNS SETOF trib.rule_budget
LANGUAGE sql STABLE STRICT AS $$
	SELECT version, p ->> 'id', (p #>> '{budget,amount}')::bigint, (p #>> '{budget,count}')::bigint,
		p #>> '{budget,every}', nullif(p -> 'stores', 'null'), nullif(p -> 'regions', 'null')
	FROM jsonb_path_query(trib.rule_file(top), '$.promotions[*]') p
	WHERE jsonb_typeof(p -> 'budget') = 'object'
$$;

-- Returns `coupon_rules` for the rule set with this top, which is null for a plain set.
CREATE OR REPLACE FUNCTION trib.coupon_rules_of(top bytea) RETURNS text[] LANGUAGE sql STABLE AS $$
	SELECT ARRAY(
		SELECT p->>'id'
		FROM jsonb_path_query(file, '$.promotions[*]') p
		WHERE jsonb_typeof(p->'issue') = 'object'
	)
	FROM trib.rule_file(top) file
	WHERE top IS NULL OR file IS NOT NULL
$$;

-- Saves the names in a JSON array of {kind, id, name, name_en}, unless a newer rule set has named the same thing.
-- It skips a name that stays, because even an ON CONFLICT that updates nothing locks the row, which writes WAL.
CREATE OR REPLACE FUNCTION trib.save_display_names(of_version bigint, names jsonb) RETURNS void LANGUAGE sql AS $$
	INSERT INTO trib.display_name AS old (kind, id, zh, en, version)
	SELECT given.*, of_version
	FROM (
		SELECT DISTINCT ON (n.kind, n.id) n.kind, n.id,
			coalesce(n.name, n.name_en) AS zh, coalesce(n.name_en, n.name) AS en
		FROM ROWS FROM (jsonb_to_recordset(names) AS (kind text, id text, name text, name_en text))
			WITH ORDINALITY n(kind, id, name, name_en, position)
		WHERE n.id IS NOT NULL AND coalesce(n.name, n.name_en) IS NOT NULL
		ORDER BY n.kind, n.id, n.position
	) given
	WHERE NOT EXISTS (
		SELECT
		FROM trib.display_name d
		WHERE (d.kind, d.id, d.zh, d.en) = (given.kind, given.id, given.zh, given.en)
			AND (d.version > 0 OR of_version = 0)
	)
	ON CONFLICT (kind, id) DO UPDATE
	SET zh = excluded.zh, en = excluded.en, version = excluded.version
	WHERE old.version <= excluded.version
$$;

-- Saves the names of a rule set. A tier or an account type without an `id` has its name as its id.
CREATE OR REPLACE FUNCTION trib.save_rule_names(parts bytea, of_version bigint) RETURNS void LANGUAGE sql AS $$
	SELECT trib.save_display_names(of_version, jsonb_agg(
		jsonb_build_object(
			'kind', list.kind, 'id', coalesce(item->>'id', item->>'name'), 'name', item->'name',
			'name_en', item->'name_en'
		)
	))
	FROM trib.rule_file(parts) file,
		(
			VALUES ('tier', 'tiers'), ('account_type', 'account_types'), ('rule', 'prices'),
				('rule', 'promotions'), ('rule', 'points'), ('rule', 'top_ups'),
				('rule', 'memberships'), ('rule', 'packages')
		) list(kind, key),
		jsonb_path_query(file->list.key, '$[*]') item
	WHERE item->>'id' <> item->>'name' OR item->>'name_en' IS NOT NULL
$$;

-- A rule set that waits names only what has no name yet, because a name may promise its terms. When it comes into
-- force, trib.replace_articles() saves all its names, and those of its catalog.
CREATE OR REPLACE FUNCTION trib.name_new_rules() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.save_rule_names(NEW.parts, CASE WHEN NEW.effective_at > now() THEN 0 ELSE NEW.version END);
	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER names AFTER INSERT ON trib.rule_set FOR EACH ROW EXECUTE FUNCTION trib.name_new_rules();

-- Returns what users call a thing of trib.display_name, as {"zh", "en"}. A thing without a name is called by its id.
-- Returns null for a null or empty id.
-- Each member's page calls it, so it is in PL/pgSQL, which keeps its plan.
CREATE OR REPLACE FUNCTION trib.display_name_of(of_kind text, of_id text) RETURNS jsonb LANGUAGE plpgsql STABLE AS $$
DECLARE
	n record;
BEGIN
	IF (of_id <> '') IS NOT TRUE THEN
		RETURN NULL;
	END IF;
	SELECT zh, en INTO n FROM trib.display_name WHERE kind = of_kind AND id = of_id;
	RETURN jsonb_build_object('zh', coalesce(n.zh, of_id), 'en', coalesce(n.en, of_id));
END
$$;

-- Returns the names of all things whose ids are among the texts of a JSON value, as {"KIND:ID": {"zh", "en"}}. With
-- these, a page can put rules into words without their rule file.
CREATE OR REPLACE FUNCTION trib.names_in(value jsonb, kinds text[]) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT coalesce(jsonb_object_agg(d.kind || ':' || d.id, jsonb_build_object('zh', d.zh, 'en', d.en)), '{}')
	FROM trib.display_name d
	WHERE d.kind = ANY (kinds) AND d.id = ANY (ARRAY(
		SELECT found #>> '{}' FROM jsonb_path_query(value, 'strict $.** ? (@.type() == "string")') found
	))
$$;

-- Returns whether the coupons of a rule are void, because the rule set in force lacks it. coupon_rule() says the same
-- in C.
CREATE OR REPLACE FUNCTION trib.is_void_coupon(rule text) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN (
		SELECT rule <> ALL (coupon_rules)
		FROM trib.rule_set
		WHERE coalesce(effective_at <= now(), true)
		ORDER BY version DESC
		LIMIT 1
	) IS TRUE;
END
$$;

-- Opens an exception because an entry names a rule set that HQ does not have (`is_lost`), or that is outdated. A rule
-- set counts as outdated only when the store has had 7 days to get a newer one. A store has at most one open exception
-- for each kind and version.
CREATE OR REPLACE FUNCTION trib.note_rules(
	node integer, incarnation_no integer, seq bigint, named bigint, is_lost boolean
)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	what text := CASE WHEN is_lost THEN 'rules_unknown' ELSE 'rules_outdated' END;
BEGIN
	INSERT INTO trib.exception (kind, store, evidence)
	SELECT what, node, jsonb_build_object('incarnation', incarnation_no, 'seq', seq, 'rules_version', named)
	WHERE (
		is_lost
		OR EXISTS (
			SELECT FROM trib.rule_set r, trib.incarnation i
			WHERE r.version > named
				AND i.store = node
				AND i.incarnation = incarnation_no
				AND greatest(r.published_at, r.effective_at, i.created_at) < now() - interval '7 days'
		)
	)
		AND NOT EXISTS (
			SELECT FROM trib.exception x
			WHERE x.store = node
				AND x.kind = what
				AND x.kind IN ('rules_unknown', 'rules_outdated')
				AND x.state = 'open'
				AND x.evidence->>'rules_version' = named::text
		);
END
$$;

-- Raises TB008. Ingest calls it for a sale that shares out a lot's bonus differently from the lot's terms.
CREATE OR REPLACE FUNCTION trib.refuse_bearers(lot bigint) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'the bonus of lot % has other bearers than the entry says', lot USING ERRCODE = 'TB008';
END
$$;

-- Raises TB007. Ingest calls it for an entry that was priced at a tier that its account never had.
CREATE OR REPLACE FUNCTION trib.refuse_tier(tier text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'priced at the tier "%", which the account never had', tier USING ERRCODE = 'TB007';
END
$$;

-- Returns a sale or top-up as the number that tiers_sum_days() of hq/core/tiers.h reads, or null if it does not count.
-- `refunded` is that of its row in trib.receipt, or null. A sale that cost nothing counts until it has such a row.
-- `paid_out` is what HQ has paid for a package that it has cancelled, or null.
CREATE OR REPLACE FUNCTION trib.tier_receipt(kind smallint, day date, amount bigint, refunded bigint, paid_out bigint)
RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN CASE WHEN kind = ANY (trib.kind_nos('top_up', 'sale')) AND coalesce(refunded < amount, true) THEN
		((day - date '1970-01-01')::bigint << 43) | ((kind = trib.kind_no('top_up'))::integer::bigint << 41)
			| (greatest(amount - coalesce(refunded, 0) - coalesce(paid_out, 0), 0) << 1)
	END;

-- Returns the number for the points that a receipt has earned, from its number and its entry. A refund takes off the
-- same share of the points as of the money. Returns null if there are none. In an entry, field 36 is the sale and its
-- field 6 the points; field 35 is the top-up, whose field 4 lists what each rule gave, with the points in field 3.
CREATE OR REPLACE FUNCTION trib.tier_points(receipt bigint, kind smallint, amount bigint, bytes bytea)
RETURNS bigint
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
	body bytea := trib.field_of(bytes, kind);
	net bigint := (receipt >> 1) & 1099511627775; -- the 40 bits of the amount
	points numeric := CASE kind
		WHEN trib.kind_no('sale') THEN trib.int_of(body, 6)
		ELSE (SELECT sum(trib.int_of(give, 3)) FROM trib.fields_of(body, 4) give)
	END;
BEGIN
	points := nullif(div(points * net, nullif(amount, 0)), 0);
	RETURN (receipt >> 43 << 43) | (1::bigint << 42) | (points::bigint << 1);
END
$$;

-- Returns the numbers of a receipt as a history has them: its own, and that of its points if they count. `removal` is 1
-- to take them out of the history, and otherwise 0.
CREATE OR REPLACE FUNCTION trib.tier_numbers(
	receipt bigint, counts_points boolean, kind smallint, amount bigint, bytes bytea, removal integer
)
RETURNS bytea
LANGUAGE sql IMMUTABLE PARALLEL SAFE
	RETURN coalesce(int8send(receipt | removal), '') || coalesce(
		CASE WHEN counts_points THEN int8send(trib.tier_points(receipt, kind, amount, bytes) | removal) END, ''
	);

-- Queues the change of a receipt for its account's history: the removal of the old value, and the new value. It reads
-- the journal row that the statement which changes the receipt has just read.
CREATE OR REPLACE FUNCTION trib.correct_tier_history() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	IF NEW.amount > 0 AND NEW.refunded = coalesce(OLD.refunded, 0) THEN
		RETURN NULL;
	END IF;
	LOCK TABLE trib.tier_correction IN ROW EXCLUSIVE MODE; -- see trib.gather_tier_reviews()
	IF (SELECT asked = '' FROM trib.tier_review) THEN
		RETURN NULL;
	END IF;

	INSERT INTO trib.tier_correction (account, store, incarnation, seq, kind, receipts)
	SELECT e.account, NEW.store, NEW.incarnation, NEW.seq, e.kind,
		trib.tier_numbers(before, t.counts_points, e.kind, e.amount, e.bytes, 1)
			|| trib.tier_numbers(after, t.counts_points, e.kind, e.amount, e.bytes, 0)
	FROM trib.tier_review t, trib.entry_at(NEW.store, NEW.incarnation, NEW.seq) e,
		LATERAL (
			SELECT trib.tier_receipt(e.kind, e.business_day, e.amount, OLD.refunded, NULL) AS before,
				trib.tier_receipt(e.kind, e.business_day, e.amount, NEW.refunded, NULL) AS after
			OFFSET 0
		) r
	WHERE e.store <> 0 AND e.account IS NOT NULL AND before IS DISTINCT FROM after;
	RETURN NULL;
END
$$;
CREATE OR REPLACE TRIGGER corrects_tier_history AFTER INSERT OR UPDATE OF refunded ON trib.receipt
	FOR EACH ROW EXECUTE FUNCTION trib.correct_tier_history();

-- Makes the tier review build an account's history from the journal again, and review the account.
CREATE OR REPLACE FUNCTION trib.rebuild_tier_history(of uuid) RETURNS void LANGUAGE sql STRICT AS $$
	INSERT INTO trib.tier_correction (account) VALUES (of)
$$;

-- Appends a bounded number of new entries and corrections to the histories (B195), and adds their accounts to
-- trib.tier_review_due. Returns true if it has left none. Reads only the journal rows of the new bookings. Locks
-- trib.tier_review, because the last statement of a trib-hq that was killed may still be running.
CREATE OR REPLACE FUNCTION trib.update_tier_histories() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	r trib.tier_review;
	newest bigint;
	newest_top_up bigint;
	last_taken bigint;
	n_corrections bigint;
	buyers uuid[];
	outdated uuid[];
	is_complete boolean;
BEGIN
	LOCK TABLE trib.tier_review IN SHARE ROW EXCLUSIVE MODE;
	SELECT * INTO r FROM trib.tier_review;
	SELECT (SELECT coalesce(max(no), 0) FROM trib.booking), (SELECT max(no) FROM trib.tier_top_up)
	INTO newest, newest_top_up;

	-- While the rules use no tier status, nothing is appended. A store whose top-up gave a tier by older rules must
	-- still be found, because it waits for the result.
	IF r.asked = '' THEN
		DELETE FROM trib.tier_correction;
		DELETE FROM trib.tier_history WHERE account = ANY (ARRAY(SELECT account FROM trib.tier_top_up));
		UPDATE trib.tier_review SET top_up_no = newest_top_up WHERE top_up_no < newest_top_up;
		RETURN true;
	END IF;

	WITH bookings AS (
		SELECT *
		FROM (
			SELECT *, sum(to_seq - from_seq + 1) OVER (ORDER BY no) - (to_seq - from_seq + 1) AS before
			FROM (SELECT * FROM trib.booking WHERE no > r.booking ORDER BY no LIMIT 1000) b
		) b
		WHERE before <= 50000
	),
	entries AS (
		SELECT b.no, e.*
		FROM bookings b, LATERAL (
			SELECT store, incarnation, seq, kind, account, business_day, amount,
				CASE WHEN r.counts_points THEN bytes END AS bytes
			FROM trib.entries_of(b.store, b.incarnation, b.from_seq, b.to_seq)
			WHERE seq >= b.from_seq AND account IS NOT NULL
			OFFSET 0
		) e
	),
	corrections AS (
		DELETE FROM trib.tier_correction
		WHERE no = ANY (ARRAY(SELECT no FROM trib.tier_correction ORDER BY no LIMIT 10000))
		RETURNING *
	),
	due AS (
		-- The entries of a merged account count for the remaining one.
		INSERT INTO trib.tier_review_due (account)
		SELECT x.account
		FROM (
			SELECT account, min(no) AS no
			FROM entries
			WHERE kind = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up', 'reversal',
				'card_changed'))
			GROUP BY account
			UNION ALL
			SELECT account, NULL FROM corrections
		) e,
			unnest(
				ARRAY[e.account, (SELECT merged_into FROM trib.account WHERE account = e.account)]
			) x(account)
		WHERE x.account IS NOT NULL
		ORDER BY e.no
		ON CONFLICT (account) DO NOTHING
	),
	added AS (
		SELECT e.account, coalesce(string_agg(e.receipts, ''), '') AS receipts,
			array_agg(DISTINCT e.store) AS stores,
			coalesce(array_agg(DISTINCT e.store) FILTER (WHERE e.kind = trib.kind_no('sale')), '{}')
				AS sold_in
		FROM (
			SELECT no AS booking, account, store, incarnation, seq, kind,
				trib.tier_numbers(
					trib.tier_receipt(kind, business_day, amount, NULL, NULL), r.counts_points,
					kind, amount, bytes, 0
				) AS receipts
			FROM entries
			UNION ALL
			SELECT NULL, account, store, incarnation, seq, kind, receipts FROM corrections
		) e
		WHERE e.store <> 0
			AND EXISTS (
				SELECT FROM trib.tier_history h
				WHERE h.account = e.account AND h.generation = r.generation
					AND (e.booking IS NULL OR e.booking > h.booking)
				OFFSET 0
			)
			AND NOT EXISTS (
				SELECT FROM trib.quarantine q
				WHERE (q.store, q.incarnation, q.seq) = (e.store, e.incarnation, e.seq)
				OFFSET 0
			)
		GROUP BY e.account
	),
	appended AS (
		-- A long `older` is stored apart from its row, and is written again only after 32 receipts.
		UPDATE trib.tier_history h
		SET older = CASE WHEN length(h.recent) < 256 THEN h.older ELSE h.older || h.recent END,
			recent = CASE WHEN length(h.recent) < 256 THEN h.recent ELSE '' END || a.receipts,
			stores = h.stores || ARRAY(SELECT s FROM unnest(a.stores) s WHERE s <> ALL (h.stores)),
			sold_in = h.sold_in || ARRAY(SELECT s FROM unnest(a.sold_in) s WHERE s <> ALL (h.sold_in))
		FROM added a
		WHERE h.account = a.account AND (a.receipts <> '' OR NOT h.stores @> a.stores)
	)
	SELECT (SELECT max(no) FROM bookings), (SELECT count(*) FROM corrections), ARRAY(
		-- What HQ pays for a package is not in trib.receipt, so no correction has it.
		SELECT account
		FROM entries
		WHERE CASE WHEN store = 0 AND kind = trib.kind_no('refund_top_up') THEN
			EXISTS (SELECT FROM trib.paid_by_hq(incarnation, seq))
		END
		UNION ALL
		SELECT account
		FROM corrections c
		WHERE receipts IS NULL
			OR kind = trib.kind_no('top_up')
				AND (SELECT has_payout FROM trib.tier_history WHERE account = c.account)
	)
	INTO last_taken, n_corrections, outdated;

	-- A payout names the remaining account, but its package may be in the history of a merged one, or of a giver.
	IF outdated <> '{}' THEN
		buyers := ARRAY(SELECT trib.buyers_for(o) FROM unnest(outdated) o);
		DELETE FROM trib.tier_history
		WHERE account = ANY (ARRAY(SELECT unnest(trib.kin(o)) FROM unnest(outdated || buyers) o));

		INSERT INTO trib.tier_review_due (account)
		SELECT trib.root(buyer) FROM unnest(buyers) buyer
		ON CONFLICT (account) DO NOTHING;
	END IF;

	r.booking := coalesce(last_taken, r.booking);
	is_complete := r.booking >= newest AND n_corrections < 10000;
	IF is_complete THEN
		r.top_up_no := greatest(r.top_up_no, newest_top_up);
	END IF;
	UPDATE trib.tier_review x SET booking = r.booking, top_up_no = r.top_up_no WHERE x IS DISTINCT FROM r;
	RETURN is_complete;
END
$$;

-- Builds the histories of these distinct remaining accounts, and of those merged into them, from the journal. It is one
-- statement, so the booking that it records and the corrections that it deletes are those that the result has (B195).
-- The caller has locked trib.tier_review.
CREATE OR REPLACE FUNCTION trib.build_tier_histories(roots uuid[], of_generation integer)
RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
	counts_points boolean := (SELECT t.counts_points FROM trib.tier_review t);
BEGIN
	WITH built AS (
		INSERT INTO trib.tier_history (account, booking, generation, has_payout, stores, sold_in, recent, older)
		SELECT x.account, (SELECT coalesce(max(no), 0) FROM trib.booking), of_generation, x.has_payout,
			x.stores, x.sold_in, '', x.receipts
		FROM unnest(roots) root, trib.kin(root) kin, LATERAL (
			WITH entries AS (
				SELECT j.*
				FROM unnest(kin) k, LATERAL (
					SELECT k AS of, store, incarnation, seq, kind, business_day, amount,
						CASE WHEN counts_points THEN bytes END AS bytes
					FROM trib.entries_of_account(k)
					OFFSET 0
				) j
			),
			payouts AS MATERIALIZED (
				SELECT p.of_store, p.of_incarnation, p.of_seq, sum(j.amount)::bigint AS paid
				FROM (
					SELECT store, incarnation, seq, kind, amount FROM entries
					UNION
					SELECT * FROM trib.receivers_payouts(kin)
				) j, trib.paid_by_hq(j.incarnation, j.seq) p
				WHERE j.store = 0 AND j.kind = trib.kind_no('refund_top_up')
				GROUP BY 1, 2, 3
			),
			counted AS (
				SELECT j.of, j.store, j.kind, j.amount, j.bytes, p.paid,
					trib.tier_receipt(j.kind, j.business_day, j.amount, r.refunded, p.paid)
						AS receipt
				FROM entries j
				LEFT JOIN payouts p
					ON (p.of_store, p.of_incarnation, p.of_seq) = (j.store, j.incarnation, j.seq)
				LEFT JOIN LATERAL (
					SELECT refunded FROM trib.receipt r
					WHERE (r.store, r.incarnation, r.seq) = (j.store, j.incarnation, j.seq)
					OFFSET 0
				) r ON true
				WHERE j.store <> 0 AND NOT EXISTS (
					SELECT FROM trib.quarantine q
					WHERE (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, j.seq)
					OFFSET 0
				)
				UNION ALL
				-- An account without entries gets a row too.
				SELECT unnest(kin), NULL, NULL, NULL, NULL, NULL, NULL
			)
			SELECT of AS account, count(paid) > 0 AS has_payout,
				coalesce(array_agg(DISTINCT store) FILTER (WHERE store IS NOT NULL), '{}') AS stores,
				coalesce(array_agg(DISTINCT store) FILTER (WHERE kind = trib.kind_no('sale')), '{}')
					AS sold_in,
				string_agg(
					trib.tier_numbers(receipt, counts_points, kind, amount, bytes, 0), ''
					ORDER BY receipt
				) AS receipts
			FROM counted
			GROUP BY of
		) x
		ON CONFLICT (account) DO UPDATE
		SET (booking, generation, has_payout, stores, sold_in, recent, older) = (
			excluded.booking, excluded.generation, excluded.has_payout, excluded.stores, excluded.sold_in,
			excluded.recent, excluded.older
		)
		RETURNING account
	),
	corrected AS (
		DELETE FROM trib.tier_correction WHERE account = ANY (ARRAY(TABLE built)) RETURNING account
	)
	INSERT INTO trib.tier_review_due (account)
	SELECT trib.root(account) FROM corrected
	ON CONFLICT (account) DO NOTHING;
END
$$;

-- Returns whether an account's review waits for the archive.
CREATE OR REPLACE FUNCTION trib.is_postponed(of uuid) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM trib.tier_review_postponed WHERE account = of);
END
$$;

-- Builds the histories of accounts with archived entries. Returns those that it has not built: it begins none after two
-- seconds, and the archive may fail. In that case, an account's review is postponed until the archive answers again, so
-- that it does not hold up the others.
CREATE OR REPLACE FUNCTION trib.build_from_archive(roots uuid[], of_generation integer)
RETURNS uuid[]
LANGUAGE plpgsql AS $$
DECLARE
	root uuid;
	left_out uuid[] := '{}';
	postponed uuid[] := ARRAY(SELECT account FROM trib.tier_review_postponed WHERE account = ANY (roots));
	until timestamptz := clock_timestamp() + interval '2 s';
BEGIN
	FOREACH root IN ARRAY roots LOOP
		IF root = ANY (postponed) OR clock_timestamp() > until THEN
			left_out := left_out || root;
			CONTINUE;
		END IF;
		BEGIN
			PERFORM trib.build_tier_histories(ARRAY[root], of_generation);
		EXCEPTION
			WHEN SQLSTATE 'TB014' THEN
				postponed := postponed || root;
				left_out := left_out || root;
			WHEN SQLSTATE 'TB013' THEN
				postponed := roots;
				left_out := left_out || root;
		END;
	END LOOP;

	WITH taken AS (
		DELETE FROM trib.tier_review_due
		WHERE account = ANY (ARRAY(
			SELECT unnest(trib.kin(p)) FROM unnest(postponed) p WHERE p = ANY (left_out)
		))
		RETURNING account
	)
	INSERT INTO trib.tier_review_postponed SELECT account FROM taken ON CONFLICT DO NOTHING;
	RETURN left_out;
END
$$;

-- Returns the histories of the first `most` accounts of trib.tier_review_due, and of the accounts that remain of
-- `named`. Each includes the accounts that were merged with it. It first builds those that are missing. `stores` lists
-- pairs of numbers: a store, and 1 if it has a sale. `top_up_no` is the account's last row of trib.tier_top_up that the
-- history has. A due account is left out while its history waits for the archive. Locks trib.tier_review.
CREATE OR REPLACE FUNCTION trib.read_tier_histories(most integer, named uuid[])
RETURNS TABLE (account uuid, receipts bytea, stores text, top_up_no bigint)
LANGUAGE plpgsql ROWS 10 AS $$
DECLARE
	r trib.tier_review;
	due uuid[];
	missing uuid[];
	archived uuid[];
BEGIN
	LOCK TABLE trib.tier_review IN SHARE ROW EXCLUSIVE MODE;
	SELECT * INTO r FROM trib.tier_review;
	due := ARRAY(SELECT d.account FROM trib.tier_review_due d ORDER BY d.no LIMIT most)
		|| ARRAY(SELECT trib.root(unnest(named)));

	missing := ARRAY(
		SELECT DISTINCT kin[1]
		FROM unnest(due) d, trib.kin(d) kin, unnest(kin) k
		WHERE CASE
			WHEN (SELECT h.generation FROM trib.tier_history h WHERE h.account = k) = r.generation
				THEN false
			ELSE EXISTS (SELECT FROM trib.account a WHERE a.account = k OFFSET 0)
		END
	);
	IF missing <> '{}' AND named = '{}' AND EXISTS (SELECT FROM trib.archive) THEN
		archived := ARRAY(SELECT m FROM unnest(missing) m WHERE trib.has_archived_entries(trib.kin(m)));
		missing := ARRAY(SELECT m FROM unnest(missing) m WHERE m <> ALL (archived));
		archived := trib.build_from_archive(archived, r.generation);
		due := ARRAY(SELECT d FROM unnest(due) d WHERE NOT trib.kin(d) && archived);
	END IF;
	IF missing <> '{}' THEN
		PERFORM trib.build_tier_histories(missing, r.generation);
	END IF;

	RETURN QUERY
	SELECT d, x.receipts, x.stores,
		(SELECT max(t.no) FROM trib.tier_top_up t WHERE t.account = d AND t.no <= r.top_up_no)
	FROM unnest(due) d, LATERAL (
		WITH histories AS (
			SELECT h.*
			FROM unnest(trib.kin(d)) k, LATERAL (
				SELECT * FROM trib.tier_history h
				WHERE h.account = k AND h.generation = r.generation
				OFFSET 0
			) h
		)
		SELECT (SELECT string_agg(older || recent, '') FROM histories) AS receipts, (
			SELECT string_agg(store || ' ' || sold::integer, ' ')
			FROM (
				SELECT store, bool_or(store = ANY (h.sold_in)) AS sold
				FROM histories h, unnest(h.stores) store
				GROUP BY store
			) s
		) AS stores
	) x;
END
$$;

-- Updates the histories, and adds a bounded number of accounts to trib.tier_review_due (B18). `has_work` says that
-- there is something to review or to gather. `has_more` says that a review of `at_once` accounts may leave some work.
-- `asks` is a hash of what the rules need to know of an account; it is empty if
-- they need nothing. `at` is the time, or null while the clock is unverified. The four arrays record which store has
-- been sent which tier status of which account; a `purchases` element of -1 means unknown. Locks trib.tier_review, and
-- also trib.tier_correction when the rules begin to use tier status, or begin or cease to count points.
CREATE OR REPLACE FUNCTION trib.gather_tier_reviews(
	asks bytea, at timestamptz, at_once integer, accounts uuid[], stores integer[], tier_nos bigint[],
	purchases integer[], asks_points boolean, OUT has_work boolean, OUT has_more boolean
)
LANGUAGE plpgsql AS $$
DECLARE
	r trib.tier_review;
	is_outdated boolean;
	is_complete boolean;
	due uuid[];
	more uuid[];
BEGIN
	LOCK TABLE trib.tier_review IN SHARE ROW EXCLUSIVE MODE;
	SELECT * INTO r FROM trib.tier_review;

	is_outdated := asks <> '' AND (r.asked = '' OR r.counts_points <> asks_points);
	IF is_outdated THEN
		-- Nothing was appended meanwhile, or other numbers, so no history is valid. The lock waits for a refund
		-- that has queued no correction: a history that was built before its commit would lack it for ever.
		LOCK TABLE trib.tier_correction IN SHARE MODE;
		UPDATE trib.tier_review
		SET generation = generation + 1, booking = (SELECT coalesce(max(no), 0) FROM trib.booking),
			counts_points = asks_points;
	END IF;
	-- The rules have changed, so all accounts must be reviewed again.
	IF r.asked <> asks THEN
		r.swept := '00000000-0000-0000-0000-000000000000';
		UPDATE trib.tier_review SET asked = asks, swept = r.swept;
	END IF;

	WITH k AS (
		INSERT INTO trib.account_known
		SELECT d.account, d.store, d.tier_no, nullif(d.bought, -1) = 1
		FROM unnest(accounts, stores, tier_nos, purchases) AS d(account, store, tier_no, bought)
		ON CONFLICT DO NOTHING
		RETURNING account, tier_no
	)
	SELECT array_agg(account)
	INTO due
	FROM k
	WHERE asks <> '' OR tier_no <> 0;

	-- Ingest may be waiting for that lock. The review of all accounts includes those of `due`.
	IF is_outdated THEN
		SELECT true, true INTO has_work, has_more;
		RETURN;
	END IF;

	is_complete := trib.update_tier_histories();
	due := due || ARRAY(
		SELECT account FROM trib.tier_top_up WHERE is_complete AND NOT trib.is_postponed(account) LIMIT at_once
	);

	-- These accounts may be very many, and a member who has just paid must not wait behind all of them. No tier may
	-- end while the sale that keeps it is booked, but not in its history.
	IF is_complete AND NOT EXISTS (SELECT FROM trib.tier_review_due OFFSET at_once) THEN
		more := ARRAY(SELECT account FROM trib.account WHERE account > r.swept ORDER BY 1 LIMIT at_once);
		UPDATE trib.tier_review SET swept = more[at_once] WHERE swept IS DISTINCT FROM more[at_once];
		due := due || more || ARRAY(
			SELECT account FROM trib.tier_status
			WHERE holds_to <= at AND NOT trib.is_postponed(account)
			LIMIT at_once
		) || ARRAY(
			SELECT account FROM trib.tier_status
			WHERE holds_from > at AND NOT trib.is_postponed(account)
			LIMIT at_once
		);
	END IF;
	INSERT INTO trib.tier_review_due (account) SELECT unnest(due) ON CONFLICT (account) DO NOTHING;

	has_more := NOT is_complete OR EXISTS (SELECT FROM trib.tier_review_due OFFSET at_once - 1);
	has_work := has_more OR EXISTS (SELECT FROM trib.tier_review_due);
END
$$;

-- Returns an entry's `prices` column as JSON. trib-hq's journal_prices.h describes the arrays in it.
CREATE OR REPLACE FUNCTION trib.read_prices(prices bytea) RETURNS jsonb LANGUAGE sql STABLE
	RETURN convert_from(prices, 'UTF8')::jsonb;

-- The booked entries with their prices. OFFSET 0 makes the planner parse the JSON once for each entry.
CREATE OR REPLACE VIEW trib.priced_entry AS
	SELECT j.store AS node, j.code AS store, j.incarnation, j.seq, j.at, j.business_day,
		trib.kind_name(j.kind) AS kind, j.account,
		split_part(j.order_no, ' ', 1) AS order_no,
		p.prices
	FROM trib.entry j
	CROSS JOIN LATERAL (SELECT trib.read_prices(j.prices) AS prices OFFSET 0) p
	WHERE NOT EXISTS (
		SELECT 1
		FROM trib.quarantine q
		WHERE q.store = j.store AND q.incarnation = j.incarnation AND q.seq = j.seq
	);

-- One row for each entry, rule and bearer. What points paid appears under the rule `points_pay`. A discount in the
-- JSON is [rule, amount, HQ's part].
CREATE OR REPLACE VIEW book.discount AS
	SELECT e.store, e.incarnation, e.seq, e.at, e.business_day, e.kind, e.account, e.order_no, d.x ->> 0 AS rule,
		b.bearer, b.amount::bigint AS amount
	FROM trib.priced_entry e
	CROSS JOIN LATERAL jsonb_array_elements(
		(e.prices -> 'discounts') || jsonb_build_array(
			jsonb_build_array('points_pay', e.prices -> 'points' -> 1, 0)
		)
	) AS d(x)
	CROSS JOIN LATERAL (
		VALUES ('HQ', (d.x -> 2)::numeric), (e.store, (d.x -> 1)::numeric - (d.x -> 2)::numeric)
	) AS b(bearer, amount)
	WHERE b.amount <> 0 AND trib.sees_store(e.node);
SELECT trib.publish_view('discount', 'tributary_report');

-- One row for each receipt line that was sold or returned. A refund takes the article and the employee from its sale,
-- which may be an entry of another store or of a merged account. OFFSET 0 makes the planner look up that sale once for
-- each entry. A login sees the employee only if it sees the selling store.
CREATE OR REPLACE VIEW book.receipt_line AS
	SELECT e.store, e.incarnation, e.seq, e.at, e.business_day, e.kind, e.account, e.order_no,
		(l.x ->> 0)::integer AS line, sold.x ->> 3 AS sku, sold.x ->> 4 AS category, (l.x ->> 1)::bigint AS qty,
		(l.x ->> 5)::bigint AS list_amount, (l.x ->> 6)::bigint AS selling, (l.x ->> 7)::bigint AS discount,
		(l.x ->> 2)::bigint AS net, (l.x ->> 8)::bigint AS catalog_amount,
		e.prices ->> 'approved_by' AS approved_by,
		CASE
			WHEN NOT e.prices ? 'of' OR trib.sees_store((e.prices -> 'of' ->> 0)::integer)
				THEN coalesce(sold.x ->> 9, sale.prices ->> 'staff')
		END AS staff,
		CASE
			WHEN e.prices ? 'of' THEN (
				SELECT code FROM trib.store WHERE store = (e.prices -> 'of' ->> 0)::integer
			)
			ELSE e.store
		END AS sold_in,
		CASE
			WHEN NOT e.prices ? 'of' OR trib.sees_store((e.prices -> 'of' ->> 0)::integer)
				THEN sold.x ->> 10
		END AS second_staff,
		(sold.x ->> 11)::integer AS second_percent
	FROM trib.priced_entry e
	CROSS JOIN LATERAL (
		SELECT CASE
			WHEN e.prices ? 'of' THEN (
				SELECT trib.read_prices(s.prices)
				FROM trib.journal j, LATERAL (
					SELECT ((e.prices -> 'of' ->> 2)::bigint - j.first_seq + 1)::integer
				) ordinal(n), LATERAL (
					-- As trib.entry_at(), which report logins may not call.
					SELECT CASE
						WHEN j.archive_hash IS NULL OR j.bytes[n] IS NOT NULL THEN j.prices[n]
						WHEN n <= cardinality(j.kind) THEN (trib.read_archive(
							NULL::trib.journal, j.store, j.incarnation, j.first_seq,
							j.archive_hash, NULL
						)).prices[n]
					END
				) s(prices)
				WHERE j.store = (e.prices -> 'of' ->> 0)::integer
					AND j.incarnation = (e.prices -> 'of' ->> 1)::integer
					AND j.first_seq BETWEEN (e.prices -> 'of' ->> 2)::bigint - 511
						AND (e.prices -> 'of' ->> 2)::bigint
				ORDER BY j.first_seq DESC
				LIMIT 1
			)
			ELSE e.prices
		END AS prices
		OFFSET 0
	) sale
	CROSS JOIN LATERAL jsonb_array_elements(e.prices -> 'lines') AS l(x)
	CROSS JOIN LATERAL (SELECT sale.prices -> 'lines' -> ((l.x ->> 0)::integer - 1) AS x OFFSET 0) sold
	WHERE trib.sees_store(e.node);
SELECT trib.publish_view('receipt_line', 'tributary_report');
