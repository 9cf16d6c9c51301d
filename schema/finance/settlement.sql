-- Who owes whom. A store's postings name the party that each amount belongs to: the issuer of a lot, the bearer of a
-- bonus, the store that received a payment, or the seller of a refunded service. What a store has debited to another
-- party, that party owes to the store. hq/core/debts.h computes the same for one entry.
--
--   trib.posting ─────────┬──> trib.debts() ──the month is closed──> trib.settlement
--   trib.bonus_charges() ─┘
--
-- Field numbers are those of proto/entry.proto. The number of an entry's kind is also the field number of its body.
--
-- Invariants
--   B121 The debts of a month follow only from entries that post in that month or before it.

-- Returns the first day of the day's month.
CREATE OR REPLACE FUNCTION trib.month_of(day date) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN date_trunc('month', day::timestamp)::date;

-- Returns the first day of the next month.
CREATE OR REPLACE FUNCTION trib.month_after(day date) RETURNS date LANGUAGE sql IMMUTABLE
	RETURN (trib.month_of(day) + interval '1 month')::date;

-- Returns the days on which the entries of a journal row may post. A run has at most 8192 entries.
CREATE OR REPLACE FUNCTION trib.posting_days(
	store integer, incarnation integer, first_seq bigint, last_seq bigint, business_day date
)
RETURNS TABLE (day date)
LANGUAGE sql STABLE AS $$
	SELECT $5
	UNION ALL
	SELECT r.posting_day
	FROM trib.posting_run r
	WHERE r.store = $1 AND r.incarnation = $2 AND r.first_seq BETWEEN $3 - 8191 AND $4 AND r.last_seq >= $3
$$;

-- Returns whether an entry of the journal is not in quarantine.
CREATE OR REPLACE FUNCTION trib.is_booked(store integer, incarnation integer, seq bigint)
RETURNS boolean
LANGUAGE sql STABLE AS $$
	SELECT NOT EXISTS (SELECT FROM trib.quarantine q WHERE (q.store, q.incarnation, q.seq) = ($1, $2, $3))
$$;

-- Returns how much of a lot's bonus each party has borne, by the purchases, refunds and reversals that post before a
-- day. Goods that are returned after the lot was closed are refunded as principal, and do not count.
CREATE OR REPLACE FUNCTION trib.bonus_borne(account uuid, lot bigint, before date)
RETURNS TABLE (party integer, fen numeric)
LANGUAGE sql STABLE AS $$
	WITH e AS MATERIALIZED (
		SELECT e.store, e.kind, e.bytes
		FROM unnest(ARRAY(
			SELECT unnest(trib.kin($1))
			UNION
			SELECT unnest(trib.kin(t.giver)) FROM trib.transfer t WHERE t.lot = $2 -- they have used it too
		)) k(account), trib.entries_of_account(k.account) e
		WHERE e.kind = ANY (trib.kind_nos('top_up', 'sale', 'refund', 'refund_top_up', 'reversal'))
			AND trib.posting_day(e.store, e.incarnation, e.seq, e.business_day) < $3
			AND trib.is_booked(e.store, e.incarnation, e.seq)
	),
	used(store, bonus, by_hq, by_issuer) AS (
		-- Purchases. Field 15 has the SliceEffects: lot (1), bonus (4), terms (5). LotTerms has bonus (3), and
		-- hq_bears (7) and issuer_bears (8) in hundredths of a fen. OFFSET 0 parses each effect once.
		SELECT e.store, bonus,
			coalesce(div(bonus * trib.int_of(terms, 7), whole), 0),
			coalesce(div(bonus * trib.int_of(terms, 8), whole), 0)
		FROM e, trib.fields_of(e.bytes, 15) x,
			LATERAL (
				SELECT -trib.sint_of(x, 4)::numeric AS bonus, trib.field_of(x, 5) AS terms
				WHERE trib.sint_of(x, 1) = $2
				OFFSET 0
			) s,
			nullif(100 * trib.int_of(terms, 3), 0) whole
		WHERE e.kind = ANY (trib.kind_nos('top_up', 'sale')) AND bonus >= 0
		-- Refunds, and their reversals (3, 4). The SliceBacks are field 5, or 17 for a package: lot (1),
		-- bonus (3), expired_bonus (5), of_closed (7), by_hq (8), by_issuer (9). With is_service (31), the
		-- store is of_node (3). If HQ refunds a package, it is of_node (40).
		UNION ALL
		SELECT coalesce(
				CASE
					WHEN slices = 5 AND trib.int_of(body, 31) <> 0
						THEN nullif(trib.int_of(body, 3), 0)
					WHEN slices = 17 AND e.store = 0 THEN trib.int_of(body, 40)
				END::integer,
				e.store
			),
			sign * (trib.int_of(x, 3) + trib.int_of(x, 5)),
			sign * trib.int_of(x, 8), sign * trib.int_of(x, 9)
		FROM e,
			(VALUES (37, 3, 5), (38, 4, 17)) k(kind, undone, slices),
			LATERAL (
				SELECT -1, trib.field_of(e.bytes, k.kind)
				WHERE e.kind = k.kind
				UNION ALL
				SELECT 1, trib.field_of(trib.field_of(e.bytes, 51), undone)
				WHERE e.kind = trib.kind_no('reversal')
			) r(sign, body),
			trib.fields_of(body, slices) x
		WHERE trib.sint_of(x, 1) & ~(1::bigint << 62) = $2 AND trib.int_of(x, 7) = 0
			-- The refund to a transfer's receiver has issued the lot, by its decision (27).
			AND (e.store <> 0 OR trib.int_of(trib.field_of(e.bytes, 27), 1) <> $2 & ((1::bigint << 42) - 1))
	)
	SELECT party, sum(fen)
	FROM used,
		LATERAL (
			VALUES (0, by_hq),
				(trib.store_of(trib.lot_holder($2)), by_issuer),
				(store, bonus - by_hq - by_issuer)
		) b(party, fen)
	GROUP BY party
