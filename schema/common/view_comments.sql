-- The comments of the views of `book` and of their columns, in English and Chinese. Reporting tools such as FineBI and
-- Metabase show them. Each view and each column needs one.

-- Columns that mean the same in every view. A comment further down replaces one of these. Views that a DBA has added
-- to `book` have no counterpart in trib_report, and are left alone.
DO $$
DECLARE
	c record;
BEGIN
	FOR c IN SELECT attrelid::regclass AS view, attname, words FROM (VALUES
		('store', 'The store''s code, or HQ. 门店编号，HQ 为总部。'),
		('account', 'The customer''s account; book.format_account() gives its number. '
			'顾客的账户，book.format_account() 可将其转为账户号。'),
		('incarnation',
			'The incarnation of the store''s host, which rises with each replacement. '
			'门店主机的代次，每更换一次加一。'),
		('seq', 'The number of the entry in its journal. 流水序号。'),
		('at', 'When it happened. 发生时间。'),
		('business_day', 'The business day on which it happened. 营业日。'),
		('kind', 'The kind of the entry. 流水类型。'),
		('order_no', 'The till''s order number. 收银系统的订单号。'),
		('operator', 'The cashier, as named by the till. 收银系统提供的操作员。'),
		('amount', 'What was paid, was payable or was refunded, in fen. 充值、应付或退款金额（分）。'),
		('quarantined',
			'Why the entry is in quarantine, or null if it is booked. '
			'未入账（被隔离）的原因，为空表示已入账。'),
		('cancels', 'The kind of order that it cancels. 所撤销订单的类型。'),
		('order_lane',
			'The order''s lane, if order numbers restart each day. 订单所属收银台（订单号每日重排时）。'),
		('order_day', 'The order''s day, if order numbers restart each day. 订单所属日期（订单号每日重排时）。')
	) w(attname, words) JOIN pg_attribute USING (attname) JOIN pg_class v ON v.oid = attrelid
	WHERE relnamespace = 'book'::regnamespace
		AND to_regclass(format('trib_report.%I', relname)) IS NOT NULL
	LOOP
		EXECUTE format('COMMENT ON COLUMN %s.%I IS %L', c.view, c.attname, c.words);
	END LOOP;
END
$$;

COMMENT ON VIEW book.account_balance IS 'Each account with its current balance. 各账户及其当前余额。';
COMMENT ON COLUMN book.account_balance.card_no_masked IS 'The last digits of its first card. 首张卡的卡号（已脱敏）。';
COMMENT ON COLUMN book.account_balance.account_type IS 'The type of the account. 账户类型（卡种）。';
COMMENT ON COLUMN book.account_balance.tier IS
	'The member''s tier, or empty if there is none. 会员等级，为空表示没有等级。';
COMMENT ON COLUMN book.account_balance.status IS
	'active; blocked if all its cards are; merged; or closed. '
	'账户状态：active 正常，blocked 所有卡已挂失，merged 已合并，closed 已销户。';
COMMENT ON COLUMN book.account_balance.home_store IS 'The store that opened it. 开户门店。';
COMMENT ON COLUMN book.account_balance.principal IS
	'What the customer paid and has not spent, in fen, without what is in transit. 本金余额（分），不含在途部分。';
COMMENT ON COLUMN book.account_balance.bonus IS
	'Unspent bonus in fen, without what is in transit. 赠送金余额（分），不含在途部分。';
COMMENT ON COLUMN book.account_balance.points IS 'Its points. 积分余额。';
COMMENT ON COLUMN book.account_balance.points_owed IS
	'Points that a refund could not take back. 退货时未能扣回的积分。';
COMMENT ON COLUMN book.account_balance.in_transit IS
	'Principal and bonus on their way to a store, in fen. 正在调往门店的本金和赠送金（分）。';

COMMENT ON VIEW book.account_history IS
	'The entries of an account and those merged into it. Filter by account. 某账户及并入账户的流水，请指定账户查询。';

COMMENT ON VIEW book.bill_line IS 'Each line of each bill. Filter by day. 渠道账单明细，查询时请指定日期。';
COMMENT ON COLUMN book.bill_line.channel IS 'The payment channel. 支付渠道。';
COMMENT ON COLUMN book.bill_line.merchant IS 'The merchant''s number there. 商户号。';
COMMENT ON COLUMN book.bill_line.day IS 'The bill''s day. 账单日期。';
COMMENT ON COLUMN book.bill_line.item IS 'The bill''s number, and the line of its file. 账单编号及文件中的行号。';
COMMENT ON COLUMN book.bill_line.at IS 'When it was paid or refunded. 交易时间。';
COMMENT ON COLUMN book.bill_line.merchant_no IS 'The merchant''s order number. 商户订单号。';
COMMENT ON COLUMN book.bill_line.channel_no IS 'The channel''s number. 渠道交易号。';
COMMENT ON COLUMN book.bill_line.amount IS
	'The order''s amount in fen; negative for a refund. 订单金额，退款为负（分）。';
COMMENT ON COLUMN book.bill_line.discount IS 'Of that, the channel''s discount, in fen. 其中的渠道优惠（分）。';
COMMENT ON COLUMN book.bill_line.fee IS 'The channel''s fee, in fen. 手续费（分）。';
COMMENT ON COLUMN book.bill_line.result IS 'As in channel_day. 核对结果，同 channel_day。';
COMMENT ON COLUMN book.bill_line.txn IS 'The entry that it was matched with. 与之对应的流水号。';
COMMENT ON COLUMN book.bill_line.matched_by IS
	'number, or time if only store, amount and time agree. 配对依据：number 为单号，time 为门店、金额和时间。';

COMMENT ON VIEW book.budget IS
	'What each store has used of each promotion''s budget, by period. 各门店每个周期的活动预算及其用量。';
COMMENT ON COLUMN book.budget.rule IS 'The promotion. 促销规则。';
COMMENT ON COLUMN book.budget.every IS 'day or month; null for ever. 预算周期：day 每天，month 每月，为空表示累计。';
COMMENT ON COLUMN book.budget.first_day IS
	'The period''s first business day; null for ever. 本周期的第一个营业日，累计预算为空。';
COMMENT ON COLUMN book.budget.is_current IS 'Whether the budget holds in the store now. 是否为门店当前的预算。';
COMMENT ON COLUMN book.budget.rules_version IS 'The version that has this budget. 该预算所在的规则版本。';
COMMENT ON COLUMN book.budget.budget_amount IS 'The most fen, or null. 预算金额（分），为空表示不限。';
COMMENT ON COLUMN book.budget.used_amount IS
	'The booked discounts in fen, refunded or not. 已入账的优惠金额（分），不扣除退款。';
