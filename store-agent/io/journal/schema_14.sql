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

-- stock_level: what each incarnation has added to an article's level. After a count in that incarnation, qty is
-- the level itself. In meta, stock_seq_N says how far incarnation N is summed, and stock_seq says so for our own.
CREATE TABLE IF NOT EXISTS stock_level (
  sku TEXT NOT NULL,
  incarnation INTEGER NOT NULL,
  qty INTEGER NOT NULL,
  counted_ms INTEGER,
  PRIMARY KEY (sku, incarnation)
) STRICT, WITHOUT ROWID;
-- No entry of an older program moves stock.
INSERT OR IGNORE INTO meta SELECT 'stock_seq', seq FROM entry ORDER BY seq DESC LIMIT 1;
-- off_sale: the last entry that took an article off sale here, or put it on sale. ref: as in history.h, but always
-- with its incarnation. In meta, off_sale_rev rises with each such entry.
CREATE TABLE IF NOT EXISTS off_sale (
  sku TEXT PRIMARY KEY,
  ref INTEGER NOT NULL,
  is_off_sale INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