$$;

-- Returns how the charge in the refund of a top-up is shared: in proportion to what each party has borne, and never
-- more than that. The charge is the principal that the refund takes (its effects, field 15), less what it pays out
-- (fields 3 and 16 of its body). The body's fields of_node (40), of_incarnation (1) and of_seq (2) give the lot.
-- `payer` has received the charge, as top_up_payer() says by the type (1) of the body's tender (5).
CREATE OR REPLACE FUNCTION trib.bonus_shares(store integer, incarnation integer, seq bigint)
RETURNS TABLE (party integer, fen bigint, payer integer)
LANGUAGE sql STABLE AS $$
	WITH r AS MATERIALIZED (
		SELECT e.account,
			(issuer << 42) | (trib.int_of(body, 1) << 32) | trib.int_of(body, 2) AS lot,
			trib.month_after(trib.posting_day($1, $2, $3, e.business_day)) AS before,
			(
				SELECT -sum(trib.sint_of(x, 3))
				FROM trib.fields_of(e.bytes, 15) x
				WHERE trib.int_of(x, 2) = 1 AND trib.sint_of(x, 3) < 0
			) - trib.int_of(body, 3) - trib.int_of(body, 16) AS charge,
			CASE trib.field_of(trib.field_of(body, 5), 1)
				WHEN 'stored_value' THEN issuer
				ELSE $1
			END AS payer
		FROM trib.entry_at($1, $2, $3) e, trib.field_of(e.bytes, 38) body,
			coalesce(
				CASE WHEN $1 = 0 OR trib.int_of(body, 1) = 0
					THEN trib.number_of(trib.field_of(body, 40))
				END,
				$1
			) issuer -- as top_up_store() chooses
		WHERE e.kind = trib.kind_no('refund_top_up')
	),
	b AS (
		SELECT party, fen, payer,
			least(charge, sum(fen) OVER ()) AS shared,
			sum(fen) OVER () AS whole,
			sum(fen) OVER (ORDER BY party) AS so_far
		FROM r, trib.bonus_borne(account, lot, before)
		WHERE charge > 0
	)
	SELECT party, (div(shared * so_far, whole) - div(shared * (so_far - fen), whole))::bigint, payer::integer
	FROM b
	WHERE whole > 0
$$;

