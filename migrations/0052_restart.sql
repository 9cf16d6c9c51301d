-- schema: f11b82fffb563423d52460fe46babe7404d86ce7a58648b31fec7f0f4743b448
-- HQ continues by itself after a restart of PostgreSQL, although a region is offline.

-- The value of trib.database_id() when trib-hq last knew that the books were complete.
ALTER TABLE trib.chain ADD database_id text;

-- HQ has skipped store numbers and rule versions for this region, and its relay has not connected since.
ALTER TABLE trib.region ADD is_skipped boolean NOT NULL DEFAULT false;
