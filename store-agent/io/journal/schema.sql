-- The baseline of a store's journal. One connection, exclusive; one transaction a turn of the loop.
-- The file records a hash of these statements (common/io/sqlite/schema.h). Before you change them, read
-- "Changing the journal or the spool" in docs/internals/operation/upgrades.md.

-- ---- the two logs, and the rules ----

-- entry: what the store did, as the exact bytes that are hashed, signed and sent.
CREATE TABLE entry (
  seq INTEGER PRIMARY KEY CHECK (seq > 0),
  bytes BLOB NOT NULL,
  head BLOB NOT NULL CHECK (length(head) = 32)
) STRICT;

-- down: HQ's messages to this store and incarnation.
CREATE TABLE down (
  seq INTEGER PRIMARY KEY CHECK (seq > 0),
  bytes BLOB NOT NULL,
  head BLOB NOT NULL CHECK (length(head) = 32),
  signed BLOB -- HQ's signed head, on the last message of each batch. With it the messages can be handed back
) STRICT;

-- question: down messages of HQ that still have to be answered by an entry.
CREATE TABLE question (
  down_seq INTEGER PRIMARY KEY REFERENCES down (seq)
) STRICT;

CREATE TABLE rule_set (
  version INTEGER PRIMARY KEY,
  effective_ms INTEGER NOT NULL,
  payload BLOB NOT NULL
) STRICT;

-- rule_part: which message of the down log has the part of a rule set with this SHA-256.
CREATE TABLE rule_part (
  hash BLOB PRIMARY KEY CHECK (length(hash) = 32),
  down_seq INTEGER NOT NULL REFERENCES down (seq)
) STRICT, WITHOUT ROWID;

-- budget_use: the fen and the receipts that a rule has given under a budget, in each period (budget.h). every: enum
-- budget_every. The columns earlier_* have what HQ reports of earlier incarnations.
CREATE TABLE budget_use (
  every INTEGER NOT NULL,
  first_day INTEGER NOT NULL,
  rule TEXT NOT NULL,
  amount INTEGER NOT NULL DEFAULT 0,
  count INTEGER NOT NULL DEFAULT 0,
  earlier_amount INTEGER NOT NULL DEFAULT 0,
  earlier_count INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (first_day, every, rule)
) STRICT, WITHOUT ROWID;

-- meta: single values, such as certificate, booked, booked_other, relayed, settings and alive_ms.
CREATE TABLE meta (
  name TEXT PRIMARY KEY,
  value ANY NOT NULL
) STRICT, WITHOUT ROWID;

-- ---- orders and receipts ----

-- order_record: the one success of each (verb, order number), for ever. verb: enum agent_verb. A cancelled order has
-- cancel_seq, the entry that ended it, and the cancel's answer. An order cancelled before it arrived has status 409,
-- no fingerprint, and seq = cancel_seq.
CREATE TABLE order_record (
  verb INTEGER NOT NULL,
  order_no TEXT NOT NULL,
  fingerprint BLOB NOT NULL,
  seq INTEGER NOT NULL REFERENCES entry (seq),
  status INTEGER NOT NULL,
  answer TEXT NOT NULL,
  cancel_seq INTEGER,
  is_reversed INTEGER NOT NULL DEFAULT 0,
  cancel_answer TEXT,
  PRIMARY KEY (verb, order_no)
) STRICT, WITHOUT ROWID;