COMMENT ON COLUMN book.budget.budget_count IS 'The most receipts, or null. 预算单数，为空表示不限。';
COMMENT ON COLUMN book.budget.used_count IS 'The booked receipts with this discount. 已入账的优惠单数。';
COMMENT ON COLUMN book.budget.is_exceeded IS 'Whether more was used than the budget allows. 用量是否超出预算。';

COMMENT ON VIEW book.card IS 'The cards of each account. Only finance may read it. 各账户的卡，仅财务可读。';
COMMENT ON COLUMN book.card.card IS 'The id of the card, which does not reveal its number. 卡的标识，无法据此得知卡号。';
COMMENT ON COLUMN book.card.card_no_masked IS 'Its masked number. 脱敏卡号。';

COMMENT ON VIEW book.card_change IS
	'Each change of a card, at a till or at HQ. 卡片的每次变更，包括在收银台和在总部办理的。';
COMMENT ON COLUMN book.card_change.at IS 'When HQ carried it out. 总部执行的时间。';
COMMENT ON COLUMN book.card_change.action IS
	'block, unblock, replace, link, merge, transfer, receive, '
	'pin, phone, pause, resume, extend, send_back or close. '
	'挂失、解除挂失、补卡、绑卡、合并会员、转出、转入、重置密码、更换手机号、转回旧系统或销户。';
COMMENT ON COLUMN book.card_change.card_no_masked IS
	'The last digits of the card; of the old one in a replacement. 卡号（已脱敏），补卡时为旧卡。';
COMMENT ON COLUMN book.card_change.lane IS
	'The lane that asked; null at HQ. '
	'办理的收银台；总部办理的为空。';
COMMENT ON COLUMN book.card_change.users IS
	'At HQ: the user, or the proposer and the approver. 总部的经办用户，或申请人和审批人。';
COMMENT ON COLUMN book.card_change.reason IS 'The reason that was given at HQ. 在总部办理时填写的原因。';
COMMENT ON COLUMN book.card_change.decision IS
	'The number of HQ''s decision; a later one has a higher number. 总部处理的序号，越晚越大。';

COMMENT ON VIEW book.transfer IS 'Each transfer of a package or a membership. 次卡和付费会员的每次转卡。';
COMMENT ON COLUMN book.transfer.at IS 'When HQ carried it out. 总部执行的时间。';
COMMENT ON COLUMN book.transfer.giver IS 'The account that gave it. 转出方的账户。';
COMMENT ON COLUMN book.transfer.receiver IS 'The account that got it. 转入方的账户。';
COMMENT ON COLUMN book.transfer.kind IS 'package or membership. 次卡或付费会员。';
COMMENT ON COLUMN book.transfer.item IS
	'The id of the package or the plan; of an imported membership, its tier. 次卡或会员方案的编号；导入的付费会员为其等级。';
COMMENT ON COLUMN book.transfer.quantity IS 'The uses or days that were left. 转出的次数或天数。';
COMMENT ON COLUMN book.transfer.amount IS 'What was paid for these, in fen. 对应的实付金额（分）。';
COMMENT ON COLUMN book.transfer.decision IS 'As in book.card_change, which says who asked. 同 book.card_change，可查经办人。';

COMMENT ON VIEW book.channel_day IS 'The sums of each bill, by store and result. 每份渠道账单按门店和核对结果的合计。';
COMMENT ON COLUMN book.channel_day.channel IS 'The payment channel. 支付渠道。';
COMMENT ON COLUMN book.channel_day.merchant IS 'The merchant''s number there. 商户号。';
COMMENT ON COLUMN book.channel_day.day IS 'The bill''s day. 账单日期。';
COMMENT ON COLUMN book.channel_day.store IS 'The store''s code, or null if it is unknown. 门店编号；空：无法确定。';
COMMENT ON COLUMN book.channel_day.result IS
	'matched, refund, without_card, paid_not_booked or other_amount. '
	'核对结果：一致、退款、非会员交易、“已收款，未入账”、金额不符。';
COMMENT ON COLUMN book.channel_day.count IS 'Lines of the bill. 笔数。';
COMMENT ON COLUMN book.channel_day.amount IS 'The orders'' amounts, less refunds, in fen. 订单金额减退款（分）。';
COMMENT ON COLUMN book.channel_day.discount IS 'Of that, the channel''s discounts, in fen. 其中的渠道优惠（分）。';
COMMENT ON COLUMN book.channel_day.fee IS 'The channel''s fees, in fen. 手续费（分）。';
COMMENT ON COLUMN book.channel_day.net IS 'What the channel pays, in fen. 应到账金额（分）。';

COMMENT ON VIEW book.custody_account IS
	'The basis of custody by account, as tribctl custody accounts last traced it. '
	'资金存管基数的账户明细，由 tribctl custody accounts 生成。';
COMMENT ON COLUMN book.custody_account.quarter IS
	'The quarter at whose end it is, as 2026-Q4. 季度（取季末余额），如 2026-Q4。';
COMMENT ON COLUMN book.custody_account.entity IS 'The legal entity that took the money. 收款的法人主体。';
COMMENT ON COLUMN book.custody_account.account IS 'The customer''s account. 顾客的账户。';
COMMENT ON COLUMN book.custody_account.principal IS 'Principal on the account, in fen. 账户中的本金（分）。';
COMMENT ON COLUMN book.custody_account.expired IS
	'Principal that has expired and can be revived, in fen. 已过期但可恢复的本金（分）。';
COMMENT ON COLUMN book.custody_account.basis IS 'Both together, in fen. 两者合计（分）。';

COMMENT ON VIEW book.day IS 'One row for each business day of a store. 每家门店的每个营业日一行。';
COMMENT ON COLUMN book.day.store IS 'The store''s code. 门店编号。';
COMMENT ON COLUMN book.day.business_day IS 'The business day. 营业日。';
COMMENT ON COLUMN book.day.state IS
	'open, late, incomplete, differs, explained or matched. 状态：进行中、未日结、流水不全、有差异、已说明、一致。';
COMMENT ON COLUMN book.day.books IS 'Stored value spent, less refunds, by the books, in fen. 账面储值消费净额（分）。';
COMMENT ON COLUMN book.day.tills IS
	'The same by the tills, or null if they gave none. 收银系统的储值消费净额（分）；空：未提供。';
