-- Version 13 of a store's journal: lots that pay only for one item, such as packages (items.h).

-- item is null for all other lots.
ALTER TABLE slice ADD COLUMN item TEXT;
ALTER TABLE slice ADD COLUMN per_use INTEGER;
ALTER TABLE slice ADD COLUMN last_day INTEGER;

-- item_lot: what other nodes hold of such a lot (struct item_lot). It begins with the columns of slice.
CREATE TABLE item_lot (
  account BLOB NOT NULL REFERENCES account (account),
  unit INTEGER NOT NULL,
  lot INTEGER NOT NULL,
  issuer INTEGER NOT NULL,
  expires INTEGER NOT NULL,
  issued_ms INTEGER NOT NULL,
  issued_principal INTEGER NOT NULL,
  issued_bonus INTEGER NOT NULL,
  principal INTEGER NOT NULL,
  bonus INTEGER NOT NULL,
  moved INTEGER NOT NULL,
  principal_expires INTEGER NOT NULL,
  hq_bears INTEGER NOT NULL,
  issuer_bears INTEGER NOT NULL,
  item TEXT NOT NULL,
  per_use INTEGER NOT NULL,
  last_day INTEGER NOT NULL,
  out_of_reach INTEGER NOT NULL,
  is_stranded INTEGER NOT NULL,
  issuer_store TEXT NOT NULL,
  holder TEXT NOT NULL,
  holder_since_ms INTEGER NOT NULL,
  PRIMARY KEY (account, unit, lot)
) STRICT, WITHOUT ROWID;

-- Whether the account has rows of item_lot, so that a sale of another account need not look there.
ALTER TABLE account ADD COLUMN has_item_lots INTEGER NOT NULL DEFAULT 0;
