-- fragment: REPAIR_COLUMNS
-- The first unbooked entry `u` behind the exception `e` of REPAIR_FROM, as repair_lacks() reads it. If the entry is the
-- exception's own, the last column is what its incarnation holds of the account.
u.exception, u.store, u.incarnation, u.seq, u.account, u.reason, j.bytes,
CASE WHEN u.exception = e.id THEN trib.held_of(u.store, u.incarnation, u.account) END

-- fragment: REPAIR_FROM
FROM trib.exception e
LEFT JOIN LATERAL trib.first_unbooked(e) u ON true
LEFT JOIN LATERAL trib.entry_at(u.store, u.incarnation, u.seq) j ON true
