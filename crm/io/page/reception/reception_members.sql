-- name: member(store, member, at)
-- The member as the first of `items`, and then the latest 15 notes that the store's devices have written about them.
-- In each statement with @member, no row means that the store has nothing to do with that member.
SELECT jsonb_build_object('items', ARRAY[crm.member_view(member)] || ARRAY(
	SELECT crm.follow_up_view(f) || jsonb_build_object('account', crm.format_account(member), 'day', f.opened_on)
	FROM crm.follow_up f
	WHERE f.account = ANY ((SELECT book.kin(member))::uuid[]) AND starts_with(f.written_by, '(' || @store || ' ')
	ORDER BY f.id DESC
	LIMIT 15
))
FROM crm.store_member(@store, @member, @at::timestamptz) member
WHERE member IS NOT NULL

-- name: account(store, member, at)
SELECT crm.format_account(member)
FROM crm.store_member(@store, @member, @at::timestamptz) member
WHERE member IS NOT NULL

-- name: add_note(store, member, at, who, note, due_on, digest)
-- Returns whether the note is there. The same note on the same day is written once.
-- A member has at most 1,000, as in the console.
WITH known AS (
	SELECT member FROM crm.store_member(@store, @member, @at::timestamptz) member WHERE member IS NOT NULL
), repeated AS (
	SELECT
	FROM known
	JOIN crm.follow_up f ON f.account = member
	WHERE f.digest = @digest AND f.written_by = @who AND f.opened_on = @at::timestamptz::date
		AND f.due_on IS NOT DISTINCT FROM @due_on::date
), added AS (
	INSERT INTO crm.follow_up (account, store, opened_on, note, digest, written_by, due_on, closed_at)
	SELECT member, @store, @at::timestamptz::date, decode(@note, 'hex'), @digest, @who, @due_on::date,
		CASE WHEN @due_on::date IS NULL THEN now() END
	FROM known
	WHERE NOT book.is_forgotten(member) AND NOT EXISTS (SELECT FROM repeated)
		AND (SELECT count(*) FROM crm.follow_up WHERE account = member AND note IS NOT NULL) < 1000
	RETURNING 1
)
SELECT EXISTS (SELECT FROM added) OR EXISTS (SELECT FROM repeated) FROM known

-- name: lift_flag(store, member, at, who)
SELECT true, crm.lift_flag(member, @who)
FROM crm.store_member(@store, @member, @at::timestamptz) member
WHERE member IS NOT NULL