COMMENT ON COLUMN book.day.difference IS 'Books less tills, in fen. 账面减收银系统的差额（分）。';
COMMENT ON COLUMN book.day.sales IS
	'All sales, by all tenders, less cancellations, in fen. 扣除撤销后的消费金额，含各种支付方式（分）。';
COMMENT ON COLUMN book.day.top_ups IS 'Paid for top-ups, less cancellations, in fen. 扣除撤销后的充值实收（分）。';
COMMENT ON COLUMN book.day.refunds IS
	'What this store''s tills have refunded of sales and top-ups, in fen. 本店经办的消费退款和充值退款（分）。';
COMMENT ON COLUMN book.day.closed_by IS
	'Who closed the day: `store` or `hq`. Null if it is not closed. 由门店或总部日结；空：尚未日结。';
COMMENT ON COLUMN book.day.closed_at IS 'When the store closed the day. 门店日结的时间。';
COMMENT ON COLUMN book.day.operator IS 'Who closed it in the store. 日结的操作员。';
COMMENT ON COLUMN book.day.explanation IS 'The explanation of the day''s state. 差异说明。';
COMMENT ON COLUMN book.day.explained_by IS 'Who gave the explanation. 说明人。';

COMMENT ON VIEW book.day_seal IS 'Each day that a store has closed. 门店已日结的营业日。';
COMMENT ON COLUMN book.day_seal.at IS 'When it was closed. 日结时间。';
COMMENT ON COLUMN book.day_seal.stored_value IS
	'What cards paid less what was refunded onto them, in fen. 卡消费减去退回卡内的金额（分）。';
COMMENT ON COLUMN book.day_seal.pos_stored_value IS
	'The same figure by the tills, or null if they gave none. 收银系统报告的同一金额（分），为空表示未提供。';
COMMENT ON COLUMN book.day_seal.pos_count IS
	'The number of orders that the till system counted. 收银系统报告的订单数。';
COMMENT ON COLUMN book.day_seal.differs IS
	'Whether the tills'' figures differ from the books. 收银系统的数字与账目不符。';

COMMENT ON VIEW book.discount IS
	'What each rule took off a receipt. A refund has negative amounts. 各规则对小票的优惠金额，退货为负数。';
COMMENT ON COLUMN book.discount.rule IS 'The rule; points_pay is what points paid. 规则名称，points_pay 表示积分抵现。';
COMMENT ON COLUMN book.discount.bearer IS 'Who bears it: a store, or HQ. 承担方：门店或总部（HQ）。';
COMMENT ON COLUMN book.discount.amount IS 'The discount in fen. 优惠金额（分）。';

COMMENT ON VIEW book.exception IS 'Problems that an operator must look at. 需要人工处理的异常。';
COMMENT ON COLUMN book.exception.id IS 'The number of the exception. 异常编号。';
COMMENT ON COLUMN book.exception.kind IS 'What happened. 异常类型。';
COMMENT ON COLUMN book.exception.opened_at IS 'When it was found. 发现时间。';
COMMENT ON COLUMN book.exception.owner IS 'The operator who handles it. 经办人。';
COMMENT ON COLUMN book.exception.state IS 'Whether it is still open. 处理状态。';
COMMENT ON COLUMN book.exception.evidence IS 'The facts, as JSON. 相关依据（JSON）。';

COMMENT ON VIEW book.holding IS 'Who holds each part of a lot. 各批次余额的持有方。';
COMMENT ON COLUMN book.holding.node IS
	'The store that may spend it, or HQ for the pool. 可以使用这笔余额的门店，HQ 为总部。';
COMMENT ON COLUMN book.holding.lot IS 'The number of the lot. 批次号。';
COMMENT ON COLUMN book.holding.unit IS 'value or points. 单位：value 储值，points 积分。';
COMMENT ON COLUMN book.holding.principal IS 'Principal in fen, or points. 本金（分）或积分数。';
COMMENT ON COLUMN book.holding.bonus IS 'Bonus in fen. 赠送金（分）。';
COMMENT ON COLUMN book.holding.issuer IS 'The store that took the money. 收款（发卡）门店。';
COMMENT ON COLUMN book.holding.expires IS
	'The last day of the bonus, or null if it does not expire. 赠送金的最后有效日，为空表示永久有效。';
COMMENT ON COLUMN book.holding.stranded IS 'Whether the host that holds it was replaced. 持有这笔余额的主机已停用。';

COMMENT ON VIEW book.journal_entry IS
	'Each entry of each journal. Filter by store or day. 全部流水，查询时请指定门店或营业日。';

COMMENT ON VIEW book.loss_hit IS 'Each hit of loss prevention, by the present limits. 按现行限额判定的防损预警。';
COMMENT ON COLUMN book.loss_hit.hit IS
	'cashier_refunds, top_up_cancelled, account_sales, queued_cancelled, queued_written_off or free_days. 预警类型。';
COMMENT ON COLUMN book.loss_hit.count IS
	'How many refunds and cancellations, sales, or free days. 退款和撤销笔数、消费笔数或延期天数。';
COMMENT ON COLUMN book.loss_hit.amount IS
	'What was refunded or cancelled, or the free days'' price, in fen. 退款和撤销金额，或延期天数的价值（分）。';
COMMENT ON COLUMN book.loss_hit.sales IS 'The cashier''s sales on that day, in fen. 该收银员当天的消费额（分）。';
COMMENT ON COLUMN book.loss_hit.minutes IS 'From the top-up to its cancellation. 从充值到撤销的分钟数。';

COMMENT ON VIEW book.member_day IS
	'Each account''s sales by store and day. Merged accounts count as one. '
	'各账户在各门店每天的消费，合并的账户计为一个。';
COMMENT ON COLUMN book.member_day.orders IS 'Orders, less cancellations. 扣除撤销后的订单数。';
COMMENT ON COLUMN book.member_day.net IS 'What was paid, less refunds, in fen. 扣除退款后的实收金额（分）。';

COMMENT ON VIEW book.new_member_day IS
	'New accounts by store and day. Merged accounts count once. 各门店每天的新增账户，合并的账户只计一次。';
COMMENT ON COLUMN book.new_member_day.opened IS 'Accounts that a till has opened. 门店新开的账户数。';
COMMENT ON COLUMN book.new_member_day.imported IS 'Accounts from the old system. 从旧系统导入的账户数。';

