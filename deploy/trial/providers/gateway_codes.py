"""The test gateways' payment codes 付款码: their charges, and the reversing calls. Gateways inherits this.

A code pays once, and has one of these behaviours:

    instant   pays at once                          lost     pays, but the answer is lost
    confirm   waits for pay(number)                 error    pays, but the answer is a system error
    late      pays just before the reversing call   dropped  the request is lost
    declined  the payer's bank refuses              expired  is refused like a used code: no order exists
    poor      the payer lacks the money

All merchants have the same keys. At Alipay, the application "app-NUMBER" or the token "token-NUMBER" names a further
one. A merchant finds only its own orders.
"""

import datetime
import secrets

import bill_files
from gateway_agreements import Lost, Refusal
from gateway_formats import ALIPAY_APP, MERCHANTS, fen

BEHAVIOURS = ("instant", "confirm", "late", "declined", "poor", "lost", "error", "dropped", "expired")
ERRORS = {  # WeChat Pay's status and code, and Alipay's code
    "declined": (403, "TRADE_ERROR", "ACQ.PAYMENT_FAIL"),
    "poor": (403, "NOT_ENOUGH", "ACQ.BUYER_BALANCE_NOT_ENOUGH"),
    "expired": (400, "AUTH_CODE_INVALID", "ACQ.PAYMENT_AUTH_CODE_INVALID"),
    "error": (500, "SYSTEM_ERROR", "ACQ.SYSTEM_ERROR"),
    "paid": (400, "ORDERPAID", "ACQ.TRADE_HAS_SUCCESS"),
    "closed": (400, "ORDERCLOSED", "ACQ.TRADE_HAS_CLOSE"),
}
SHOWN = {"instant": "立即支付 Pays at once", "confirm": "需要顾客确认 Needs confirming", "poor": "余额不足 Lacks money"}
REVERSIBLE_S = 7 * 86400


def alipay_merchant(fields):
    """The merchant for which a request to Alipay acts; None if the application is unknown."""
    app = fields.get("app_id", "")
    if app != ALIPAY_APP and not app.startswith("app-"):
        return None
    return fields.get("app_auth_token", app).partition("-")[2] or MERCHANTS["alipay"]