-- Returns one entry's debts, which have one debtor. `undoes` is null for the refund of a top-up. For a reversal it
-- is the body, and the reversal takes back the shares of the refund that the body's fields 1 and 2 name.
-- trib.saved_charge keeps these results. If they change, a migration must set its column `creditors` to null.
CREATE OR REPLACE FUNCTION trib.charge_debts(store integer, incarnation integer, seq bigint, undoes bytea)
RETURNS TABLE (debtor integer, creditor integer, fen bigint)
LANGUAGE sql STABLE AS $$
	SELECT s.payer, s.party, CASE WHEN $4 IS NULL THEN s.fen ELSE -s.fen END
	FROM trib.bonus_shares(
		$1,
		CASE WHEN $4 IS NULL THEN $2 ELSE trib.int_of($4, 1) END::integer,
		CASE WHEN $4 IS NULL THEN $3 ELSE trib.int_of($4, 2) END
	) s
	WHERE s.party <> s.payer AND s.fen <> 0
$$;

-- Returns the shares of the refunds of top-ups (kind 38) and of their reversals (kind 51) that post from `first` to the
-- day before `before`. `debtor` owes them to `creditor`.
CREATE OR REPLACE FUNCTION trib.bonus_charges(first date, before date)
RETURNS TABLE (
	store integer, incarnation integer, seq bigint, posting_day date, debtor integer, creditor integer, fen bigint
)
LANGUAGE sql STABLE AS $$
	WITH j AS MATERIALIZED (
		SELECT j.store, j.incarnation, j.first_seq, j.business_day, j.kind, j.bytes
		FROM trib.journal j
		WHERE EXISTS (
			SELECT FROM trib.posting_days(j.store, j.incarnation, j.first_seq, j.last_seq, j.business_day)
			WHERE day >= $1 AND day < $2
		)
			AND (j.store, j.business_day) IN (
				SELECT t.store, t.business_day
				FROM trib.day_total t
				WHERE t.kind = ANY (trib.total_kind_nos('refund_top_up', 'reversal_refund_top_up'))
					AND (
						t.business_day >= $1 AND t.business_day < $2
						OR t.store IN (
							SELECT r.store
							FROM trib.posting_run r
							WHERE r.posting_day >= $1 AND r.posting_day < $2
						)
					)
			)
	),
	e AS MATERIALIZED (
		SELECT store, incarnation, first_seq + p - 1 AS seq,
			trib.posting_day(store, incarnation, first_seq + p - 1, business_day) AS day,
			CASE kind[p] WHEN trib.kind_no('reversal') THEN trib.field_of(bytes[p], 51) END AS undoes
		FROM j,
			unnest(array_positions(kind, trib.kind_no('refund_top_up'))
				|| array_positions(kind, trib.kind_no('reversal'))) p
		WHERE trib.is_booked(store, incarnation, first_seq + p - 1)
	)
	SELECT e.store, e.incarnation, e.seq, e.day, d.debtor, d.creditor, d.fen
	FROM e, trib.charge_debts(e.store, e.incarnation, e.seq, e.undoes) d
	WHERE e.day >= $1 AND e.day < $2
$$;

-- Returns the debts between stores, by month, for the postings from `first` to the day before `before`. Promotion cost
-- counts as bonus. A posting of the chain's loss names the store where the loss arose, but HQ bears it. The function
-- is SECURITY DEFINER because report logins call it through book.settlement.
CREATE OR REPLACE FUNCTION trib.debts(first date, before date)
RETURNS SETOF trib.settlement
LANGUAGE sql STABLE SECURITY DEFINER
SET search_path = pg_catalog, pg_temp SET client_min_messages = error SET jit = off AS $$
	SELECT trib.month_of(day), debtor, creditor, sum(principal)::bigint, sum(bonus)::bigint
	FROM (
		SELECT business_day,
			CASE ledger_account WHEN 13 THEN 0 ELSE party1 END, -- 13 chain_loss
			store,
			(debit - credit) * (ledger_account <> 8)::integer, -- 8 promotion_cost
			(debit - credit) * (ledger_account = 8)::integer
		FROM trib.posting
		WHERE unit = 1 AND business_day >= $1 AND business_day < $2 -- unit 1 money
		UNION ALL
		SELECT posting_day, debtor, creditor, 0, fen
		FROM trib.bonus_charges($1, $2)
	) d(day, debtor, creditor, principal, bonus)
	WHERE debtor <> creditor
	GROUP BY 1, 2, 3
	HAVING sum(principal) <> 0 OR sum(bonus) <> 0
