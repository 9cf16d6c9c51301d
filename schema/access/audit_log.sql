-- The audit log of calls to HQ's API. hq/api/action_writer.sql has the statements that write it.
--
-- Invariants
--   B70  The log only grows, and a call is in the log before it changes anything.

-- The trigger `only_grows` on trib.action, trib.action_end and trib.action_mac. Raises an error for each UPDATE, DELETE
-- or TRUNCATE (B70). The tables' owner can disable it, but `books check` then finds the change (IC17).
CREATE OR REPLACE FUNCTION trib.keep_log() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	RAISE EXCEPTION 'the log only grows';
END
$$;

CREATE OR REPLACE TRIGGER only_grows BEFORE UPDATE OR DELETE OR TRUNCATE ON trib.action
	EXECUTE FUNCTION trib.keep_log();
CREATE OR REPLACE TRIGGER only_grows BEFORE UPDATE OR DELETE OR TRUNCATE ON trib.action_end
	EXECUTE FUNCTION trib.keep_log();
CREATE OR REPLACE TRIGGER only_grows BEFORE UPDATE OR DELETE OR TRUNCATE ON trib.action_mac
	EXECUTE FUNCTION trib.keep_log();

-- Returns an account as the API writes it, in base32. trib.parse_account() is the reverse.
CREATE OR REPLACE FUNCTION trib.format_account(account uuid) RETURNS text LANGUAGE sql IMMUTABLE STRICT AS $$
	SELECT string_agg(
		substr('abcdefghijklmnopqrstuvwxyz234567', substring(bits FROM 5 * i + 1 FOR 5)::bit(5)::int + 1, 1),
		'' ORDER BY i
	)
	FROM (SELECT ('x' || encode(uuid_send(account), 'hex'))::bit(128) || B'00' AS bits) b, generate_series(0, 25) i
$$;

-- Returns the store and the accounts that a call touches (IC16), or nulls. `named` has what the request names, as
-- action_subject.h describes it. A proposal or an exception stands for what it is about. The request may be invalid,
-- and somebody may have typed a phone or card number into any field. So the result has only accounts that exist, and
-- an unknown store, such as one that is being enrolled, only if its code has at most eight digits.
CREATE OR REPLACE FUNCTION trib.touched_by(named jsonb, OUT store_code text, OUT accounts uuid[])
LANGUAGE plpgsql STABLE AS $$
DECLARE
	its_kind text := named->>'kind';
	its_subject text := named->>'subject';
	is_id constant text := '^[0-9]{1,18}$';
BEGIN
	IF its_kind = 'proposal' THEN
		SELECT kind, subject, terms
		INTO its_kind, its_subject, named
		FROM trib.proposal
		WHERE id = substring(its_subject FROM is_id)::bigint;
	END IF;
	IF its_kind = 'exception' THEN
		SELECT s.code, ARRAY[e.account]
		INTO store_code, accounts
		FROM trib.exception e
		LEFT JOIN trib.store s ON s.store = e.store AND s.store <> 0
		WHERE e.id = substring(its_subject FROM is_id)::bigint;
	ELSIF its_kind IN ('store', 'host', 'import', 'way_back') THEN
		store_code := its_subject;
	ELSE
		store_code := named->>'store';
	END IF;
	IF store_code !~ '^[0-9A-Za-z_]{1,15}$' THEN
		store_code := NULL;
	ELSIF store_code ~ '([0-9].*){9}' THEN
		store_code := (SELECT code FROM trib.store WHERE code = store_code);
	END IF;

	IF named ? 'txn_seq' THEN
		BEGIN
			accounts := accounts || ARRAY(
				SELECT e.account
				FROM trib.store s, trib.entry_at(
					s.store, (named->>'txn_incarnation')::int, (named->>'txn_seq')::bigint
				) e
				WHERE s.code = store_code
			);
		EXCEPTION WHEN SQLSTATE 'TB013' OR SQLSTATE 'TB014' THEN
			NULL; -- The call cannot read that entry either, and must not keep other calls out of the log.
		END;
	END IF;
	IF named ? 'card_hash' THEN
		accounts := accounts || trib.account_of((named->>'card_hash')::uuid);
	END IF;
	accounts := accounts || ARRAY(
		SELECT trib.parse_account(name)
		FROM unnest(
			ARRAY[its_subject, named->>'account', named->>'into'] || string_to_array(named->>'found', ' ')
		) name
		WHERE length(name) = 26 -- most calls are spared the planning of that function
	);
	IF cardinality(accounts) = 0 THEN
		accounts := NULL;
		RETURN;
	END IF;
	accounts := (SELECT array_agg(account ORDER BY account) FROM trib.account WHERE account = ANY (accounts));
END
$$;