class PaymentCodes:
    def __init__(self):
        super().__init__()
        self.scans = []  # the order's number of each request to charge a code
        self.reverse_after_s = 15  # WeChat Pay refuses an earlier reversing call
        self._payment_codes = {}

    def payment_code(self, gateway, behaviour="instant", coupon=0):
        """A new code on a payer's phone. A coupon of the gateway pays so many fen."""
        assert behaviour in BEHAVIOURS, behaviour
        code = f"{13 if gateway == 'wechat' else 28}{secrets.randbelow(10 ** 16):016d}"
        self._payment_codes[gateway, code] = behaviour, coupon
        return code

    def kept(self, number):
        """The fen that the payer has paid, and not got back."""
        order = self.orders.get(number)
        return order["amount"] - self.refunded(order) if order and order["state"] == "SUCCESS" else 0

    def _charge_code(self, gateway, number, code, **terms):
        """Returns "done", "open", or a key of ERRORS."""
        self.scans.append(number)
        if number in self.orders:
            return {"SUCCESS": "paid", "NOTPAY": "open"}.get(self.orders[number]["state"], "closed")
        behaviour, coupon = self._payment_codes.pop((gateway, code), ("expired", 0))
        if behaviour == "dropped":
            raise Lost("charge")
        if behaviour == "expired":
            return behaviour
        may_confirm = behaviour in ("confirm", "late")
        self._create(gateway, number, behaviour=behaviour, attachment="", scanned_at=self.now().timestamp(),
                     ends=(self.now() + datetime.timedelta(days=1 if may_confirm else -1)).isoformat(), **terms)
        if behaviour in ("instant", "lost", "error"):
            self._succeed(self.orders[number], coupon)
        if behaviour == "lost":
            raise Lost("charge")
        return "open" if may_confirm else behaviour.replace("instant", "done")

    def _reverse(self, number, after_s):
        """Close an order, and return its money if it is paid. Returns whether the gateway allows that now."""
        order = self.orders[number]
        order["calls"].append("reverse")
        if order["refunds"] or not after_s <= max(0, self.now().timestamp() - order["scanned_at"]) <= REVERSIBLE_S:
            return False
        if order["behaviour"] == "late":
            self.pay(number)
        returned = {"reversed_at": self.bill_clock()} if self.kept(number) else {}
        self.save({**self.orders[number], "state": "CLOSED", **returned})
        return True

    def _is_scanned(self, number):
        return "behaviour" in self.orders.get(number, ())

    def _code_transaction(self, number):
        order = self._reported(self.orders[number])
        answer = self._transaction(order)
        states = {"CLOSED": "REVOKED", "NOTPAY": "PAYERROR" if order["behaviour"] in ERRORS else "USERPAYING"}
        answer["trade_state"] = states.get(order["state"], answer["trade_state"])
        return answer

    def _wechat_code_call(self, signer, path, number, sent):
        """Returns (status, answer), or None for a call that is served like an online payment's."""
        is_charge, is_partner, merchant = path.endswith("/codepay"), "/partner/" in path, sent.get("sub_mchid", signer)
        if not is_charge and not self._is_scanned(number):
            return None
        if not is_charge and self.orders[number]["merchant"] != merchant:
            return 404, {"code": "ORDER_NOT_EXIST"}
        if not path.startswith("/v3/pay/"):
            return None
        prefix = "sp_" if is_partner else ""
        if sent.get(prefix + "mchid") != signer or is_partner != ("sub_mchid" in sent) or path.endswith("/close") or \
                path.endswith(("/codepay", "/reverse")) and prefix + "appid" not in sent:
            return 400, {"code": "PARAM_ERROR"}
        if path.endswith("/reverse"):
            if not self._losing("reverse", self._reverse, number, self.reverse_after_s):
                return 400, {"code": "INVALID_REQUEST"}
            return 200, {**sent, "out_trade_no": number}
        if not is_charge:
            self._losing("query", self.orders[number]["calls"].append, "query")
            return 200, self._code_transaction(number)
        scene = sent["scene_info"]
        result = self._charge_code("wechat", number, sent["payer"]["auth_code"], amount=sent["amount"]["total"],
                                   subject=sent["description"], store=scene["device_id"], merchant=merchant,
                                   store_id=scene["store_info"]["out_id"], partner=is_partner and signer)
        if result in ERRORS:
            return ERRORS[result][0], {"code": ERRORS[result][1], "message": "测试网关拒绝了这笔支付"}
        return (200, self._code_transaction(number)) if result == "done" else (202, {"code": "USERPAYING"})

    def _alipay_code_call(self, merchant, call, sent):
        """Returns the answer, or None as _wechat_code_call() does. May raise Refusal."""
        number = sent.get("out_trade_no")
        if call == "trade.pay" and sent.get("scene") == "bar_code":
            result = self._charge_code("alipay", number, sent["auth_code"], amount=fen(sent["total_amount"]),
                                       subject=sent["subject"], store=sent["store_id"], merchant=merchant)
            if result != "done":
                raise Refusal("10003" if result == "open" else ERRORS[result][2])
            trade = self._trade(self._reported(self.orders[number]))
            return {"code": "10000", **{name: trade[name] for name in ("out_trade_no", "trade_no", "total_amount")}}
        if not self._is_scanned(number):
            return None
        if self.orders[number]["merchant"] != merchant:
            raise Refusal("ACQ.TRADE_NOT_EXIST")
        if call != "trade.cancel":
            return None
        is_done = self._losing("reverse", self._reverse, number, 0)
        return {"code": "10000", "out_trade_no": number, "retry_flag": "N" if is_done else "Y"}

    def _list_codes(self):
        """What a payer's phone would show, as HTML."""
        codes = "".join(f"<li>{name}, {text}: <code id={gateway}-{behaviour} style='user-select: all'>"
                        f"{self.payment_code(gateway, behaviour)}</code>"
                        for gateway, name in (("wechat", "微信支付 WeChat Pay"), ("alipay", "支付宝 Alipay"))
                        for behaviour, text in SHOWN.items())
        waiting = "".join(f"<li><a href=/pay/{o['number']}>确认支付 Confirm ¥{bill_files.yuan(o['amount'])}</a>"
                          for o in list(self.orders.values())
                          if (o.get("behaviour"), o["state"]) == ("confirm", "NOTPAY"))
        return ("<h2>付款码 Payment codes</h2><p>每个码只能用一次。刷新本页可获得新码，或确认支付。Each code pays once. "
                f"Reload this page for new codes, or to confirm a payment.<ul>{waiting}{codes}</ul>")
