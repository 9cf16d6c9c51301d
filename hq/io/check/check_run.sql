-- Fragments that the parts of the books check share.
--
-- The check reads through cursors, whose statements are formats for pgcursor_open(). @changed is check_run.changed: a
-- condition that is true for each row that may have changed since the last proof.

-- fragment: ROW_HASH(row)
-- The hash of a whole row. A table's digest is the XOR of these.
hash_record_extended({row}, 0)

-- fragment: IS_DECIDED
-- Whether a row of trib.account shows a decision of HQ.
(num_nonnulls(merged_into, pin_no, old_system) > 0 OR is_taken_over OR is_sent_back OR status = 'closed') IS TRUE
