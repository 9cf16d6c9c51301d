"""The refunds of the test gateways. `faults` of payment_gateways.py makes them misbehave for an order:

    refuse    the merchant lacks the money          process   WeChat Pay accepts a refund, but does not finish it
    lose      it is paid, but the answer is lost    close     WeChat Pay closes a refund that it has accepted
                                                    abnormal  WeChat Pay cannot pay a refund that it has accepted

An order's `refunds` are those that were paid, and its `refund_requests` all that were accepted.
"""

import bill_files
from gateway_agreements import Lost
from gateway_formats import MERCHANTS, fen

WECHAT_REFUNDS = "/v3/refund/domestic/refunds"
ALIPAY_REFUND_CALLS = ("trade.refund", "trade.fastpay.refund.query")
UNPAID_STATES = {"process": "PROCESSING", "close": "CLOSED", "abnormal": "ABNORMAL"}
MOST_PARTS, PARTS_APART_S = 50, {"wechat": 60, "alipay": 3}
ALIPAY_CODES = {"NOT_ENOUGH": "ACQ.SELLER_BALANCE_NOT_ENOUGH", "FREQUENCY_LIMITED": "ACQ.SYSTEM_ERROR",
                "INVALID_REQUEST": "ACQ.REASON_TRADE_REFUND_FEE_ERR"}


class Refunds:
    """A part of Gateways, which holds its lock during these calls."""

    def __init__(self):
        super().__init__()
        self._refunded_orders = {}  # the order's number for each refund's

    @staticmethod
    def refunded(order):
        return sum(amount for amount, _ in order["refunds"].values())

    def _order_of(self, gateway, merchant, number):
        order = self.orders.get(number)
        return order if order and order.get("merchant", MERCHANTS[gateway]) == merchant else None

    def _advance_refund(self, order, number):
        """Returns the state of an accepted refund."""
        refund = order["refund_requests"][number]
        if refund["status"] in ("PROCESSING", "ABNORMAL"):
            fault = self.faults.get(order["number"]) if order["gateway"] == "wechat" else None
            refund["status"] = UNPAID_STATES.get(fault, "SUCCESS")
            if refund["status"] == "SUCCESS":
                order["refunds"][number] = (refund["amount"], self.bill_clock())
            self.save(order)
        return refund["status"]

    def _request_refund(self, order, number, amount):
        """Returns None, or WeChat Pay's code for the refusal."""
        order["calls"].append("refund")
        accepted, now = order.setdefault("refund_requests", {}), self.now().timestamp()
        if number in accepted:
            self._refunded_orders[number] = order["number"]
            return None if accepted[number]["amount"] == amount else "INVALID_REQUEST"
        left = order["amount"] - sum(r["amount"] for r in accepted.values() if r["status"] != "CLOSED")
        if order["state"] != "SUCCESS" or not 0 < amount <= left or len(accepted) == MOST_PARTS:
            return "INVALID_REQUEST"
        if any(0 <= now - r["at"] < PARTS_APART_S[order["gateway"]] for r in accepted.values()):
            return "FREQUENCY_LIMITED"
        if self.faults.get(order["number"]) == "refuse":
            return "NOT_ENOUGH"
        accepted[number] = {"amount": amount, "at": now, "status": "PROCESSING"}
        self._refunded_orders[number] = order["number"]
        self._advance_refund(order, number)
        if self.faults.get(order["number"]) == "lose":
            raise Lost("refund")
        return None

    def _wechat_refund_call(self, signer, path, sent):
        """Returns (status, answer). As at WeChat Pay, a refund may be closed only after it was accepted."""
        is_query = path != WECHAT_REFUNDS
        number = path.rpartition("/")[2] if is_query else sent["out_refund_no"]
        order = self._order_of("wechat", sent.get("sub_mchid", signer),
                               self._refunded_orders.get(number) if is_query else sent["out_trade_no"])
        if order is None:
            return 404, {"code": "RESOURCE_NOT_EXISTS"}
        if not is_query:
            code = "INVALID_REQUEST" if sent["amount"]["total"] != order["amount"] else \
                self._request_refund(order, number, sent["amount"]["refund"])
            if code:
                return {"NOT_ENOUGH": 403, "FREQUENCY_LIMITED": 429}.get(code, 400), {"code": code}
        status = self._advance_refund(order, number)
        return 200, {"out_refund_no": number, "out_trade_no": order["number"],
                     "status": status if is_query or status == "SUCCESS" else "PROCESSING",
                     "amount": {"total": order["amount"], "refund": order["refund_requests"][number]["amount"]}}

    def _alipay_refund_call(self, merchant, call, sent):
        order, number = self._order_of("alipay", merchant, sent["out_trade_no"]), sent["out_request_no"]
        if order is None:
            return {"code": "40004", "sub_code": "ACQ.TRADE_NOT_EXIST"}
        was_paid = number in order["refunds"]
        if call != "trade.refund":
            return {"code": "10000", **sent, "refund_status": "REFUND_SUCCESS",
                    "refund_amount": bill_files.yuan(order["refunds"][number][0])} if was_paid else {"code": "10000"}
        code = self._request_refund(order, number, fen(sent["refund_amount"]))
        if code:
            return {"code": "40004", "sub_code": ALIPAY_CODES[code]}
        return {"code": "10000", "out_trade_no": order["number"], "fund_change": "N" if was_paid else "Y",
                "refund_fee": bill_files.yuan(self.refunded(order))}
