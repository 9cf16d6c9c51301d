-- The notices by which a member learns that somebody has gained control of their account. They are no campaign, so no
-- user can pause them.

-- Queues a notice for each new replacement of a card, new PIN, and change of a phone number. A thief may first enter
-- their own number. So for 30 days after a change, each notice also goes to the previous number. All times are
-- PostgreSQL's. Returns whether more events wait. Locks crm.campaigner.
CREATE OR REPLACE FUNCTION crm.queue_notices() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
	causes crm.occurrence[];
	last bigint;
	n bigint;
BEGIN
	IF crm.has_clock_jumped() THEN
		RETURN false;
	END IF;
	LOCK TABLE crm.campaigner IN SHARE ROW EXCLUSIVE MODE;
	SELECT max(no), count(*), array_agg((
		account, id, NULL,
		to_jsonb(CASE data->>'action' WHEN 'replace' THEN 'notice-card-replaced' ELSE 'notice-new-pin' END)
	)::crm.occurrence) FILTER (WHERE type = 'entry.card_changed' AND data->>'action' IN ('replace', 'new_pin'))
	INTO last, n, causes
	FROM (SELECT * FROM crm.event WHERE no > (SELECT notices_after FROM crm.campaigner) ORDER BY no LIMIT 5000) e;

	UPDATE crm.campaigner SET notices_after = last WHERE n > 0;

	-- Changes do not commit in the order of their times, so the outbox's keys say which ones are new.
	causes := causes || ARRAY(
		SELECT (p.account, name, NULL, '"notice-phone-changed"')::crm.occurrence
		FROM book.phone_changes(now() - interval '7 days') p,
			concat_ws(':', p.account, extract(epoch FROM p.at)) name
		WHERE NOT EXISTS (SELECT FROM crm.outbox WHERE key = 'notice:' || name)
	);
	IF cardinality(causes) = 0 THEN
		RETURN n = 5000;
	END IF;

	INSERT INTO crm.outbox (key, class, deadline, account, template, parameters, channels, to_previous)
	SELECT 'notice:' || x.name || CASE WHEN to_previous THEN ':previous' ELSE '' END, 'required',
		now() + interval '3 days', x.account, x.parameters#>>'{}', '{}',
		CASE WHEN to_previous THEN '{sms}' ELSE '{sms, wechat, mail}' END::text[], to_previous
	FROM unnest(causes) x
	CROSS JOIN (VALUES (true), (false)) r(to_previous)
	WHERE EXISTS (SELECT FROM book.members_among(ARRAY[book.remaining_account(x.account)]))
		AND (
			NOT to_previous
			OR EXISTS (SELECT FROM book.phone_changes(now() - interval '30 days') p
				WHERE p.account = ANY ((SELECT book.kin(x.account))::uuid[]))
		)
	ON CONFLICT (key) DO NOTHING;

	RETURN n = 5000;
END
$$;
