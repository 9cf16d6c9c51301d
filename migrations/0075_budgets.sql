-- schema: 6873e1ec47ffcab899480ad3074d3a9ddbecbbbc0d912fceaae7a80fe042fc99
-- The budgets of each published rule set, so that no report has to parse rule files. trib.budgets_of() reads them.
CREATE TABLE trib.rule_budget (
	version bigint NOT NULL,
	rule text COLLATE "C" NOT NULL,
	amount bigint,                   -- null: no limit
	count bigint,                    -- of receipts; null: no limit
	every text,                      -- 'day' or 'month'; null: for ever
	stores jsonb,                    -- these two as in the rule; null: all
	regions jsonb,
	PRIMARY KEY (version, rule)
);
