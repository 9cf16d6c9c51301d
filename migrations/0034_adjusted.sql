-- Two people adjust a balance. It is a decision about cards, so it comes back after a restore as those do.

INSERT INTO trib.kind VALUES (116, 'adjusted');
INSERT INTO trib.total_kind VALUES (14, 'adjusted_up'), (15, 'adjusted_down');

-- What a proposal's account has: a row for each slice, the newest lot first; at least one row. `request`
-- names the proposal, whose number alone is given again after a restore.
CREATE FUNCTION trib.to_adjust(proposal bigint, of uuid) RETURNS TABLE (request text, is_done boolean,
	why_not text, account uuid, holder integer, lot bigint, principal bigint, bonus bigint) LANGUAGE sql STABLE AS $$
	SELECT p.request, EXISTS (SELECT FROM trib.card_decision d WHERE d.request = p.request AND d.store IS NULL),
		CASE WHEN a.account IS NULL THEN 'there is no such account'
			WHEN a.is_sent_back THEN 'its money has gone back to the old system'
			WHEN EXISTS (SELECT FROM trib.card_redo r WHERE r.account = a.account)
				THEN 'the books of this account are being mended' END,
		a.account, h.node, h.lot, h.principal, h.bonus
	FROM (SELECT concat_ws(' ', 'proposal', id, extract(epoch FROM proposed_at)) AS request
		FROM trib.proposal WHERE id = $1) p
	LEFT JOIN trib.account a ON a.account = trib.root(of)
	LEFT JOIN LATERAL (SELECT node, lot, principal, bonus, issued_at FROM trib.holding WHERE account = a.account
		UNION ALL SELECT trib.holder_of(store, incarnation), lot, principal, bonus, NULL
		FROM trib.transit WHERE account = a.account) h ON (h.principal | h.bonus) > 0
	ORDER BY h.issued_at DESC, h.lot
$$;

-- `slices` are what leaves the pool, so they are below zero where it gets a new lot.
CREATE FUNCTION trib.adjust(i trib.card_item) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
	s bigint[];
BEGIN
	FOREACH s SLICE 1 IN ARRAY i.slices LOOP
		IF s[1] > 0 AND s[2] + s[3] < 0 THEN
			INSERT INTO trib.holding (node, account, lot, unit, principal, bonus, issuer, issued_at, issued_principal,
				issued_bonus) VALUES (0, i.account, s[1], 1, -s[2], -s[3], 0, to_timestamp(i.at_ms / 1000.0), -s[2], -s[3]);
		ELSIF NOT trib.add_to_pool(i.account, i.account, s[1], -s[2], -s[3]) AND s[2] >= 0
				AND i.is_again IS NOT TRUE THEN
			PERFORM trib.refuse('the pool has less than was read');
		END IF;
	END LOOP;
	PERFORM trib.tell_holders(i.account);
END $$;

-- An import makes money as an adjustment does, so a second person permits it: see hq/io/api/api_permits.c.
CREATE TABLE trib.import_permit (
	person text NOT NULL,
	store text NOT NULL,           -- '': all
	action text NOT NULL,
	proposal bigint NOT NULL,
	ends timestamptz NOT NULL,
	fen bigint NOT NULL,           -- these two are what is left
	points bigint NOT NULL,
	PRIMARY KEY (person, store, action)
);
