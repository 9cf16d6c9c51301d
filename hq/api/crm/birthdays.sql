-- name: birthdays(day_hash, leap_day_hash)
-- The remaining accounts whose birthday has one of these hashes. @leap_day_hash may be null.
SELECT account
FROM trib.member_change
WHERE no = ANY (ARRAY(SELECT trib.born_on(@day_hash, @leap_day_hash))) AND birthday IS NOT NULL
