-- name: write_relay_seen(region)
-- Records that a region's relay has just sent a message.
UPDATE trib.region SET last_seen = now() WHERE region = @region::int4;

-- name: write_status(stores, incarnations, stored_seqs, relayed_seqs, applied_seqs, rules_versions, unseen_ms,
--   rules_formats, queued_counts, queued_amounts, queued_refused, reporting, all_unseen_ms, n_reporting)
-- See trib.write_status(). -1 stands for an unknown format, time or count.
SELECT trib.write_status(
	ARRAY(
		SELECT (
			store, incarnation, stored, relayed, applied, rules,
			now() - nullif(unseen, -1) * interval '1 millisecond',
			nullif(queued, -1), CASE WHEN queued >= 0 THEN amount END,
			CASE WHEN queued >= 0 THEN refused END, nullif(format, -1), is_reporting
		)::trib.reported_status
		FROM unnest(
			@stores::int4[], @incarnations::int4[], @stored_seqs::int8[], @relayed_seqs::int8[],
			@applied_seqs::int8[], @rules_versions::int8[], @unseen_ms::int8[], @rules_formats::int4[],
			@queued_counts::int8[], @queued_amounts::int8[], @queued_refused::int8[], @reporting::bool[]
		) d(
			store, incarnation, stored, relayed, applied, rules, unseen, format, queued, amount, refused,
			is_reporting
		)
	),
	now() - nullif(@all_unseen_ms::int8, -1) * interval '1 millisecond',
	@n_reporting::int8
)
