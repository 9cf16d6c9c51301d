-- Tickets and surveys. `at` is trib-crm's time, `sealed` an encrypted text, and `its_digest` the keyed hash of that
-- text. docs/internals/service/tickets.md has the design.
--
--   open ──a user replies──> answered ──the member writes──> open;   a user closes either one, for good

-- Appends the event `feedback.received`. It has no text (CR6).
CREATE OR REPLACE FUNCTION crm.announce_feedback(of_account uuid, facts jsonb, at timestamptz)
RETURNS void
LANGUAGE sql AS $$
	SELECT crm.emit_events(ARRAY[(
		crm.event_id(concat_ws(' ', 'feedback', of_account, facts, extract(epoch FROM at))),
		'feedback.received', at, of_account, facts
	)::crm.new_event])
$$;

-- Opens a ticket, and returns its id. A request of the kind `not_my_account` or `erasure` has no text, nor has one for
-- `access` from somebody who could not sign in. Returns the id of an equal ticket that is not closed instead, and null
-- if the member has five others.
CREATE OR REPLACE FUNCTION crm.open_ticket(
	of_account uuid, its_kind text, its_store text, sealed bytea, its_digest bytea, at timestamptz
)
RETURNS bigint
LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
	others bigint;
	found_id bigint;
BEGIN
	SELECT count(*), min(t.id) FILTER (
		WHERE t.kind = its_kind AND t.store IS NOT DISTINCT FROM its_store
			AND its_digest IS NOT DISTINCT FROM (
				SELECT m.digest
				FROM crm.ticket_message m
				WHERE m.ticket = t.id AND sealed IS NOT NULL
				ORDER BY m.id
				LIMIT 1
			)
	)
	INTO others, found_id
	FROM crm.ticket t
	WHERE t.account = ANY ((SELECT book.kin(of_account))::uuid[]) AND t.state <> 'closed';
	IF found_id IS NOT NULL OR others >= 5 AND sealed IS NOT NULL THEN
		RETURN found_id;
	END IF;

	INSERT INTO crm.ticket (account, opened_at, waits_since, kind, state, store)
	VALUES (of_account, at, at, its_kind, 'open', its_store)
	RETURNING id
	INTO found_id;

	IF sealed IS NOT NULL THEN
		INSERT INTO crm.ticket_message (ticket, at, text, digest) VALUES (found_id, at, sealed, its_digest);
		PERFORM crm.announce_feedback(
			of_account, jsonb_build_object('kind', its_kind, 'store', its_store, 'ticket', found_id), at
		);
	END IF;
	RETURN found_id;
END
$$;

-- Returns the id of the ticket about an online payment's refund that is not closed, or null.
CREATE OR REPLACE FUNCTION crm.refund_ticket(p crm.payment) RETURNS bigint LANGUAGE sql STABLE AS $$
	SELECT min(id) FROM crm.ticket WHERE account = p.account AND payment = p.number AND state <> 'closed'
$$;

-- Opens a ticket without a text for the refund of an online payment, unless one is not closed yet. Returns its id.
CREATE OR REPLACE FUNCTION crm.open_refund_ticket(p crm.payment, at timestamptz)
RETURNS bigint
LANGUAGE plpgsql AS $$
DECLARE
	found_id bigint := crm.refund_ticket(p);
BEGIN
	IF found_id IS NULL THEN
		INSERT INTO crm.ticket (account, opened_at, waits_since, kind, state, payment)
		VALUES (p.account, at, at, 'cancellation', 'open', p.number)
		RETURNING id
		INTO found_id;
		PERFORM crm.announce_feedback(
			p.account, jsonb_build_object('kind', 'cancellation', 'store', NULL, 'ticket', found_id), at
		);
	END IF;
	RETURN found_id;
END
$$;

-- Adds a message of the user `who`, or of the member if that is null. A repeat of the last message changes nothing.
-- Returns null, or the error: `ticket_closed` or `ticket_full`. Locks the ticket, which must exist.
CREATE OR REPLACE FUNCTION crm.add_ticket_message(
	of_ticket bigint, who text, sealed bytea, its_digest bytea, at timestamptz
)
RETURNS text
LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
	t crm.ticket;
	added bigint;
BEGIN
	SELECT * INTO STRICT t FROM crm.ticket x WHERE x.id = of_ticket FOR UPDATE;
	IF (
		SELECT (m.author, m.digest) IS NOT DISTINCT FROM (who, its_digest)
		FROM crm.ticket_message m
		WHERE m.ticket = t.id
		ORDER BY m.id DESC
		LIMIT 1
	) THEN
		RETURN NULL;
	ELSIF t.state = 'closed' THEN
		RETURN 'ticket_closed';
	ELSIF (
		SELECT count(*) FROM crm.ticket_message m WHERE m.ticket = t.id AND (m.author IS NULL) = (who IS NULL)
	) >= 12 THEN
		RETURN 'ticket_full';
	END IF;

	INSERT INTO crm.ticket_message (ticket, at, author, text, digest)
	VALUES (t.id, at, who, sealed, its_digest)
	RETURNING id
	INTO added;

	UPDATE crm.ticket x
	SET state = CASE WHEN who IS NULL THEN 'open' ELSE 'answered' END, owner = coalesce(t.owner, who),
		waits_since = CASE WHEN who IS NULL THEN coalesce(t.waits_since, at) END
	WHERE x.id = t.id;

	-- The message has no part of the reply, because the number may have a new owner (CR17).
	INSERT INTO crm.outbox (key, class, created_at, due_at, deadline, account, template, parameters, channels)
	SELECT concat_ws(':', 'ticket', added, extract(epoch FROM at)), p.class, at, at, at + interval '3 days',
		book.remaining_account(t.account), p.id, '{}', '{wechat, sms, mail}'
	FROM crm.template p
	WHERE p.id = 'ticket-answered' AND who IS NOT NULL AND t.state = 'open' AND t.kind <> 'not_my_account';
	RETURN NULL;