COMMENT ON VIEW book.coupon IS 'Each coupon that was issued, and the sale that used it. 已发放的优惠券及其使用情况。';
COMMENT ON COLUMN book.coupon.rule IS 'The id of its rule. 所属规则的编号。';
COMMENT ON COLUMN book.coupon.key IS 'The key under which it was issued. 发券时使用的唯一键。';
COMMENT ON COLUMN book.coupon.account IS 'The member''s account. 会员的账户。';
COMMENT ON COLUMN book.coupon.card_no_masked IS 'Its masked card number. 脱敏卡号。';
COMMENT ON COLUMN book.coupon.lot IS 'The number of the coupon''s lot. 这张券的批次号。';
COMMENT ON COLUMN book.coupon.issued_on IS 'The day of issue. 发放日期。';
COMMENT ON COLUMN book.coupon.last_day IS 'Its last day, or null. 有效期最后一天；为空表示长期有效。';
COMMENT ON COLUMN book.coupon.issued_by IS 'The store at which it was claimed, or HQ. 领券的门店，HQ 为总部发放。';
COMMENT ON COLUMN book.coupon.operator IS 'The user or cashier who asked for it. 经办的用户或收银员。';
COMMENT ON COLUMN book.coupon.reason IS 'Why a user gave it. 人工发券的原因。';
COMMENT ON COLUMN book.coupon.txn IS 'The sale that used it, or null. 使用这张券的交易；为空表示未使用。';
COMMENT ON COLUMN book.coupon.used_in IS 'The store of that sale. 用券门店。';
COMMENT ON COLUMN book.coupon.used_on IS 'The business day of that sale. 用券的营业日。';

COMMENT ON VIEW book.reward IS 'Each reward that a campaign has given. 营销活动已发放的奖励。';
COMMENT ON COLUMN book.reward.campaign IS 'The id of its campaign. 所属活动的编号。';
COMMENT ON COLUMN book.reward.account IS 'The member''s account. 会员的账户。';
COMMENT ON COLUMN book.reward.card_no_masked IS 'Its masked card number. 脱敏卡号。';
COMMENT ON COLUMN book.reward.given_on IS 'The day on which HQ gave it. 发放日期。';
COMMENT ON COLUMN book.reward.last_day IS 'Its last day, or null. 有效期最后一天；为空表示长期有效。';
COMMENT ON COLUMN book.reward.bonus IS 'The bonus, in fen. 赠送金（分）。';
COMMENT ON COLUMN book.reward.points IS 'The points. 积分。';
COMMENT ON COLUMN book.reward.coupon IS 'The id of the coupon''s rule, or null. 优惠券的规则编号，可为空。';
COMMENT ON COLUMN book.reward.users IS 'Who proposed and approved the campaign. 活动的申请人和审批人。';

COMMENT ON VIEW book.package IS 'Each package that was sold, and what is left of it. 已售出的次卡及其剩余。';
COMMENT ON COLUMN book.package.account IS 'The customer''s account. 顾客的账户。';
COMMENT ON COLUMN book.package.card_no_masked IS 'Its masked card number. 脱敏卡号。';
COMMENT ON COLUMN book.package.package IS 'The package''s id in the rules. 次卡在规则中的编号。';
COMMENT ON COLUMN book.package.lot IS 'The number of the lot. 批次号。';
COMMENT ON COLUMN book.package.issuer IS 'The store that sold it. 售出（收款）门店。';
COMMENT ON COLUMN book.package.entity IS 'The legal entity of that store. 该门店的法人主体。';
COMMENT ON COLUMN book.package.region IS 'The region of that store. 该门店所属区域。';
COMMENT ON COLUMN book.package.issued_on IS 'The day of the sale. 售出日期。';
COMMENT ON COLUMN book.package.paid IS 'What the customer paid, in fen. 实付金额（分）。';
COMMENT ON COLUMN book.package.list IS 'The list price of one use, in fen. 单次原价（分）。';
COMMENT ON COLUMN book.package.uses_sold IS 'The uses that were sold. 售出次数。';
COMMENT ON COLUMN book.package.uses_left IS 'The uses that are left. 剩余次数。';
COMMENT ON COLUMN book.package.principal IS 'What is left of the payment, in fen. 剩余本金（分）。';
COMMENT ON COLUMN book.package.bonus IS 'What is left of the discount, in fen. 剩余赠送金（分）。';
COMMENT ON COLUMN book.package.last_day IS 'Its last day, or null. 有效期最后一天；为空表示长期有效。';
COMMENT ON COLUMN book.package.holder IS
	'The store that has most uses left, or HQ. 持有最多剩余次数的门店，HQ 为总部。';

COMMENT ON VIEW book.liability IS
	'What is owed to customers now, by part of a top-up. 目前的储值余额，按充值批次及其所在位置列出。';
COMMENT ON COLUMN book.liability.account IS 'The customer''s account. 顾客的账户。';
COMMENT ON COLUMN book.liability.account_type IS 'Its type. 账户类型（卡种）。';
COMMENT ON COLUMN book.liability.issuer IS 'The store that took the money, or HQ. 收款（发卡）门店，HQ 为总部。';
COMMENT ON COLUMN book.liability.entity IS 'The legal entity of that store. 该门店的法人主体。';
COMMENT ON COLUMN book.liability.region IS 'The region of that store. 该门店所属区域。';
COMMENT ON COLUMN book.liability.lot IS 'The number of the top-up''s lot. 充值批次号。';
COMMENT ON COLUMN book.liability.location IS
	'Its holder: `store`, `pool`, `in_transit`, or `stranded` in a replaced host. '
	'所在位置：store 门店，pool 总部，in_transit 在途，stranded 已停用的主机。';
COMMENT ON COLUMN book.liability.principal IS 'What the customer paid, in fen. 本金（分）。';
COMMENT ON COLUMN book.liability.bonus IS 'Bonus, in fen. 赠送金（分）。';
COMMENT ON COLUMN book.liability.issued_on IS 'The day of the top-up. 充值日期。';
COMMENT ON COLUMN book.liability.expires IS
	'The last day of the bonus, or null if it does not expire. 赠送金的最后有效日，为空表示永久有效。';
COMMENT ON COLUMN book.liability.package IS
	'The package that the lot is, or null if it is balance. 该批次所属的次卡；为空表示普通余额。';
COMMENT ON COLUMN book.liability.principal_expires IS
	'The last day of the principal, or null if it does not expire. 本金的最后有效日，为空表示永久有效。';

COMMENT ON VIEW book.phone_search IS
	'Each search by a store for a phone number, without the number. 门店按手机号查询会员的记录，不含手机号。';
