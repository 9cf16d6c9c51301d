-- The privacy notice, and the erasure of idle members. HQ calls these functions, but some read the tables of `crm`.
-- docs/internals/members/members.md has the design.

-- Returns one of the chain's own notices, as common/io/member/privacy_notice.h has it; or null.
CREATE OR REPLACE FUNCTION trib.notice_json(of integer) RETURNS json LANGUAGE sql STABLE AS $$
	SELECT json_build_object('version', version, 'published_on', trib.chain_day(published_at), 'zh', zh, 'en', en)
	FROM trib.privacy_notice
	WHERE version = of
$$;

-- Returns the newest of them, or null. The notice is public.
CREATE OR REPLACE FUNCTION book.privacy_notice()
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.notice_json(max(version)) FROM trib.privacy_notice
$$;

-- The trigger `notice_due` on trib.incarnation. It makes a new host fetch the chain's own notice.
CREATE OR REPLACE FUNCTION trib.announce_notice() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	INSERT INTO trib.member_due (store)
	SELECT NEW.store
	WHERE EXISTS (SELECT FROM trib.privacy_notice)
	ON CONFLICT DO NOTHING;

	RETURN NULL;
END
$$;

CREATE OR REPLACE TRIGGER notice_due AFTER INSERT ON trib.incarnation
	FOR EACH ROW WHEN (NEW.store > 0) EXECUTE FUNCTION trib.announce_notice();

-- Returns the first day of a retention period that ends at `until_ms`, or now if that is earlier.
CREATE OR REPLACE FUNCTION trib.retention_start(years integer, until_ms bigint) RETURNS date LANGUAGE sql STABLE
	RETURN (trib.chain_day(least(now(), to_timestamp(until_ms / 1000.0))) - make_interval(years))::date;

-- Returns whether anything has happened to these accounts on or after a day. It never reads the archive.
CREATE OR REPLACE FUNCTION trib.has_activity(kin uuid[], since date) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
DECLARE
	began timestamptz := since::timestamp AT TIME ZONE trib.chain_zone();
BEGIN
	RETURN EXISTS (SELECT FROM trib.account WHERE account = ANY (kin) AND opened_at >= began)
		OR EXISTS (SELECT FROM trib.member_change WHERE account = kin[1] AND at >= began)
		OR EXISTS (SELECT FROM trib.card_decision WHERE account = ANY (kin) AND at >= began)
		OR EXISTS (SELECT FROM trib.account_merge WHERE gone = ANY (kin) AND merged_on >= since)
		OR EXISTS (SELECT FROM trib.archived_account WHERE account = ANY (kin) AND last_day >= since)
		-- `+ 0` keeps the planner from reading the journal by days.
		OR EXISTS (SELECT FROM trib.journal WHERE account && kin AND business_day + 0 >= since)
		OR EXISTS (
			SELECT FROM unnest(kin) k, LATERAL ( -- OFFSET 0 keeps the lookup by index
				SELECT FROM trib.membership_held WHERE account = k AND last_day >= since OFFSET 0
			) m
		)
		OR EXISTS (SELECT FROM crm.sign_in WHERE account = ANY (kin) AND at >= began)
		OR EXISTS ( -- a failed sign-in may be anybody's
			SELECT FROM crm.sign_in_log
			WHERE account = ANY (kin) AND at >= began AND method NOT IN ('wrong_code', 'wrong_proof')
		)
		OR EXISTS (SELECT FROM crm.payment WHERE account = ANY (kin) AND created_at >= began)
		OR EXISTS (SELECT FROM crm.appointment WHERE account = ANY (kin) AND ends_at >= began)
		OR EXISTS (SELECT FROM crm.ticket WHERE account = ANY (kin) AND opened_at >= began);
END
$$;

-- Returns whether these accounts have or owe anything, or whether something about them is unfinished. Holdings include
-- points, packages and coupons, also on a lost host.
CREATE OR REPLACE FUNCTION trib.has_open_items(kin uuid[]) RETURNS boolean LANGUAGE plpgsql STABLE AS $$
BEGIN
	RETURN EXISTS (SELECT FROM trib.holding WHERE account = ANY (kin) AND (principal <> 0 OR bonus <> 0))
		OR EXISTS (SELECT FROM trib.transit WHERE account = ANY (kin))
		OR EXISTS (
			SELECT FROM trib.account
			WHERE account = ANY (kin) AND (points_owed > 0 OR old_system IS NOT NULL OR is_sent_back)
		)
		OR EXISTS (SELECT FROM trib.quarantine WHERE account = ANY (kin) AND NOT is_void)
		OR EXISTS (SELECT FROM trib.card_due WHERE account = ANY (kin))
		OR EXISTS (SELECT FROM trib.exception WHERE account = ANY (kin) AND closed_at IS NULL)
		OR EXISTS (SELECT FROM crm.subscription WHERE account = ANY (kin) AND due_at IS NOT NULL)
		OR EXISTS (SELECT FROM crm.payment WHERE account = ANY (kin) AND step IS NOT NULL)
		OR EXISTS (
			SELECT FROM crm.payment p
			JOIN crm.refund r ON r.payment = p.number
			WHERE p.account = ANY (kin) AND r.state NOT IN ('refunded', 'paid_by_hand', 'declined')
		)
		OR EXISTS (SELECT FROM trib.hq_payout WHERE account = ANY (kin) AND decided_by IS NULL)
		OR EXISTS (SELECT FROM crm.ticket WHERE account = ANY (kin) AND state = 'open')
		OR EXISTS (SELECT FROM crm.online_order WHERE account = ANY (kin) AND ask_at IS NOT NULL)
		OR EXISTS (
			SELECT FROM trib.proposal p, unnest(kin) k
			WHERE p.state IN ('waiting', 'approved') AND p.outcome IS NULL
				AND strpos(p.subject || p.terms::text, trib.format_account(k)) > 0
		);
END
$$;

-- Returns whether an account's member may be erased by a retention period that begins on `since`. The settings make
-- each lookup use its index, and be planned only once.
CREATE OR REPLACE FUNCTION trib.is_idle(of uuid, since date)
RETURNS boolean
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET plan_cache_mode = force_generic_plan SET jit = off AS $$
DECLARE
	kin uuid[] := trib.kin(of);
BEGIN
	RETURN NOT trib.has_open_items(kin) AND NOT trib.has_activity(kin, since) AND trib.worth(of) = 0;
END
$$;

-- Returns the codes of the stores that have a former host whose entries may still arrive.
CREATE OR REPLACE FUNCTION trib.stores_with_lost_host() RETURNS SETOF text LANGUAGE sql STABLE AS $$
	SELECT DISTINCT s.code
	FROM trib.incarnation i
	JOIN trib.store s ON s.store = i.store
	WHERE i.is_stranded
$$;
