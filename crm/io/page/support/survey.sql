-- name: newest(account, now)
-- columns: sale, sold_at, store_names
SELECT sale, to_char(sold_at, 'YYYY-MM-DD HH24:MI'), book.store_names(store)
FROM crm.open_surveys(@account, @now)
ORDER BY sold_at DESC
LIMIT 1

-- name: answer(account, sale, score, sealed, digest, now)
SELECT crm.answer_survey(@account, @sale, @score, decode(@sealed, 'hex'), @digest, @now)