COMMENT ON COLUMN book.phone_search.at IS 'When it searched. 查询时间。';
COMMENT ON COLUMN book.phone_search.lane IS 'The number of the lane. 收银台编号。';
COMMENT ON COLUMN book.phone_search.found IS 'How many accounts it found. 查到的账户数。';

COMMENT ON VIEW book.promotion_day IS
	'The orders and the cost of each rule, by store and day. 各规则在各门店每天的订单和成本。';
COMMENT ON COLUMN book.promotion_day.orders IS 'Orders, less cancellations. 扣除撤销后的订单数。';
COMMENT ON COLUMN book.promotion_day.rule IS 'The rule''s id, or points_pay. 规则编号，points_pay 为积分抵现。';
COMMENT ON COLUMN book.promotion_day.amount IS 'The amount of these orders, in fen. 这些订单的金额（分）。';
COMMENT ON COLUMN book.promotion_day.cost_hq IS
	'What HQ bears, less returns, in fen. 总部承担的成本，已扣除退回（分）。';
COMMENT ON COLUMN book.promotion_day.cost_store IS 'What this store bears. 本店承担的成本（分）。';
COMMENT ON COLUMN book.promotion_day.cost_where_spent IS
	'The bonus that the stores bear in which it is spent. 由消费门店承担的赠送金（分）。';

COMMENT ON VIEW book.receipt_line IS
	'Each line that was sold. A returned line has negative numbers. 小票的商品行，退货为负数。';
COMMENT ON COLUMN book.receipt_line.line IS 'Its position in the receipt, from 1. 行号，从 1 开始。';
COMMENT ON COLUMN book.receipt_line.sku IS 'The article. 商品编码。';
COMMENT ON COLUMN book.receipt_line.category IS 'Its category. 商品分类。';
COMMENT ON COLUMN book.receipt_line.qty IS 'The quantity, in thousandths. 数量，以千分之一为单位。';
COMMENT ON COLUMN book.receipt_line.list_amount IS 'The line at the shelf price, in fen. 按标价计的金额（分）。';
COMMENT ON COLUMN book.receipt_line.selling IS 'The line at the member''s price, in fen. 按会员价计的金额（分）。';
COMMENT ON COLUMN book.receipt_line.discount IS 'What promotions took off, in fen. 促销优惠（分）。';
COMMENT ON COLUMN book.receipt_line.approved_by IS
	'The employee who approved the order at a counter. 在收银端授权的员工工号。';
COMMENT ON COLUMN book.receipt_line.staff IS
	'The employee of the store sold_in who is credited with it; null if the login may not see that store. '
	'业绩所属员工的工号，该员工属于 sold_in 门店；无权查看该门店时为空。';
COMMENT ON COLUMN book.receipt_line.second_staff IS
	'The employee who shares the line with staff, or null. 与 staff 分业绩的员工的工号，可为空。';
COMMENT ON COLUMN book.receipt_line.second_percent IS 'The share of second_staff. second_staff 所占的百分比。';
COMMENT ON COLUMN book.receipt_line.sold_in IS
	'The store that sold it. A refund may be in another one. 售出门店，退款可能发生在其他门店。';
COMMENT ON COLUMN book.receipt_line.net IS
	'What money paid, in fen; points paid the rest. 实付金额（分），其余由积分抵扣。';
COMMENT ON COLUMN book.receipt_line.catalog_amount IS
	'The line at the catalog''s price, in fen, if the counter sold it. '
	'It differs from list_amount after a price change. '
	'收银端售出时按商品目录计的金额（分）；与 list_amount 不同即为改价。';

COMMENT ON VIEW book.report_backlog IS
	'Each store with booked entries that the sums of the reports still lack. 尚有已入账流水未计入报表的门店。';
COMMENT ON COLUMN book.report_backlog.entries IS 'How many entries they lack. 未计入的流水数。';

COMMENT ON VIEW book.sales_day IS 'The sales of each store''s business day. 各门店每个营业日的销售汇总。';
COMMENT ON COLUMN book.sales_day.orders IS 'Orders, less cancellations. 扣除撤销后的订单数。';
COMMENT ON COLUMN book.sales_day.gross IS 'The list amount, less cancellations, in fen. 扣除撤销后的原价金额（分）。';
COMMENT ON COLUMN book.sales_day.discounts IS 'Discounts and what points paid, in fen. 优惠和积分抵现（分）。';
COMMENT ON COLUMN book.sales_day.refunds IS 'Refunds on this day in this store, in fen. 当天在本店的退款（分）。';
COMMENT ON COLUMN book.sales_day.net IS 'What was paid, less refunds, in fen. 扣除退款后的实收金额（分）。';
COMMENT ON COLUMN book.sales_day.walk_in_orders IS 'The part of orders without a member. 其中散客消费的订单数。';
COMMENT ON COLUMN book.sales_day.walk_in_net IS 'The part of net without a member, in fen. 其中散客消费的净销售额（分）。';

COMMENT ON VIEW book.sales_split IS
	'The same by tender, cashier, category and SKU. Filter by split_by. '
	'按支付方式、收银员、分类和商品拆分的销售汇总，查询时请指定 split_by。';
COMMENT ON COLUMN book.sales_split.orders IS 'Orders, less cancellations. 扣除撤销后的订单数。';
COMMENT ON COLUMN book.sales_split.gross IS
	'The list amount, less cancellations, in fen; null by tender. 扣除撤销后的原价金额（分），按支付方式拆分时为空。';
COMMENT ON COLUMN book.sales_split.discounts IS
	'Discounts and what points paid, in fen; null by tender. 优惠和积分抵现（分），按支付方式拆分时为空。';
COMMENT ON COLUMN book.sales_split.refunds IS 'Refunds on this day in this store, in fen. 当天在本店的退款（分）。';
COMMENT ON COLUMN book.sales_split.net IS 'What was paid, less refunds, in fen. 净销售额（分）。';
COMMENT ON COLUMN book.sales_split.split_by IS 'tender, cashier, category or sku. 拆分维度。';
COMMENT ON COLUMN book.sales_split.item IS 'Which one; null if the till named none. 具体项目，收银系统未提供时为空。';
COMMENT ON COLUMN book.sales_split.qty IS 'Thousandths of a piece, less returns. 扣除退货后的数量（千分之一件）。';

COMMENT ON VIEW book.result IS 'The result of each legal entity and month. 各法人主体每月的损益。';
COMMENT ON COLUMN book.result.period IS 'The month of the posting day, as YYYY-MM. 入账日所在月份（YYYY-MM）。';
COMMENT ON COLUMN book.result.is_closed IS
	'The month is closed, so only its fees can still change. 该月已月结，此后只有手续费还可能变动。';
