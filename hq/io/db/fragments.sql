-- Fragments that statements in several folders use.

-- fragment: DURABLY
-- Makes the transaction's commit wait for the disk. Connections of db.h commit asynchronously otherwise.
set_config('synchronous_commit', 'on', true)

-- fragment: ON_DISK
-- Makes the commit wait for the server's disk (AL2). It waits for no standby, so users can work while that is down.
-- With failover it does wait, or a promotion could look like a restore. trib.join_process() sets `trib.failover`.
set_config('synchronous_commit', coalesce(nullif(current_setting('trib.failover', true), ''), 'local'), true)

-- fragment: HELD_MAX
-- The most that one slice may hold: HELD_MAX of common/core/ledger/account.h.
2251799813685248

-- fragment: DOWN_BYTES
-- The whole message of a row of trib.down_log. A message with rules keeps its end in trib.rule_part.
bytes || coalesce((SELECT p.bytes FROM trib.rule_part p WHERE p.hash = part), '')

-- fragment: AMOUNT_MAX
-- The largest amount in an entry: AMOUNT_MAX of common/core/money.h.
1000000000000

-- fragment: UNCREDIT_MASK
-- Bit 62 of a lot's number marks a credit lot. `lot & mask` is the lot that it belongs to, as lot_uncredit() returns.
4611686018427387903

-- fragment: STORE_IS_FOUND
-- Whether the code or a name of the store `s` contains @search, in either case. True if @search is null.
(@search::text IS NULL OR strpos(lower(s.code), lower(@search)) > 0 OR s.store IN (
	SELECT store FROM trib.store_name WHERE strpos(lower(concat_ws(' ', zh, en)), lower(@search)) > 0
))

-- fragment: MEMBERSHIPS(account, status, state)
-- trib.memberships_of() for a row of trib.account, with its rows of trib.tier_status and trib.card_state, which may be
-- null. Most accounts have none, and are spared the call. Without a card state, nothing was merged or decided (B81).
CASE
	WHEN {account}.merged_into IS NULL AND (
		{status}.given IS NOT NULL
		OR EXISTS (SELECT FROM trib.membership m WHERE m.account = {account}.account OFFSET 0)
		OR ({state}.card IS NOT NULL OR {account}.is_taken_over) AND trib.may_have_periods({account}.account)
	) THEN trib.memberships_of({account}.account)
END
