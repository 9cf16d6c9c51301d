"""Fills a running chain with more stores than one page of a list has. They are rows in the books, and never online.
TRIB_LISTED_STORES=30000 sets their number."""

import os

COUNT = int(os.environ.get("TRIB_LISTED_STORES", "1100"))
CODES = [f"00{n:05}" for n in range(1, COUNT + 1)]  # they sort before the chain's own stores
LAST, LAST_NAME = CODES[-1], f"Branch {COUNT}"
FIRST_NODE, FIRST_REGION, REGION_STORES = 200000, 100, 300


def add_many_stores(chain):
    """The stores CODES, named "Branch N", in regions of their own. The last one has its own legal entity."""
    chain.sql(f"""BEGIN;
        INSERT INTO trib.region (region, name, state)
        SELECT {FIRST_REGION} + n, 'Area ' || n, 'new' FROM generate_series(0, {COUNT // REGION_STORES}) n;
        INSERT INTO trib.store (store, code, region, entity, time_zone, cutoff_min, state)
        SELECT {FIRST_NODE} + n, '00' || lpad(n::text, 5, '0'), {FIRST_REGION} + n / {REGION_STORES},
            CASE n WHEN {COUNT} THEN 'Last Ltd' ELSE entity END, time_zone, 0, 'enrolled'
        FROM generate_series(1, {COUNT}) n, trib.store WHERE code = '0101';
        INSERT INTO trib.store_name (store, zh, en)
        SELECT {FIRST_NODE} + n, '分店' || n, 'Branch ' || n FROM generate_series(1, {COUNT}) n;
        INSERT INTO trib.incarnation (store, incarnation, state, certificate, sign_key, curve_key, booked_head,
            down_head, announced_kinds, announced_misses, rules_sent)
        SELECT {FIRST_NODE} + n, 1, 'active', certificate, sha256(int4send(n)), sha256(int4send(-n)), booked_head,
            down_head, announced_kinds, announced_misses, 1000
        FROM generate_series(1, {COUNT}) n, trib.incarnation i JOIN trib.store s USING (store) WHERE s.code = '0101';
        COMMIT; ANALYZE""")
    chain.kill(chain.hq())
    chain.start(chain.hq())