COMMENT ON COLUMN book.result.entity IS 'The legal entity, or HQ. 法人主体，HQ 为总部。';
COMMENT ON COLUMN book.result.revenue IS
	'Sales at list prices, less refunds and VAT, in fen. 按标价计的收入（分），已扣除退款，不含税。';
COMMENT ON COLUMN book.result.promotion_cost IS
	'The discounts and spent bonus that it bears, in fen. 本主体承担的优惠和已使用的赠送金（分）。';
COMMENT ON COLUMN book.result.breakage IS
	'Expired principal, less what was revived, in fen. 沉淀资金（分），即过期的本金，已扣除恢复的部分。';
COMMENT ON COLUMN book.result.losses IS 'Write-offs and adjustments, in fen. 核销和余额调整的损失（分）。';
COMMENT ON COLUMN book.result.channel_fees IS
	'The channels'' fees for booked payments, in fen. 已入账收付款的渠道手续费（分）。';
COMMENT ON COLUMN book.result.net IS
	'Revenue and breakage, less deferred revenue, promotion cost, losses and channel fees, in fen. '
	'净额（分）：收入加沉淀资金，减递延收入、促销费用、损失和渠道手续费。';
COMMENT ON COLUMN book.result.taxable IS 'The taxable sales, with their VAT, in fen. 含税销售额（分）。';
COMMENT ON COLUMN book.result.vat_percent IS 'The rate of VAT in percent, or 0. 增值税税率（%），0 为不计税。';
COMMENT ON COLUMN book.result.output_vat IS 'The output VAT, in fen. 销项税额（分）。';
COMMENT ON COLUMN book.result.other_fees IS
	'The bills'' other fees, in fen, which are not in the net. 账单中的其他手续费（分），不计入净额。';
COMMENT ON COLUMN book.result.deferred_revenue IS
	'How much the unearned part of memberships has grown, without VAT, in fen. 付费会员递延收入的增加额（分），不含税。';
COMMENT ON COLUMN book.result.cost_of_goods IS
	'The pieces sold, less returns, at the catalog''s costs, in fen. 商品成本（分）：扣除退货后的销量乘以商品目录中的成本。';
COMMENT ON COLUMN book.result.expenses IS 'The expenses that finance has entered, in fen. 财务录入的经营费用（分）。';
COMMENT ON COLUMN book.result.profit IS
	'The net, less the cost of goods and the expenses, in fen. 利润（分）：净额减商品成本和经营费用。';

COMMENT ON VIEW book.membership IS
	'Each paid membership at the end of each of its months. Filter by period before you add up. '
	'各笔付费会员在其存续期内每个月末的状态。求和前请先按 period 筛选。';
COMMENT ON COLUMN book.membership.period IS 'The month, as YYYY-MM. 月份（YYYY-MM）。';
COMMENT ON COLUMN book.membership.entity IS 'The legal entity that sold it. 售出门店的法人主体。';
COMMENT ON COLUMN book.membership.store IS 'The store that sold it. 售出门店。';
COMMENT ON COLUMN book.membership.txn IS 'The sale. 该笔销售的交易号。';
COMMENT ON COLUMN book.membership.account IS 'The account that bought it. 购买时的账户。';
COMMENT ON COLUMN book.membership.business_day IS 'The business day of the sale. 售出的营业日。';
COMMENT ON COLUMN book.membership.membership IS 'The id of its plan. 会员方案的编号。';
COMMENT ON COLUMN book.membership.tier IS 'The tier that it gives. 所购等级。';
COMMENT ON COLUMN book.membership.first_day IS 'The first day, in the queue of its tier. 排期后的起始日。';
COMMENT ON COLUMN book.membership.last_day IS 'The last day, unless a refund ends it. 未退款时的到期日。';
COMMENT ON COLUMN book.membership.paid IS 'Its price, in fen. 售价（分）。';
COMMENT ON COLUMN book.membership.refunded IS 'What was refunded until the month''s end, in fen. 截至月末的退款（分）。';
COMMENT ON COLUMN book.membership.ended_on IS
	'The business day of the refund that has ended it, or null. 因退款而终止的营业日，未终止时为空。';
COMMENT ON COLUMN book.membership.unearned IS
	'The price of the days after the month, less refunds, with VAT, in fen. 月末尚未履约的含税金额（分），已扣除退款。';

COMMENT ON VIEW book.settlement IS
	'What one store owes another for a month, before netting. 门店之间每月的应付金额（未轧差）。';
COMMENT ON COLUMN book.settlement.period IS 'The month of the posting day, as YYYY-MM. 入账日所在月份（YYYY-MM）。';
COMMENT ON COLUMN book.settlement.is_closed IS
	'The month is closed, so this row never changes. 该月已月结，此行不再变动。';
COMMENT ON COLUMN book.settlement.debtor IS 'The store that owes, or HQ. 应付方门店，HQ 为总部。';
COMMENT ON COLUMN book.settlement.debtor_entity IS 'The legal entity of the debtor. 应付方的法人主体。';
COMMENT ON COLUMN book.settlement.creditor IS 'The store that is owed, or HQ. 应收方门店，HQ 为总部。';
COMMENT ON COLUMN book.settlement.creditor_entity IS 'The legal entity of the creditor. 应收方的法人主体。';
COMMENT ON COLUMN book.settlement.principal IS 'Principal in fen, less refunds. 本金（分），已扣除退款。';
COMMENT ON COLUMN book.settlement.bonus IS
	'Bonuses and discounts that the debtor bears, in fen. 应付方承担的赠送金和优惠（分）。';
COMMENT ON COLUMN book.settlement.net IS 'Principal and bonus together, less refunds, in fen. 本金与赠送金合计（分）。';

COMMENT ON VIEW book.shift IS
	'Each shift of a counter, named by the entry that opened it. 收银端的班次，以开班流水标识。';
COMMENT ON COLUMN book.shift.lane IS 'The lane whose drawer it is. 钱箱所属的收银台。';
COMMENT ON COLUMN book.shift.business_day IS 'The business day on which it was opened. 开班时的营业日。';
COMMENT ON COLUMN book.shift.state IS
	'open, closed, or abandoned by a replaced host. open 未交班，closed 已交班，abandoned 因更换主机而中断。';
