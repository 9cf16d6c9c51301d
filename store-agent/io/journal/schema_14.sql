-- Version 14 of a store's journal: the counter's further tables.

-- shift: as in struct shift (shift.h).
CREATE TABLE IF NOT EXISTS shift (
  seq INTEGER PRIMARY KEY REFERENCES entry (seq),
  lane INTEGER NOT NULL,
  is_open INTEGER NOT NULL,
  cash_unit INTEGER NOT NULL,
  opening_float INTEGER NOT NULL,
  cash_in INTEGER NOT NULL,
  cash_out INTEGER NOT NULL,
  sales INTEGER NOT NULL,
  top_ups INTEGER NOT NULL,
  refunds INTEGER NOT NULL,
  rounding INTEGER NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS shift_lane ON shift (lane, seq);
CREATE UNIQUE INDEX IF NOT EXISTS shift_open ON shift (lane) WHERE is_open;
-- shift_entry: each shift's entries of the kind `shift`.
CREATE TABLE IF NOT EXISTS shift_entry (shift INTEGER NOT NULL, seq INTEGER NOT NULL,
  PRIMARY KEY (shift, seq)) STRICT, WITHOUT ROWID;
