-- Which merchant gets a store's takings.

-- Returns the number of the merchant with which a store takes payments of 'wechat' or 'alipay', or null. A store never
-- falls back to a merchant that does not name its legal entity, because that would be another company's bank account.
CREATE OR REPLACE FUNCTION trib.store_merchant(store integer, channel text) RETURNS text LANGUAGE sql STABLE AS $$
	SELECT min(m.merchant)
	FROM trib.store s
	JOIN trib.merchant m ON s.entity = ANY (m.collects_for)
	WHERE s.store = $1 AND m.channel = $2
$$;

-- Returns the same to a login that sees the whole chain (B12).
CREATE OR REPLACE FUNCTION book.store_merchant(store integer, channel text) RETURNS text
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT trib.store_merchant($1, $2) WHERE trib.sees_chain()
$$;

-- Makes a merchant the one of exactly these legal entities, and takes them from the channel's other merchants. Adds the
-- merchant if it is new. The bills of a merchant that serves one entity, and not the member's page, are matched with
-- that entity's payments.
CREATE OR REPLACE FUNCTION trib.set_collecting(its_channel text, its_merchant text, entities text[], is_online boolean)
RETURNS void LANGUAGE sql AS $$
	UPDATE trib.merchant
	SET collects_for = ARRAY(SELECT e FROM unnest(collects_for) e WHERE e <> ALL (entities))
	WHERE channel = its_channel AND collects_for && entities;

	INSERT INTO trib.merchant AS m (channel, merchant, tenders, entity, collects_for, top_ups)
	VALUES (
		its_channel, its_merchant, ARRAY[its_channel],
		CASE WHEN cardinality(entities) = 1 AND NOT is_online THEN entities[1] END, entities,
		CASE WHEN is_online THEN 'OL*' END
	)
	ON CONFLICT (channel, merchant) DO UPDATE
	SET collects_for = entities,
		entity = CASE WHEN m.entity = ALL (entities) THEN m.entity END,
		tenders = CASE WHEN its_channel = ANY (m.tenders) THEN m.tenders ELSE m.tenders || its_channel END,
		last_day = CASE WHEN entities = '{}' THEN m.last_day END;
$$;

-- Returns the wallets for which a store has a merchant, as StoreSettings.wallets: 1 for WeChat Pay, plus 2 for Alipay.
CREATE OR REPLACE FUNCTION trib.store_wallets(store integer) RETURNS integer LANGUAGE sql STABLE AS $$
	SELECT (trib.store_merchant($1, 'wechat') IS NOT NULL)::int
		+ 2 * (trib.store_merchant($1, 'alipay') IS NOT NULL)::int
$$;

-- Applies the merchants of HQ's approval file where trib.merchant differs from them (PV4). `removed` is the key of
-- one that has just lost its keys, so no later bill is expected. `online` is that of one that has just become the
-- chain's, so its bills also have ONLINE's payments. Each may be null.
CREATE OR REPLACE FUNCTION trib.follow_merchants(approved jsonb, removed text, online text) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
	PERFORM trib.set_collecting(a.gateway, a.merchant, a.entities, a.is_online)
	FROM jsonb_each(approved) e
	CROSS JOIN jsonb_to_record(e.value) a(gateway text, merchant text, entities text[], is_online boolean)
	LEFT JOIN trib.merchant m ON m.channel = a.gateway AND m.merchant = a.merchant
	WHERE m.collects_for IS DISTINCT FROM a.entities;

	UPDATE trib.merchant SET last_day = trib.bill_day(now()) WHERE channel || ' ' || merchant = removed;
	UPDATE trib.merchant
	SET entity = NULL, last_day = NULL, top_ups = coalesce(top_ups, 'OL*')
	WHERE channel || ' ' || merchant = online;
END
$$;

-- Returns the merchants with which stores collect, to a login that sees the whole chain (B12).
CREATE OR REPLACE FUNCTION book.collecting_merchants() RETURNS TABLE (channel text, merchant text, entities text[])
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET client_min_messages = error AS $$
	SELECT channel, merchant, collects_for FROM trib.merchant WHERE collects_for <> '{}' AND trib.sees_chain()
$$;