COMMENT ON COLUMN book.shift.opened_at IS 'When it was opened. 开班时间。';
COMMENT ON COLUMN book.shift.opened_by IS 'The staff number of who opened it. 开班人的工号。';
COMMENT ON COLUMN book.shift.closed_at IS 'When it was closed, or null. 交班时间，未交班时为空。';
COMMENT ON COLUMN book.shift.closed_by IS 'The staff number of who closed it. 交班人的工号。';
COMMENT ON COLUMN book.shift.opening_float IS 'The cash at its opening, in fen. 备用金（分）。';
COMMENT ON COLUMN book.shift.cash_in IS 'Cash that was put in, in fen. 存入的现金（分）。';
COMMENT ON COLUMN book.shift.cash_out IS 'Cash that was taken out, in fen. 取出的现金（分）。';
COMMENT ON COLUMN book.shift.sales IS 'The cash tenders of sales, in fen. 现金消费（分）。';
COMMENT ON COLUMN book.shift.top_ups IS 'Top-ups in cash, in fen. 现金充值（分）。';
COMMENT ON COLUMN book.shift.refunds IS
	'Cash paid out by refunds and cancels, less reversals, in fen. 退款和撤销退出的现金（分），已扣除冲正。';
COMMENT ON COLUMN book.shift.expected IS
	'The cash that the booked entries leave in the drawer, in fen. 按已入账流水计算的应有现金（分）。';
COMMENT ON COLUMN book.shift.counted IS 'The cash that was counted, in fen, or null. 实点现金（分），未交班时为空。';
COMMENT ON COLUMN book.shift.difference IS
	'counted less expected, in fen; below 0 if cash is missing. 实点减应有（分），负数为短款。';
COMMENT ON COLUMN book.shift.host_expected IS
	'What the host expected at the close, in fen. 交班时主机显示的应有现金（分）。';
COMMENT ON COLUMN book.shift.reason IS 'The note of the close, if it has one. 交班备注。';
COMMENT ON COLUMN book.shift.first_counted IS
	'The first count, in fen, if the drawer was counted again; else null. 首次清点的现金（分），未重新清点时为空。';
COMMENT ON COLUMN book.shift.recounted_at IS 'When it was last counted again, or null. 最近一次重新清点的时间，可为空。';
COMMENT ON COLUMN book.shift.recounted_by IS
	'The staff number of the manager who made or approved that count. 重新清点或为其授权的店长工号。';

COMMENT ON VIEW book.cash_movement IS
	'Cash that was put into a drawer or taken out of it. 钱箱的现金存取记录。';
COMMENT ON COLUMN book.cash_movement.shift_incarnation IS
	'The incarnation of its shift in book.shift. 所属班次的代次。';
COMMENT ON COLUMN book.cash_movement.shift_seq IS 'The seq of that shift. 所属班次的序号。';
COMMENT ON COLUMN book.cash_movement.lane IS 'The lane whose drawer it is. 钱箱所属的收银台。';
COMMENT ON COLUMN book.cash_movement.action IS 'cash_in or cash_out. cash_in 存入，cash_out 取出。';
COMMENT ON COLUMN book.cash_movement.amount IS 'The cash, in fen. 金额（分）。';
COMMENT ON COLUMN book.cash_movement.reason IS 'Why it was moved. 原因。';
COMMENT ON COLUMN book.cash_movement.operator IS 'The staff number of who moved it. 操作员的工号。';
COMMENT ON COLUMN book.cash_movement.approved_by IS
	'The staff number of who approved it, or null. 授权人的工号，可为空。';

COMMENT ON VIEW book.stock IS
	'Each store''s stocked articles that have moved, and those that it has taken off sale. '
	'各门店有过变动的库存商品，以及门店自行下架的商品。';
COMMENT ON COLUMN book.stock.sku IS 'The article. 商品编码。';
COMMENT ON COLUMN book.stock.name IS 'Its name in the catalog. 商品名称。';
COMMENT ON COLUMN book.stock.name_en IS 'Its English name, or null. 英文名称，可为空。';
COMMENT ON COLUMN book.stock.category IS 'Its category. 商品分类。';
COMMENT ON COLUMN book.stock.level IS
	'The quantity in thousandths; null if it is not stocked. 库存数量，以千分之一为单位；不管理库存的商品为空。';
COMMENT ON COLUMN book.stock.cost IS
	'The cost of one piece in the catalog, in fen; or null. 商品目录中的单件成本（分），可为空。';
COMMENT ON COLUMN book.stock.value IS 'The level at that cost, in fen. 库存金额（分），按该成本计算。';
COMMENT ON COLUMN book.stock.counted_at IS 'When it was last counted, or null. 最近一次盘点的时间，可为空。';
COMMENT ON COLUMN book.stock.is_off_sale IS 'Whether the store has taken it off sale. 门店是否已将其下架。';
COMMENT ON COLUMN book.stock.qty_unit IS
	'The catalog''s unit, such as kg; or null. 商品目录中的单位，如 kg，可为空。';
COMMENT ON COLUMN book.stock_movement.qty_unit IS
	'The catalog''s unit, such as kg; or null. 商品目录中的单位，如 kg，可为空。';
COMMENT ON COLUMN book.stock.min_level IS
	'The catalog''s min_stock in thousandths, or null. 商品目录中的最低库存，以千分之一为单位，可为空。';
COMMENT ON COLUMN book.stock.is_low IS
	'Whether it is on sale, and at or below that level. 是否在售且库存不高于最低库存。';
COMMENT ON COLUMN book.stock.needs_count IS
	'Whether entries since its last count may be lost with a host, or are in quarantine. '
	'上次盘点之后是否可能有流水随主机丢失，或仍被隔离。';

COMMENT ON VIEW book.stock_movement IS
	'What each entry does to the stock of each article. 每条流水对各商品库存的变动。';
COMMENT ON COLUMN book.stock_movement.sku IS 'The article. 商品编码。';
COMMENT ON COLUMN book.stock_movement.name IS 'Its name in the catalog. 商品名称。';
COMMENT ON COLUMN book.stock_movement.name_en IS 'Its English name, or null. 英文名称，可为空。';
COMMENT ON COLUMN book.stock_movement.action IS
	'delivery, count, write_off, off_sale, on_sale, sale, redemption or return. '
	'依次为入库、盘点、报损、下架、上架、销售、积分兑换、退货。';
COMMENT ON COLUMN book.stock_movement.change IS
	'What it adds to the level, in thousandths; of a count, the difference. '
	'库存增减，以千分之一为单位；盘点时为盈亏数量。';