-- key_record: the answer to each Idempotency-Key; null if order_record or day_seal has it.
CREATE TABLE key_record (
  key TEXT PRIMARY KEY,
  verb INTEGER NOT NULL,
  order_no TEXT,
  fingerprint BLOB NOT NULL,
  seq INTEGER NOT NULL,
  status INTEGER NOT NULL,
  answer TEXT,
  at_ms INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE INDEX key_refused ON key_record (at_ms) WHERE status = 422;

-- unanswered: entries of orders whose till had hung up before the answer, and has not asked again.
CREATE TABLE unanswered (
  seq INTEGER PRIMARY KEY REFERENCES entry (seq)
) STRICT;

-- receipt: how much of a sale or a top-up was refunded so far.
CREATE TABLE receipt (
  seq INTEGER PRIMARY KEY REFERENCES entry (seq),
  refunded INTEGER NOT NULL CHECK (refunded >= 0),
  location INTEGER NOT NULL DEFAULT 0, -- 0 it never left; 1 another node refunds from it now; 2 it came back
  returned BLOB -- what has come back of each line of the sale, as a packed message Returned
) STRICT;

-- foreign_receipt: other stores' sales that are refunded here. entry: the sale's entry without its lines.
CREATE TABLE foreign_receipt (
  no INTEGER PRIMARY KEY,
  store TEXT NOT NULL,
  node INTEGER NOT NULL,
  incarnation INTEGER NOT NULL,
  seq INTEGER NOT NULL,
  order_no TEXT,
  entry BLOB NOT NULL,
  refunded INTEGER NOT NULL CHECK (refunded >= 0),
  is_away INTEGER NOT NULL DEFAULT 0,
  returned BLOB, -- as in receipt
  UNIQUE (node, incarnation, seq)
) STRICT;
CREATE INDEX foreign_receipt_order ON foreign_receipt (store, order_no);

-- refund: refunds made here. of_seq: the receipt's entry, or below 0 a foreign_receipt. is_undone: the refund was
-- cancelled.
CREATE TABLE refund (
  seq INTEGER PRIMARY KEY REFERENCES entry (seq),
  of_seq INTEGER NOT NULL,
  is_undone INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX refund_of ON refund (of_seq);

-- ---- accounts, cards and members ----

CREATE TABLE account (
  account BLOB PRIMARY KEY CHECK (length(account) = 16),
  type TEXT NOT NULL,
  tier TEXT NOT NULL,
  status INTEGER NOT NULL,
  points_owed INTEGER NOT NULL CHECK (points_owed >= 0),
  home_store TEXT NOT NULL DEFAULT '',
  usual_store INTEGER NOT NULL DEFAULT 0, -- enum account_usual
  facts_as_of_ms INTEGER NOT NULL DEFAULT 0,
  elsewhere_principal INTEGER NOT NULL DEFAULT 0, -- elsewhere_*: what other nodes hold of the account
  elsewhere_bonus INTEGER NOT NULL DEFAULT 0,
  elsewhere_points INTEGER NOT NULL DEFAULT 0,
  pin_verifier TEXT,
  pin_failures INTEGER NOT NULL DEFAULT 0, -- in a row
  pin_locked_until_ms INTEGER NOT NULL DEFAULT 0, -- the lock that they lead to
  facts_down_seq INTEGER NOT NULL DEFAULT 0, -- how far the down log went when HQ gathered the facts kept here
  has_member INTEGER NOT NULL DEFAULT 0, -- enum account_member, for limits; of other stores, as HQ reports it
  paid_tiers TEXT NOT NULL DEFAULT '', -- by tier_list_format()
  tier_no INTEGER NOT NULL DEFAULT 0, -- with tier_seq: as in struct account
  tier_seq INTEGER NOT NULL DEFAULT 0,
  has_bought INTEGER, -- null if we don't know
  points_passed INTEGER NOT NULL DEFAULT 0, -- the part of all that the member ever owed which came from earlier hosts
  points_collected INTEGER NOT NULL DEFAULT 0, -- of points_passed: the most by which points_owed was ever below it
  pin_seq INTEGER NOT NULL DEFAULT 0, -- our last entry that changed the count of wrong PINs
  has_item_lots INTEGER NOT NULL DEFAULT 0 -- whether it has rows of item_lot, so that most sales need not look there
) STRICT, WITHOUT ROWID;

-- account_entry: the entries that tills made of an account, for its history.
CREATE TABLE account_entry (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL,
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;

CREATE TABLE card (
  card_no TEXT PRIMARY KEY,
  account BLOB NOT NULL REFERENCES account (account)
) STRICT, WITHOUT ROWID;
CREATE INDEX card_account ON card (account);

-- card_state: the cards that HQ has reported, or that were blocked here. card: the keyed hash of its number. no: of
-- the last decision. blocked_seq: our own block, until HQ has booked it.
CREATE TABLE card_state (
  card BLOB PRIMARY KEY CHECK (length(card) = 16),
  account BLOB NOT NULL CHECK (length(account) = 16),
  state INTEGER NOT NULL DEFAULT 0,
  no INTEGER NOT NULL DEFAULT 0,
  masked TEXT NOT NULL,
  blocked_seq INTEGER
) STRICT, WITHOUT ROWID;
CREATE INDEX card_state_account ON card_state (account);

-- account_cards: as struct account_cards. Most accounts have no row.
CREATE TABLE account_cards (
  account BLOB PRIMARY KEY,
  merged_into BLOB CHECK (length(merged_into) = 16),
  pin_no INTEGER NOT NULL DEFAULT 0,
  needs_pin INTEGER NOT NULL DEFAULT 0,
  old_system TEXT,
  is_sent_back INTEGER NOT NULL DEFAULT 0,
  refilled_ms INTEGER NOT NULL DEFAULT 0,
  unproven_ms INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;
CREATE INDEX account_merged ON account_cards (merged_into) WHERE merged_into IS NOT NULL;

-- code_use: the member codes that have paid here recently (MC3), without their tags. time: as in the code. day: the
-- calendar day of the sale.
CREATE TABLE code_use (
  account BLOB NOT NULL CHECK (length(account) = 16),
  time INTEGER NOT NULL,
  day INTEGER NOT NULL,
  amount INTEGER NOT NULL CHECK (amount >= 0),
  PRIMARY KEY (account, time)
) STRICT, WITHOUT ROWID;
CREATE INDEX code_use_day ON code_use (day);

-- member: who an account belongs to, sealed by member.h; the indexes are keyed hashes.
CREATE TABLE member (
  account BLOB PRIMARY KEY REFERENCES account (account),
  sealed BLOB NOT NULL,
  phone_index BLOB,
  last4_index BLOB
) STRICT, WITHOUT ROWID;
CREATE INDEX member_phone ON member (phone_index) WHERE phone_index IS NOT NULL;
CREATE INDEX member_last4 ON member (last4_index) WHERE last4_index IS NOT NULL;

-- found_member: HQ's masked answers to our searches by phone, for accounts whose usual store this is (found_members.h).
CREATE TABLE found_member (
  account BLOB NOT NULL,
  phone_index BLOB NOT NULL,
  sealed BLOB NOT NULL,
  PRIMARY KEY (account, phone_index)
) STRICT, WITHOUT ROWID;
CREATE INDEX found_member_phone ON found_member (phone_index);

-- member_change: what our tills recorded of a member, sealed for HQ. It stays after it was sent, in case HQ is
-- restored.
CREATE TABLE member_change (
  account BLOB PRIMARY KEY,
  sealed BLOB NOT NULL,
  is_sent INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX member_unsent ON member_change (account) WHERE is_sent = 0;

-- membership_facts: HQ's last report of an account's memberships and awards, as a packed message MembershipFacts. It
-- includes this journal up to booked_seq.
CREATE TABLE membership_facts (
  account BLOB PRIMARY KEY REFERENCES account (account),
  facts BLOB NOT NULL,
  booked_seq INTEGER NOT NULL
) STRICT;

-- membership_entry: the entries that sell or refund a membership, or undo such a refund.
CREATE TABLE membership_entry (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL,
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;

-- saving: what each entry adds to the savings of the membership that (of_node, of_incarnation, of_seq) has sold.
CREATE TABLE saving (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL,
  of_node INTEGER NOT NULL,
  of_incarnation INTEGER NOT NULL,
  of_seq INTEGER NOT NULL,
  amount INTEGER NOT NULL,
  PRIMARY KEY (account, seq, of_node, of_incarnation, of_seq)
) STRICT, WITHOUT ROWID;

-- ---- value ----

-- slice: what this node holds. unit: Trib.V1.Unit.
CREATE TABLE slice (
  account BLOB NOT NULL REFERENCES account (account),
  unit INTEGER NOT NULL,
  lot INTEGER NOT NULL,
  issuer INTEGER NOT NULL,
  expires INTEGER NOT NULL, -- the last day of the lot's bonus
  issued_ms INTEGER NOT NULL,
  issued_principal INTEGER NOT NULL,
  issued_bonus INTEGER NOT NULL,
  principal INTEGER NOT NULL CHECK (principal >= 0),
  bonus INTEGER NOT NULL CHECK (bonus >= 0),
  moved INTEGER NOT NULL DEFAULT 0, -- how much of it went to other nodes so far
  principal_expires INTEGER NOT NULL DEFAULT 2147483647, -- the last day of its principal
  hq_bears INTEGER NOT NULL DEFAULT 0, -- with issuer_bears: who bears the lot's bonus, as in struct bearers
  issuer_bears INTEGER NOT NULL DEFAULT 0,
  item TEXT, -- null unless the lot pays only for one item, as a package does (items.h)
  per_use INTEGER,
  last_day INTEGER,
  PRIMARY KEY (account, unit, lot)
) STRICT, WITHOUT ROWID;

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
  issuer_store TEXT NOT NULL,
  holder TEXT NOT NULL,
  holder_since_ms INTEGER NOT NULL,
  PRIMARY KEY (account, unit, lot)
) STRICT, WITHOUT ROWID;

-- issued_lot: the terms of the lots that HQ has issued to an account (issued_lot.h). no: the number of HQ's decision,
-- which is the last 32 bits of the lot's number.
CREATE TABLE issued_lot (
  account BLOB NOT NULL REFERENCES account (account),
  no INTEGER NOT NULL,
  lot INTEGER NOT NULL,
  principal INTEGER NOT NULL,
  bonus INTEGER NOT NULL,
  issued_ms INTEGER NOT NULL,
  PRIMARY KEY (account, no)
) STRICT, WITHOUT ROWID;
CREATE INDEX issued_lot_no ON issued_lot (no);

-- lot_change: the entries by which value of the account expired, or a top-up was refunded.
CREATE TABLE lot_change (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL REFERENCES entry (seq),
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;

-- lot_elsewhere: the sums of the same by other nodes' entries, as HQ last reported them.
CREATE TABLE lot_elsewhere (
  account BLOB NOT NULL REFERENCES account (account),
  lot INTEGER NOT NULL,
  expired INTEGER NOT NULL,
  refunds INTEGER NOT NULL,
  by_merchant INTEGER NOT NULL,
  gone INTEGER NOT NULL,
  given INTEGER NOT NULL,
  expired_on INTEGER NOT NULL,
  expired_bonus INTEGER NOT NULL,
  removed_principal INTEGER NOT NULL DEFAULT 0, -- removed_*: by an adjustment, or sent back to the old system
  removed_bonus INTEGER NOT NULL DEFAULT 0,
  to_balance INTEGER NOT NULL DEFAULT 0,
  above_share INTEGER NOT NULL DEFAULT 0,
  final_refunds INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (account, lot)
) STRICT, WITHOUT ROWID;

-- holder: where HQ last knew the account's value to be.
CREATE TABLE holder (
  account BLOB NOT NULL REFERENCES account (account),
  store TEXT NOT NULL,
  principal INTEGER NOT NULL,
  bonus INTEGER NOT NULL,
  offline_since_ms INTEGER,
  points INTEGER NOT NULL DEFAULT 0,
  PRIMARY KEY (account, store)
) STRICT, WITHOUT ROWID;

-- surplus: accounts that may have more value here than the keep rules let stay. They are looked at once the entry
-- after_seq is booked. is_idle: nobody used the account here for long.
CREATE TABLE surplus (
  account BLOB PRIMARY KEY REFERENCES account (account),
  after_seq INTEGER NOT NULL,
  is_idle INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;

-- returned: the entries that gave value of an account back. What HQ reports of the account may not include the latest
-- of them.
CREATE TABLE returned (
  account BLOB NOT NULL,
  seq INTEGER NOT NULL REFERENCES entry (seq),
  PRIMARY KEY (account, seq)
) STRICT, WITHOUT ROWID;

-- ---- business days ----

-- day_run: the first entry of each run of entries of one business day. A day has more than one run if the host's
-- clock was days ahead once.
CREATE TABLE day_run (
  first_seq INTEGER PRIMARY KEY,
  day INTEGER NOT NULL
) STRICT;
CREATE INDEX day_run_day ON day_run (day);

-- day_seal: a closed day, the entry that seals it, and the till's answer.
CREATE TABLE day_seal (
  day INTEGER PRIMARY KEY,
  seq INTEGER NOT NULL REFERENCES entry (seq),
  fingerprint BLOB NOT NULL,
  answer TEXT NOT NULL
) STRICT;

-- ---- lanes and the counter ----

CREATE TABLE lane (
  lane INTEGER PRIMARY KEY,
  token_hash BLOB NOT NULL,
  label TEXT NOT NULL,
  numbers INTEGER NOT NULL DEFAULT 0, -- 0 its order numbers are never used again, 1 they start anew each business day
  is_manager INTEGER NOT NULL DEFAULT 0, -- it may close a day before the day ends
  prices INTEGER NOT NULL DEFAULT 0, -- 0 the till prices a sale that has only an amount, 1 the chain's rules do
  is_counter INTEGER NOT NULL DEFAULT 0 -- enum journal_lane_use. A counter is a browser, whose token is in a cookie
) STRICT;

-- pairing: a code that is still unused, and the lane that it will make.
CREATE TABLE pairing (
  code_hash BLOB PRIMARY KEY,
  lane INTEGER NOT NULL,
  label TEXT NOT NULL,
  expires_ms INTEGER NOT NULL,
  numbers INTEGER NOT NULL DEFAULT 0,
  is_manager INTEGER NOT NULL DEFAULT 0,
  prices INTEGER NOT NULL DEFAULT 0,
  is_counter INTEGER NOT NULL DEFAULT 0
) STRICT, WITHOUT ROWID;

-- staff_pin: as in struct journal_staff_pin.
CREATE TABLE staff_pin (
  staff TEXT PRIMARY KEY,
  pin_no INTEGER NOT NULL,
  verifier TEXT NOT NULL,
  failures INTEGER NOT NULL,
  locked_until_ms INTEGER NOT NULL,
  used_code BLOB NOT NULL
) STRICT, WITHOUT ROWID;

-- staff_event: as in struct staff_event. The newest rows stay after they were sent, in case HQ is restored.
CREATE TABLE staff_event (
  id INTEGER NOT NULL UNIQUE,
  at_ms INTEGER NOT NULL,
  times INTEGER NOT NULL,
  kind TEXT NOT NULL,
  staff TEXT NOT NULL,
  approved_by TEXT NOT NULL,
  colleague TEXT NOT NULL,
  lane INTEGER NOT NULL,
  detail TEXT NOT NULL,
  address TEXT NOT NULL,
  is_sent INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX staff_event_alike ON staff_event (kind, staff, approved_by, colleague, at_ms);
CREATE INDEX staff_event_sent ON staff_event (is_sent);

-- draft: as in struct journal_draft.
CREATE TABLE draft (
  order_no TEXT PRIMARY KEY,
  rev INTEGER NOT NULL,
  verb INTEGER NOT NULL,
  lane INTEGER NOT NULL,
  staff TEXT NOT NULL,
  is_sent INTEGER NOT NULL,
  is_held INTEGER NOT NULL,
  saved_ms INTEGER NOT NULL,
  data TEXT NOT NULL
) STRICT;

-- printer: the address that a manager has set for a lane, the store (0) or the bar (-1).
CREATE TABLE printer (
  place INTEGER PRIMARY KEY,
  address TEXT NOT NULL
) STRICT;

-- slip: as in struct journal_slip. It waits while it has an image. The row stays for some days after that.
CREATE TABLE slip (
  name TEXT NOT NULL UNIQUE,
  at_ms INTEGER NOT NULL,
  lane INTEGER NOT NULL,
  is_for_bar INTEGER NOT NULL,
  title TEXT NOT NULL,
  data TEXT,
  row_bytes INTEGER NOT NULL,
  image BLOB
) STRICT;
CREATE INDEX slip_waiting ON slip (is_for_bar) WHERE image IS NOT NULL;
CREATE INDEX slip_done ON slip (at_ms) WHERE image IS NULL;

-- payment: as in struct store_payment (core/payment.h). States 0 to 2 are pending, paid and voided.
CREATE TABLE payment (
  ref TEXT NOT NULL UNIQUE,
  verb INTEGER NOT NULL,
  order_no TEXT NOT NULL,
  tender TEXT NOT NULL,
  amount INTEGER NOT NULL,
  lane INTEGER NOT NULL,
  operator TEXT NOT NULL,
  at_ms INTEGER NOT NULL,
  reason TEXT NOT NULL,
  state INTEGER NOT NULL CHECK (state BETWEEN 0 AND 4),
  voided_lane INTEGER NOT NULL DEFAULT 0,
  voided_by TEXT NOT NULL DEFAULT '',
  voided_seq INTEGER NOT NULL DEFAULT 0
) STRICT;
CREATE INDEX payment_of_order ON payment (order_no);
CREATE INDEX payment_open ON payment (at_ms) WHERE state <= 2;
CREATE INDEX payment_voided ON payment (voided_lane, voided_seq) WHERE voided_lane > 0;

-- online_order: as in struct online_order (online_order.h), with the `data` of journal_ordering.h. `note_account` is
-- the account in that, if it has a note too.
CREATE TABLE online_order (
  number TEXT NOT NULL UNIQUE,
  reason TEXT NOT NULL,
  state INTEGER NOT NULL CHECK (state BETWEEN 0 AND 7),
  version INTEGER NOT NULL,
  reported INTEGER NOT NULL,
  is_gift INTEGER NOT NULL,
  is_later INTEGER NOT NULL,
  is_inherited INTEGER NOT NULL,
  confirmed_ms INTEGER NOT NULL,
  sold_ms INTEGER NOT NULL,
  started_ms INTEGER NOT NULL,
  ready_ms INTEGER NOT NULL,
  ended_ms INTEGER NOT NULL,
  pickup_ms INTEGER NOT NULL,
  due_ms INTEGER NOT NULL,
  pickup_day INTEGER NOT NULL,
  sale_day INTEGER NOT NULL,
  pickup_no INTEGER NOT NULL,
  started_lane INTEGER NOT NULL,
  sale_incarnation INTEGER NOT NULL,
  sale_seq INTEGER NOT NULL,
  entry_seq INTEGER NOT NULL,
  shelf INTEGER NOT NULL,
  payable INTEGER NOT NULL,
  refunded INTEGER NOT NULL,
  points_used INTEGER NOT NULL,
  points_earned INTEGER NOT NULL,
  data TEXT NOT NULL,
  note_account TEXT
) STRICT;
CREATE INDEX online_order_open ON online_order (pickup_ms) WHERE state <= 3;
CREATE INDEX online_order_unreported ON online_order (confirmed_ms) WHERE reported <> version;
CREATE INDEX online_order_ended ON online_order (ended_ms) WHERE state > 3;
CREATE INDEX online_order_with_note ON online_order (note_account) WHERE note_account IS NOT NULL;
CREATE INDEX online_order_of_sale ON online_order (sale_seq);
CREATE INDEX online_order_of_pickup_day ON online_order (pickup_day);
CREATE INDEX online_order_of_sale_day ON online_order (sale_day);

-- shift: as in struct shift (shift.h). In these three tables, an entry of an earlier incarnation has a seq below 0: see
-- key_of() in journal_counter.c.
CREATE TABLE shift (
  seq INTEGER PRIMARY KEY,
  lane INTEGER NOT NULL,
  is_open INTEGER NOT NULL,
  opening_float INTEGER NOT NULL,
  cash_in INTEGER NOT NULL,
  cash_out INTEGER NOT NULL,
  sales INTEGER NOT NULL,
  top_ups INTEGER NOT NULL,
  refunds INTEGER NOT NULL
) STRICT;
CREATE INDEX shift_lane ON shift (lane, seq);
CREATE UNIQUE INDEX shift_open ON shift (lane) WHERE is_open;

-- shift_entry: each shift's entries of the kind `shift`.
CREATE TABLE shift_entry (
  shift INTEGER NOT NULL,
  seq INTEGER NOT NULL,
  is_close INTEGER NOT NULL,
  bytes BLOB NOT NULL, -- a copy, because a repaired journal has only the shifts of the damaged one
  PRIMARY KEY (shift, seq)
) STRICT, WITHOUT ROWID;

-- shift_tender: what a counter's lane has taken and paid out from one close to the next, as in struct tender_sums.
CREATE TABLE shift_tender (
  lane INTEGER NOT NULL,
  after_shift INTEGER NOT NULL, -- the lane's last closed shift at that time, or 0
  tender INTEGER NOT NULL,
  kind INTEGER NOT NULL,
  amount INTEGER NOT NULL,
  PRIMARY KEY (lane, after_shift, tender, kind)
) STRICT, WITHOUT ROWID;

-- stock_level: what each incarnation has added to an article's level. After a count in that incarnation, qty is the
-- level itself. In meta, stock_seq_N says how far incarnation N is summed, and stock_seq says so for our own.
CREATE TABLE stock_level (
  sku TEXT NOT NULL,
  incarnation INTEGER NOT NULL,
  qty INTEGER NOT NULL,
  counted_ms INTEGER,
  PRIMARY KEY (sku, incarnation)
) STRICT, WITHOUT ROWID;

-- first_count: each article's `first_count` in the newest catalog. It came when the entry `ref` was the last one, so
-- its export includes the movements up to there. moved_before is the sum of those that stock_level has. ref is -1 if
-- the number may have come to an earlier host, at a time that we do not know.
CREATE TABLE first_count (
  sku TEXT PRIMARY KEY,
  qty INTEGER NOT NULL,
  ref INTEGER NOT NULL,
  moved_before INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- off_sale: the last entry that took an article off sale here, or put it on sale. ref: as in history.h, but always
-- with its incarnation. In meta, off_sale_rev rises with each such entry.
CREATE TABLE off_sale (
  sku TEXT PRIMARY KEY,
  ref INTEGER NOT NULL,
  is_off_sale INTEGER NOT NULL
) STRICT, WITHOUT ROWID;

-- store_price: the last entry that set or ended the store's own price of an SKU (store_prices.h). ref and
-- off_sale_rev are as above. price is 0 if it has ended. Only a local article has a name.
CREATE TABLE store_price (
  sku TEXT PRIMARY KEY,
  ref INTEGER NOT NULL,
  price INTEGER NOT NULL,
  day INTEGER NOT NULL,
  name TEXT,
  set_by TEXT
) STRICT, WITHOUT ROWID;
CREATE INDEX store_price_by_day ON store_price (day);

-- ---- availability ----

-- queued_order: as struct queued_order; sale is a packed Sale, and amount its payable. The row of an order that is
-- paid is deleted. That of a cancel or a write-off gets lost_ms, and loses its sale, its PIN or code, and its
-- masked number.
CREATE TABLE queued_order (
  position INTEGER PRIMARY KEY,
  order_no TEXT NOT NULL UNIQUE,
  amount INTEGER NOT NULL,
  is_refused INTEGER NOT NULL DEFAULT 0,
  why TEXT NOT NULL DEFAULT 'ok',
  lost_ms INTEGER,
  fingerprint BLOB NOT NULL,
  lane INTEGER NOT NULL,
  at_ms INTEGER NOT NULL,
  operator TEXT,
  approved_by TEXT,
  card BLOB NOT NULL,
  masked TEXT,
  pin_sealed BLOB,
  code_sealed BLOB,
  rules_version INTEGER NOT NULL,
  sale BLOB
) STRICT;
CREATE INDEX queued_order_card ON queued_order (card);
CREATE INDEX queued_order_lost ON queued_order (lost_ms);

-- refused_sale: the recent sales that were refused because value or PIN was out of reach. holder: the offline store
-- that had the value, if this store was online.
CREATE TABLE refused_sale (
  order_no TEXT PRIMARY KEY,
  at_ms INTEGER NOT NULL,
  is_for_pin INTEGER NOT NULL,
  holder TEXT
) STRICT;

-- uptime: how long the agent ran in each recent hour, and how much of that it did not reach HQ.
CREATE TABLE uptime (
  hour_ms INTEGER PRIMARY KEY,
  running_ms INTEGER NOT NULL,
  offline_ms INTEGER NOT NULL
) STRICT;

-- ---- the history ----

-- What HQ has sent of the store's earlier incarnations. A ref is incarnation * 2^32 + seq. In meta,
-- history_unproven is the entry from which the proof goes on backwards, history_head its head, and history_indexed
-- says that the index was whole once.

-- history_incarnation: how far its index goes, and where it was fenced, once the proof has come there.
CREATE TABLE history_incarnation (
  incarnation INTEGER PRIMARY KEY,
  indexed_seq INTEGER NOT NULL DEFAULT 0,
  fence_seq INTEGER,
  fence_head BLOB
) STRICT;

-- history_name: as in history_name.h.
CREATE TABLE history_name (
  name BLOB NOT NULL,
  ref INTEGER NOT NULL,
  PRIMARY KEY (name, ref)
) STRICT, WITHOUT ROWID;

-- history_day: the first and the last entry that an incarnation has of a business day.
CREATE TABLE history_day (
  day INTEGER NOT NULL,
  incarnation INTEGER NOT NULL,
  first_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  PRIMARY KEY (day, incarnation)
) STRICT, WITHOUT ROWID;

CREATE TABLE history_seal (
  day INTEGER PRIMARY KEY,
  ref INTEGER NOT NULL
) STRICT;

-- history_entry.back is the ref times -1: entries come newest first, and SQLite fills its pages best when keys rise.
CREATE TABLE history_entry (
  back INTEGER PRIMARY KEY,
  bytes BLOB NOT NULL,
  head BLOB NOT NULL CHECK (length(head) = 32)
) STRICT;

-- ambiguous_txn: the txns that may name two orders, as in the message AmbiguousTxns. A holder below 0 is a wrong
-- branch of this host (branch.h), which it knows before HQ does.
CREATE TABLE ambiguous_txn (
  holder INTEGER PRIMARY KEY,
  store TEXT NOT NULL,
  incarnation INTEGER NOT NULL,
  first_seq INTEGER NOT NULL,
  last_seq INTEGER NOT NULL,
  booked_store TEXT
) STRICT;
