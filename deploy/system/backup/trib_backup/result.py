"""Tells the operator what a restore has brought back, what it has not, and what to do about that."""

from . import books
from .services import local_time
from .system import tr

LAST_ENTRY_SQL = """
SELECT json_build_array(trib.rfc3339(e.at), split_part(e.order_no, ' ', 1))
FROM trib.store s
JOIN trib.incarnation i USING (store)
CROSS JOIN LATERAL trib.entry_at(i.store, i.incarnation, i.booked_seq) e
WHERE s.code = :'store' AND i.incarnation = :'incarnation'
"""

# The journal's column `amount` is 0 for a quarantined entry, so the amount is read from the field of its body. Entries
# that only move value for HQ are left out if they wait behind another one. HQ has no card number of an account whose
# opening is lost. `is_of_loss`: since the dump, the card's first entry has failed for lack of its account or its value.
QUARANTINED_SQL = """
SELECT coalesce(json_agg(json_build_object(
    'store', s.code, 'at', trib.rfc3339(e.at), 'exception', q.exception, 'order_no', split_part(e.order_no, ' ', 1),
    'kind', trib.kind_name(e.kind),
    'amount', trib.number_of(trib.field_of(trib.field_of(e.bytes, e.kind), k.amount_field)),
    'card', a.card_no_masked, 'is_card_lost', q.account IS NOT NULL AND a.account IS NULL, 'is_behind', is_behind,
    'is_of_loss', q.opened_at > :'dumped_at' AND (
        SELECT f.detail IN ('account_or_points_missing', 'value_not_held')
        FROM trib.quarantine f
        WHERE (f.account, f.store, f.incarnation) = (q.account, q.store, q.incarnation) AND NOT f.is_void
        ORDER BY f.seq
        LIMIT 1
    )
) ORDER BY s.code, q.incarnation, q.seq), '[]')
FROM trib.unbooked q
JOIN trib.store s ON s.store = q.store
CROSS JOIN LATERAL trib.entry_at(q.store, q.incarnation, q.seq) e
CROSS JOIN LATERAL (SELECT q.reason = 'account_blocked') AS b(is_behind)
LEFT JOIN trib.account a ON a.account = q.account
LEFT JOIN (VALUES ('top_up', 1), ('sale', 2), ('refund_top_up', 3), ('refund', 4)) AS k(name, amount_field)
    ON k.name = trib.kind_name(e.kind)
WHERE e.order_no IS NOT NULL OR NOT is_behind
"""

KINDS = {"sale": ("sale", "消费"), "top_up": ("top-up", "充值"), "refund": ("refund", "退款"),
         "refund_top_up": ("top-up refund", "充值退款"), "points_redeemed": ("redemption", "积分兑换")}


def remedy_of(entry):
    """The steps for a quarantined entry, in their order."""
    if not entry["is_of_loss"]:
        return tr("It may have another cause. Follow the runbook \"HQ could not book an entry\".",
                  "可能另有原因，请按处置手册《总部有流水无法入账》处理。")
    steps = []
    if entry["is_card_lost"]:
        steps.append(tr("Open this card again, in a store that has not seen it.", "请在未用过此卡的门店重新开卡。"))
    if entry["is_behind"]:
        steps.append(tr("It waits for an earlier line of this card, and may be booked with that one.",
                        "它排在此卡前面的流水之后，可能随之一并入账。"))
    if entry["kind"] == "sale":
        steps.append(tr("Choose Recheck. If the sale still fails, it has spent a lost top-up: choose Write off. Once "
                        "that top-up is on the card again, take off only what was written off. If it was paid online, "
                        "refund only its unspent part at the gateway, and leave the card alone.",
                        "选择“重新审核”。如仍未通过，说明这笔消费用到了已丢失的充值，请选择“核销”；待那笔充值补录之后，"
                        "只从卡内扣除被核销的金额。如果那是线上充值，请只在支付渠道退还未消费的部分，不要改动卡内余额。"))
    elif entry["kind"] == "top_up":
        steps.append(tr("Choose Recheck. The customer has paid this money: never take it off the card.",
                        "选择“重新审核”。这是顾客实付的钱，切勿从卡内扣除。"))
    else:
        steps.append(tr("Choose Recheck, and Write off if it still fails. Take nothing off the card.",
                        "选择“重新审核”，如仍未通过再选择“核销”。不要从卡内扣款。"))
    return tr(" ", "").join(steps)