$$;

-- Returns the stores that a statement is for: the one with this code, or else those of a legal entity. Each
-- user sees HQ's row of trib.store, but not each may see HQ's statement.
CREATE OR REPLACE FUNCTION trib.party_of(code text, entity text) RETURNS integer[] LANGUAGE sql STABLE AS $$
	SELECT array_agg(s.store)
	FROM trib.store s
	WHERE (s.code = $1 OR $1 IS NULL AND s.entity = $2) AND (s.store > 0 OR trib.sees_chain())
$$;

-- Returns each store's legal entity, also if the user does not see the store. A franchisee must know whom to pay.
CREATE OR REPLACE FUNCTION trib.store_entities() RETURNS TABLE (store integer, entity text)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT s.store, s.entity FROM trib.store s
$$;

-- Returns the next entries after the given position that may have lines in the party's statement, at most 2048. An
-- entry's `bytes` are null if it does not post in the month, or is in quarantine. enable_seqscan and OFFSET 0 make the
-- planner walk the journal's index and stop early.
CREATE OR REPLACE FUNCTION trib.statement_entries(
	month date, party integer[], store integer, incarnation integer, seq bigint
)
RETURNS TABLE (store integer, incarnation integer, seq bigint, bytes bytea, posting_day date, is_carried boolean)
LANGUAGE sql STABLE SET jit = off SET enable_seqscan = off AS $$
	WITH next AS MATERIALIZED (
		SELECT j.store, j.incarnation, j.first_seq, j.last_seq
		FROM trib.journal j
		WHERE (j.store, j.incarnation, j.first_seq) > ($3, $4, $5 - 512)
			AND (j.store, j.incarnation, j.last_seq) > ($3, $4, $5)
			AND EXISTS (
				SELECT FROM trib.posting_days(
					j.store, j.incarnation, j.first_seq, j.last_seq, j.business_day
				) d
				WHERE day >= $1
					AND day < trib.month_after($1)
					AND EXISTS (
						SELECT FROM trib.posting p
						WHERE p.store = j.store
							AND p.business_day = day
							AND p.unit = 1 -- unit 1 money
							AND (p.store = ANY ($2)) <> (
								CASE p.ledger_account
									WHEN 13 THEN 0
									ELSE p.party1
								END = ANY ($2)
							)
						OFFSET 0
					)
				OFFSET 0
			)
		ORDER BY 1, 2, 3
		LIMIT 64
	)
	SELECT j.store, j.incarnation, x.seq,
		CASE WHEN trib.month_of(day) = $1 AND q.seq IS NULL THEN e.bytes END,
		day, r.is_carried IS TRUE
	FROM (
		SELECT *, sum(last_seq - first_seq + 1) OVER (ORDER BY store, incarnation, first_seq) AS so_far
		FROM next
	) n
	CROSS JOIN LATERAL (
		SELECT j.store, j.incarnation, j.first_seq, j.business_day, j.bytes
		FROM trib.whole_journal j
		WHERE (j.store, j.incarnation, j.first_seq) = (n.store, n.incarnation, n.first_seq)
		OFFSET 0
	) j
	CROSS JOIN unnest(j.bytes) WITH ORDINALITY e(bytes, ordinal)
	CROSS JOIN LATERAL (SELECT j.first_seq + ordinal - 1) x(seq)
	LEFT JOIN LATERAL trib.run_of(j.store, j.incarnation, x.seq) r ON true
	LEFT JOIN trib.quarantine q ON (q.store, q.incarnation, q.seq) = (j.store, j.incarnation, x.seq)
	CROSS JOIN coalesce(r.posting_day, j.business_day) day
	WHERE so_far <= 2048 AND (j.store, j.incarnation, x.seq) > ($3, $4, $5)
$$;