COMMENT ON COLUMN book.stock_movement.counted IS
	'What a count has found, in thousandths; else null. 实盘数量，以千分之一为单位；非盘点时为空。';
COMMENT ON COLUMN book.stock_movement.value IS
	'The change at the catalog''s present cost, in fen. 变动金额（分），按商品目录的当前成本计算。';
COMMENT ON COLUMN book.stock_movement.operator IS
	'Who recorded it; null for sales, redemptions and returns. 操作员；销售、积分兑换和退货为空。';
COMMENT ON COLUMN book.stock_movement.approved_by IS 'The employee who approved it, or null. 授权员工的工号，可为空。';
COMMENT ON COLUMN book.stock_movement.reason IS 'The reason or note, or null. 原因或备注，可为空。';

COMMENT ON VIEW book.store_day IS 'The totals of a store''s business day. 门店各营业日的汇总。';
COMMENT ON COLUMN book.store_day.kind IS 'What is counted. 业务类型。';
COMMENT ON COLUMN book.store_day.tender IS 'How it was paid; empty for bonus and points. 支付方式，赠送金和积分为空。';
COMMENT ON COLUMN book.store_day.unit IS 'money, bonus or points. 单位：money 金额，bonus 赠送金，points 积分。';
COMMENT ON COLUMN book.store_day.count IS 'The number of entries. 笔数。';
COMMENT ON COLUMN book.store_day.amount IS
	'Fen, or points; positive for refunds too. 金额（分）或积分数，退款也记正数。';

COMMENT ON VIEW book.store_status IS 'Each store, and how far its entries have come. 各门店的状态和流水同步进度。';
COMMENT ON COLUMN book.store_status.region IS 'Its region. 所属区域。';
COMMENT ON COLUMN book.store_status.entity IS 'Its legal entity. 法人主体。';
COMMENT ON COLUMN book.store_status.state IS
	'Its state, such as `online`, `offline` or `closed`. 状态：在线、离线、已闭店等。';
COMMENT ON COLUMN book.store_status.stored_seq IS
	'The last entry that the store has reported as stored. 门店已保存的最后一条流水。';
COMMENT ON COLUMN book.store_status.relayed_seq IS 'The last entry that its relay has. 中继已收到的最后一条流水。';
COMMENT ON COLUMN book.store_status.booked_seq IS 'The last entry that is booked. 已入账的最后一条流水。';
COMMENT ON COLUMN book.store_status.last_seen IS 'When it was last online. 最近在线时间。';
COMMENT ON COLUMN book.store_status.rules_version IS 'The version of the rules that it uses. 正在使用的规则版本。';

COMMENT ON VIEW book.stored_value_day IS
	'The changes of stored value by issuing store, and of points. Their sum is the liability. '
	'储值（按发行门店）和积分的每日变动，合计即储值余额。';
COMMENT ON COLUMN book.stored_value_day.step IS 'What has caused the change. 变动原因。';
COMMENT ON COLUMN book.stored_value_day.principal IS 'The change of principal, in fen. 本金增减（分）。';
COMMENT ON COLUMN book.stored_value_day.bonus IS 'The change of bonus, in fen. 赠送金增减（分）。';
COMMENT ON COLUMN book.stored_value_day.points IS
	'The change of points, in the store where it happened. 积分增减，计入发生门店。';

COMMENT ON VIEW book.staff_day IS
	'What each employee is credited with, by store and day, less refunds and cancellations in any store. '
	'各门店员工每个营业日的业绩，已扣除在任何门店发生的退款和撤销。';
COMMENT ON COLUMN book.staff_day.staff IS 'The employee''s number in this store. 员工在本店的工号。';
COMMENT ON COLUMN book.staff_day.name IS
	'Their present name; null if the store has no such number. 员工现在的姓名，本店没有该工号时为空。';
COMMENT ON COLUMN book.staff_day.sales IS 'Goods and services, after discounts, in fen. 商品和服务的实付金额（分）。';
COMMENT ON COLUMN book.staff_day.uses IS 'Uses of packages, at their list price, in fen. 扣次，按单次原价计（分）。';
COMMENT ON COLUMN book.staff_day.uses_paid IS
	'The same uses, at their share of what the package cost, in fen. 扣次实耗，按次卡售价分摊（分）。';
COMMENT ON COLUMN book.staff_day.memberships IS 'Memberships that were sold, in fen. 售出的付费会员（分）。';
COMMENT ON COLUMN book.staff_day.top_ups IS 'Top-ups without their bonus, in fen. 充值，不含赠送金（分）。';
COMMENT ON COLUMN book.staff_day.packages IS 'Packages that were sold, in fen. 售出的次卡（分）。';
COMMENT ON COLUMN book.staff_day.from_balance IS
	'The part of packages that the balance has paid, with its bonus. 其中用余额（含赠送金）支付的部分（分）。';

COMMENT ON VIEW book.top_up_day IS
	'The top-ups of each store''s business day, by tender. 各门店每个营业日按支付方式汇总的充值。';
COMMENT ON COLUMN book.top_up_day.orders IS 'Orders, less cancellations. 扣除撤销后的订单数。';
COMMENT ON COLUMN book.top_up_day.refunds IS 'Refunds on this day in this store, in fen. 当天在本店的退款（分）。';
COMMENT ON COLUMN book.top_up_day.tender IS 'How they were paid. 支付方式。';
COMMENT ON COLUMN book.top_up_day.amount IS 'What was paid, less cancellations, in fen. 扣除撤销后的充值金额（分）。';
COMMENT ON COLUMN book.top_up_day.bonus IS 'The bonus that they gave, in fen. 赠送金（分）。';

COMMENT ON VIEW book.trial_balance IS
	'Debits and credits by store, posting day and ledger account. 按门店、入账日和科目汇总的借贷发生额。';
COMMENT ON COLUMN book.trial_balance.business_day IS
	'The posting day. It differs from the business day for late entries. 入账日；跨期补记的流水与其营业日不同。';
COMMENT ON COLUMN book.trial_balance.ledger_account IS 'The ledger account, with its party. 科目及其所属方。';
COMMENT ON COLUMN book.trial_balance.unit IS 'money, bonus or points. 单位：money 金额，bonus 赠送金，points 积分。';
COMMENT ON COLUMN book.trial_balance.debit IS 'Debit, in fen or points. 借方发生额（分或积分）。';
COMMENT ON COLUMN book.trial_balance.credit IS 'Credit, in fen or points. 贷方发生额（分或积分）。';