END
$$;

-- Returns a ticket as the API shows it, but with its texts encrypted, in hex.
CREATE OR REPLACE FUNCTION crm.ticket_json(t crm.ticket) RETURNS jsonb LANGUAGE sql STABLE AS $$
	SELECT jsonb_build_object(
		'id', t.id, 'account', crm.format_account(t.account), 'kind', t.kind, 'store', t.store,
		'state', t.state, 'owner', t.owner, 'score', t.score, 'opened_at', crm.rfc3339(t.opened_at),
		'waits_since', crm.rfc3339(t.waits_since), 'payment', t.payment,
		'messages', ARRAY(
			SELECT jsonb_build_object(
				'at', crm.rfc3339(m.at), 'author', m.author, 'text', encode(m.text, 'hex')
			)
			FROM crm.ticket_message m
			WHERE m.ticket = t.id
			ORDER BY m.id
		)
	)
$$;

-- Returns the tickets that a member may see. Somebody else has opened those of the kind `not_my_account`.
CREATE OR REPLACE FUNCTION crm.tickets_of(of_account uuid) RETURNS SETOF crm.ticket LANGUAGE sql STABLE AS $$
	SELECT *
	FROM crm.ticket
	WHERE account = ANY ((SELECT book.kin(of_account))::uuid[]) AND kind <> 'not_my_account'
$$;

-- Returns the surveys that a member may still answer: for 7 days from the sale, unless that is undone.
CREATE OR REPLACE FUNCTION crm.open_surveys(of_account uuid, at timestamptz)
RETURNS SETOF crm.survey
LANGUAGE sql STABLE AS $$
	SELECT *
	FROM crm.survey
	WHERE account = ANY ((SELECT book.kin(of_account))::uuid[]) AND score IS NULL
		AND sold_at > at - interval '7 days' AND NOT crm.is_undone(sale, '{}')
$$;

-- Returns what the first page points out to a member.
CREATE OR REPLACE FUNCTION crm.waiting_for_member(of_account uuid, at timestamptz)
RETURNS jsonb
LANGUAGE plpgsql STABLE SET enable_seqscan = off SET jit = off AS $$
BEGIN
	RETURN jsonb_build_object(
		'has_survey', EXISTS (SELECT FROM crm.open_surveys(of_account, at)),
		'has_reply', EXISTS (SELECT FROM crm.tickets_of(of_account) WHERE state = 'answered')
	);
END
$$;

-- Takes a member's first answer to a survey. A score of 1 or 2 opens a ticket. The comment on a better score is a
-- ticket too, but a closed one. `sealed` is null without a comment. Returns false if the member has no such survey, or
-- if its time is over.
CREATE OR REPLACE FUNCTION crm.answer_survey(
	of_account uuid, of_sale text, given smallint, sealed bytea, its_digest bytea, at timestamptz
)
RETURNS boolean
LANGUAGE plpgsql AS $$
#variable_conflict use_variable
DECLARE
	s crm.survey;
	opened bigint;
BEGIN
	UPDATE crm.survey x
	SET score = given, answered_at = at
	WHERE x.sale = (SELECT o.sale FROM crm.open_surveys(of_account, at) o WHERE o.sale = of_sale)
		AND x.score IS NULL
	RETURNING *
	INTO s;
	IF NOT FOUND THEN
		RETURN EXISTS (
			SELECT
			FROM crm.survey x
			WHERE x.sale = of_sale AND x.account = ANY (book.kin(of_account)) AND x.score > 0
		);
	END IF;

	INSERT INTO crm.ticket (account, opened_at, waits_since, score, kind, state, store)
	SELECT of_account, at, CASE WHEN given <= 2 THEN at END, given, 'survey',
		CASE WHEN given <= 2 THEN 'open' ELSE 'closed' END, s.store
	WHERE given <= 2 OR sealed IS NOT NULL
	RETURNING id
	INTO opened;

	INSERT INTO crm.ticket_message (ticket, at, text, digest)
	SELECT opened, at, sealed, its_digest
	WHERE sealed IS NOT NULL;

	PERFORM crm.announce_feedback(of_account, jsonb_build_object(
		'kind', 'survey', 'store', s.store, 'ticket', opened, 'score', given, 'sale', s.sale
	), at);
	RETURN true;
END
$$;

-- Returns a member's answers to surveys, for their export.
CREATE OR REPLACE FUNCTION trib.survey_answers_of(of uuid)
RETURNS json
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT coalesce(json_agg(json_build_object(
		'store', store, 'sold_at', trib.rfc3339(sold_at), 'answered_at', trib.rfc3339(answered_at),
		'score', score
	) ORDER BY answered_at), '[]')
	FROM crm.survey
	WHERE account = ANY (trib.kin(of)) AND score IS NOT NULL
$$;

-- Returns whether an account or its kin have any ticket.
CREATE OR REPLACE FUNCTION trib.has_tickets(of uuid)
RETURNS boolean
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
	SELECT EXISTS (SELECT FROM crm.ticket WHERE account = ANY (trib.kin(of)))
$$;
