-- fragment: MEMBER_PAGE
32

-- fragment: PAGE(accounts)
-- A page of the accounts that a query selects for each change `c` after number @after_no. An empty page is one row
-- without an account. A full page may lack some accounts of its last change, so the next page begins with that change.
-- One query looks at 50,000 changes at most, since others wait for the connection.
WITH found AS (
	SELECT c.no, selected.account
	FROM trib.member_change c
	CROSS JOIN LATERAL ({accounts}) selected
	WHERE c.no > @after_no::int8 AND c.no <= @after_no + 50000
	ORDER BY c.no
	LIMIT {MEMBER_PAGE}
)
SELECT account, trib.member_of(account), last, last < top
FROM (SELECT coalesce(max(no), 0) AS top FROM trib.member_change) t
CROSS JOIN LATERAL (
	SELECT CASE count(*)
		WHEN {MEMBER_PAGE} THEN greatest(max(no) - 1, min(no))
		ELSE least(top, @after_no + 50000)
	END AS last
	FROM found
) l
LEFT JOIN found ON true

-- fragment: AT_HOME
-- OFFSET 0 makes the planner look up the accounts by their ids, and not by their home.
SELECT h.account FROM (SELECT * FROM trib.member_homes(c.account) OFFSET 0) h WHERE h.store = @store::int4

-- fragment: WITH_BIRTHDAY
SELECT c.account WHERE c.no = ANY (ARRAY(SELECT trib.born_on(@day_hash, @leap_day_hash))) AND c.birthday IS NOT NULL

-- name: records(after_no, store, notice_version)
-- columns: account, changes, last_no, has_more, notice
-- The members whose home is this store. The other statements of wants_member.c begin with the same columns.
-- The first row has the privacy notice, if the store's is older.
SELECT page.*, CASE WHEN row_number() OVER () = 1 THEN
	(SELECT trib.notice_json(max(version)) FROM trib.privacy_notice WHERE version > @notice_version::int8)
END
FROM ({PAGE(AT_HOME)}) page

-- name: birthdays(after_no, day_hash, leap_day_hash)
-- columns: account, changes, last_no, has_more, is_second
-- The members who were born on a day. @leap_day_hash is null except on the last day of February.
SELECT page.*, trib.is_second_birthday(page.account)
FROM ({PAGE(WITH_BIRTHDAY)}) page