def print_quarantined(hq, dumped_at):
    entries = books.of_hq(hq).json(QUARANTINED_SQL, dumped_at=dumped_at)
    if entries:
        print(tr("\nThese entries are quarantined, usually because they need something that is lost. Handle them\n"
                 "in this order in the console, under Exceptions:",
                 "\n以下流水已被隔离，通常是因为依赖已丢失的数据。请在管理后台的“异常”中按顺序处理："))
    for e in entries:
        kind = tr(*KINDS.get(e["kind"], (e["kind"].replace("_", " "), "其他流水")))
        card = e["card"] or (tr("card: see the receipt", "卡号见小票") if e["is_card_lost"] else "-")
        amount = "-" if e["amount"] is None else "{}.{:02}".format(*divmod(e["amount"], 100))
        print(f"  {e['store']}  {local_time(e['at'])}  {kind}  {amount}  {card}  "
              f"{tr('exception', '异常')} {e['exception']}  {e['order_no'] or ''}\n      {remedy_of(e)}")


def print_result(hq, record, stores):
    """`stores` has what restore_store() has returned for each store that has got a new host."""
    manifest = record["manifest"]
    files_at = local_time(manifest["at"])
    at = local_time(manifest["books"]["at"]) if record["has_dump"] else tr("the last commit", "最后一次提交")
    print(tr("\nHQ is restored. Keep the old machine switched off.", "\n总部已恢复。请勿再开启原来的机器。"))
    paired = [store for store in stores if store[1] is not None]
    for code, manager_code, domain in paired:
        print(tr(f"\nStore           {code}\nManager's code  {manager_code}",
                 f"\n门店      {code}\n店长码    {manager_code}"))
        if domain is not None:
            print(tr(f"Counter         https://{domain}/", f"收银端    https://{domain}/"))
    if paired:
        print(tr("Enter the code at the counter, and choose a PIN. Then set the staff's PINs, and pair other "
                 "tills again.",
                 "请在收银端输入店长码并设置密码，再为员工设置密码，并重新配对其他收银机。"))
    if any("@" in unit for unit in record["hosts"]):
        print(tr("The console can print the codes of all hosted stores: Stores › Hosted stores' codes.",
                 "也可以在管理后台的“门店 › 云端门店店长码”中一次生成并打印全部云端门店的店长码。"))
    print(tr("\nThis cannot come back:", "\n以下内容无法恢复："))
    for host in filter(None, record["hosts"].values()):
        last = books.of_hq(hq).json(LAST_ENTRY_SQL, store=host["store"], incarnation=str(host["incarnation"]))
        since = " ".join(filter(None, [local_time(last[0]), last[1]])) if last else tr("none", "无")
        print(tr(f"* What the store {host['store']} did after its last booked entry ({since}).",
                 f"* 门店 {host['store']} 最后一条已入账流水（{since}）之后的操作。"))
    if stores:
        print(tr("  Customers have again what they spent there, or were refunded. From the receipts, enter again\n"
                 "  the later cards, top-ups, blocks and refunds, without paying anything out a second time.",
                 "  顾客此后在该店消费或已退款的金额会回到卡内。请凭小票补录此后的开卡、充值、挂失和退款，\n"
                 "  补录退款时不要再次付款。"))
    if any(s["kind"] == "crm" for s in manifest["services"]):
        print(tr(f"* Online payments and refunds after {files_at}. Match the gateways' bills with\n"
                 "  tribctl channel match; tribctl channel list then shows them. Refund a lost online payment\n"
                 "  (OL…) at the gateway. Repeat its lost refund with tribctl crm refund; the gateway does not pay\n"
                 "  twice. Do not refund a store's payment (SP…): its customer has got the goods. Refunds of older\n"
                 "  store payments now wait for finance, who must first compare them with the bills.",
                 f"* {files_at} 之后的线上支付及退款。请用 tribctl channel match 导入支付渠道的账单，\n"
                 "  tribctl channel list 会列出这些记录。丢失的线上支付（OL…）请在支付渠道的商户平台退款；\n"
                 "  其丢失的退款请用 tribctl crm refund 重做，不会重复付款。门店的扫码收款（SP…）不要退款，\n"
                 "  顾客已经拿到商品。此前的扫码收款再办退款时会暂缓，由财务核对账单后处理。"))
    print(tr(f"* What users did after {at}, such as notes and proposals. All permits have ended.\n"
             f"* Changes of users, and opt-outs, after {files_at}.\n"
             "* PostgreSQL's own settings, and Barman: set them up again if you had changed them.",
             f"* 用户在 {at} 之后的操作，如备注和申请。所有已批准的许可均已失效。\n"
             f"* {files_at} 之后的用户变更和会员退订。\n"
             "* PostgreSQL 自身的配置和 Barman；如有改动，请重新配置。"))
    print_quarantined(hq, manifest["books"]["at"])
