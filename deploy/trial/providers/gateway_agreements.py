"""The test gateways' agreements: WeChat Pay 委托代扣 and Alipay 周期扣款. payment_gateways.Gateways inherits this.

They enforce the documented hours, windows and amounts by their own clock, and list each breach in `violations`.
A charge succeeds at once and calls back once, unless it meets faults. Several faults are joined by spaces:

    lose_request  the charge never arrives           lose_answer  it takes effect, but gets no answer
    decline       the order fails                    vanish       it fails, and the gateway does not know the order
    pending       it waits for settle() or closing   late         it is pending, and succeeds once it has been closed
    twice         two callbacks                      ten_times    ten callbacks
    never         no callback                        forged       a callback with a wrong signature
    delay         it gets no answer, and takes effect at deliver_delayed(), without a callback
    forget        with decline: no query finds the closed order
    risk          Alipay declines without an order   novel        the same, with a code that is documented nowhere
"""

import collections
import datetime
import hashlib
import html
import random
import secrets
import urllib.parse

import bill_files
from gateway_formats import ALIPAY_APP, MERCHANTS, XML, alipay_callback, fen, read_xml, sign_v2, write_xml
from message_providers import KEY_ID

FAULTS = set("lose_request lose_answer decline vanish pending late twice ten_times never forged delay".split())
FAULTS |= {"forget", "risk", "novel"}
SIGN_SCENE, PRODUCT = "INDUSTRY|DIGITAL_MEDIA", "GENERAL_WITHHOLDING"
WECHAT_HOURS, WECHAT_DAYS, ALIPAY_DAYS_EARLY = range(7, 22), range(2, 9), range(6)
WECHAT_CALLS = {"/papay/querycontract": "check", "/papay/deletecontract": "terminate", "/pay/pappayapply": "charge",
                "/pay/orderquery": "query", "/pay/closeorder": "close"}
ALIPAY_CALLS = {"user.agreement.query": "check", "user.agreement.unsign": "terminate", "trade.pay": "charge",
                "user.agreement.executionplan.modify": "move"}

Notice = collections.namedtuple("Notice", "at code amount")
Charge = collections.namedtuple("Charge", "at code number amount faults result")
Violation = collections.namedtuple("Violation", "at code rule")


class Refusal(Exception):
    """The gateway answers with this error code."""


class Lost(Exception):
    """The gateway does not answer this call."""


def _date(text):
    return datetime.date.fromisoformat(text)


def _add_months(day, months):
    year, month = divmod(day.year * 12 + day.month - 1 + months, 12)
    return day.replace(year=year, month=month + 1)


class Agreements:
    def __init__(self):
        self.agreements, self._codes = {}, {}  # by the merchant's code; that code by the gateway's id
        # WeChat Pay's, by plan. The sample's plans have their ids in the user's language.
        self.templates = {"gold-month": "12535", "gold-year": "12536"}
        self.max_amounts = {"wechat": 50000, "alipay": 10000}
        self.notices, self.charges, self.violations = [], [], []
        self.charge_faults = {}  # by an order's number or an agreement's code: a list, with an item for each charge
        self.choose_faults = lambda number, nth: ""  # for all other charges; `nth` counts the number's requests
        self.losses = {}  # by the name of another call: a list of lose_request and lose_answer
        self._requests, self._delayed = collections.Counter(), []

    @property
    def v2_key(self):
        return self.api_key[::-1]

    def agreement_settings(self):
        return {"wechat_pay_templates": ", ".join(f"{plan}={number}" for plan, number in self.templates.items()),
                "renewal_methods": "stored_value, wechat, alipay",
                "alipay_sign_scene": SIGN_SCENE}

    def set_random_faults(self, seed, **shares):
        """Give each fault to this share of the charges. A seed gives a number the same faults in any order of calls."""
        def choose(number, nth):
            generator = random.Random(f"{seed} {number} {nth}")
            return " ".join(fault for fault, share in shares.items() if generator.random() < share)

        self.choose_faults = choose

    def _violate(self, agreement, rule, code):
        self.violations.append(Violation(self.now(), agreement["code"], rule))
        raise Refusal(code)

    def _losing(self, call, function, *args):
        loss = self.losses[call].pop(0) if self.losses.get(call) else None
        if loss == "lose_request":
            raise Lost(call)
        try:
            return function(*args)
        finally:
            if loss:
                raise Lost(call)

    # Agreements

    def save_agreement(self, agreement):
        self.agreements[agreement["code"]], self._codes[agreement["id"]] = agreement, agreement["code"]

    def add_agreement(self, gateway, code, notify_url, amount=0, months=1, day=None, plan="gold-month", **more):
        """Create an agreement without its signing. Alipay needs `amount` and the first `day`. Returns the gateway's id,
        which is the MD5 of the code, so that SQL can compute it too."""
        self.save_agreement({"gateway": gateway, "code": code, "id": hashlib.md5(code.encode()).hexdigest(),
                             "state": "signed", "template": self.templates.get(plan), "notify_url": notify_url,
                             "amount": amount, "months": months, "day": str(day), "notice": None,
                             "back": notify_url.partition("/callbacks/")[0] + "/", **more})
        return self.agreements[code]["id"]

    def _change(self, code, before, after, calls_back):
        with self._lock:
            if self.agreements[code]["state"] != before:
                return None
            self.save_agreement({**self.agreements[code], "state": after})
        return self.call_back_agreement(code) if calls_back else None

    def sign(self, code, calls_back=True):
        """The member confirms on the signing page, which they have opened. Returns the answer to the callback."""
        return self._change(code, "offered", "signed", calls_back)

    def terminate(self, code, calls_back=True):
        """The member terminates in the gateway's app. Returns the answer to the callback."""
        return self._change(code, "signed", "terminated", calls_back)

    def _find(self, gateway, agreement_id, code, error):
        agreement = self.agreements.get(self._codes.get(agreement_id) if agreement_id else code)
        if agreement is None or agreement["gateway"] != gateway or agreement["state"] == "offered":
            raise Refusal(error)
        return agreement

    def _end(self, agreement, error):
        if agreement["state"] != "signed":
            raise Refusal(error)
        self.save_agreement({**agreement, "state": "terminated"})
        self._later(self.call_back_agreement, agreement["code"])

    def _offer(self, gateway, code, notify_url, **terms):
        if self.agreements.get(code, {"state": "offered"})["state"] == "offered":
            self.add_agreement(gateway, code, notify_url, state="offered", **terms)

    def _signing_page(self, code):
        agreement = self.agreements[code]
        return self._page(f"<p>{agreement['gateway']} 自动续费 Automatic renewal: {html.escape(agreement.get('name', ''))}"
                          f"<form method=post action=/sign/{code}><button>开通 Agree</button></form>"
                          f"<p><a href='{html.escape(agreement['back'])}'>返回 Leave</a>")

    def _list_agreements(self):
        with self._lock:
            signed = [a for a in self.agreements.values() if a["state"] == "signed"][:-201:-1]
        return "".join(f"<li><form method=post action=/terminate/{a['code']}>{a['gateway']} {a['code']} "
                       "<button>解约 Terminate</button></form>" for a in signed)

    def _serve_member(self, method, kind, code):
        if method == "GET":
            return self._signing_page(code)
        (self.sign if kind == "sign" else self.terminate)(code)
        return 303, {"Location": self.agreements[code]["back"] if kind == "sign" else "/"}, ""

    # Charges

    def settle(self, number, is_paid=True, calls_back=True):
        """End a charge that is pending. It can also succeed after it was closed. Returns the answer to the callback."""
        with self._lock:
            self._settle(self.orders[number], is_paid)
        return self.call_back(number) if calls_back else None

    def deliver_delayed(self):
        with self._lock:
            while self._delayed:
                self._accept(*self._delayed.pop())

    def _settle(self, order, is_paid):
        agreement = self.agreements[order["agreement"]]
        if order["state"] == "SUCCESS":
            return
        if not is_paid:
            self.save({**order, "state": "PAYERROR" if order["gateway"] == "wechat" else "CLOSED"})
            return
        self._succeed(order)
        if order["gateway"] == "wechat" and order["period"] == agreement["notice"]:
            self.save_agreement({**agreement, "notice": None})
        if order["gateway"] == "alipay" and order["period"] == agreement["day"]:
            self.save_agreement({**agreement, "day": str(_add_months(_date(agreement["day"]), agreement["months"]))})

    def _call_back_by_faults(self, order):
        faults = order["faults"]
        for _ in range(0 if "never" in faults else 10 if "ten_times" in faults else 2 if "twice" in faults else 1):
            self._later(self.call_back, order["number"], is_forged="forged" in faults)

    def _after_closing(self, order):
        if "late" in order.get("faults", ()):
            self._settle(order, True)
            self._call_back_by_faults(order)

    def _take_faults(self, number, code):
        self._requests[number] += 1
        planned = self.charge_faults.get(number) or self.charge_faults.get(code)
        faults = (planned.pop(0) if planned else self.choose_faults(number, self._requests[number])).split()
        assert FAULTS.issuperset(faults), faults
        return faults

    def _accept(self, gateway, agreement_id, number, faults, terms):
        """Returns the state of the new order, or raises Refusal."""
        is_wechat = gateway == "wechat"
        if number in self.orders:
            codes = {"SUCCESS": ("ACQ.TRADE_HAS_SUCCESS", "ORDERPAID"), "NOTPAY": ("10003", "ORDER_ACCEPTED")}
            raise Refusal(codes.get(self.orders[number]["state"], ("ACQ.TRADE_HAS_CLOSE", "ORDERCLOSED"))[is_wechat])
        gone = "CONTRACT_NOT_EXIST" if is_wechat else "ACQ.AGREEMENT_NOT_EXIST"
        agreement = self._find(gateway, agreement_id, None, gone)
        if agreement["state"] != "signed":
            raise Refusal(gone)
        period = (self._check_wechat_rules if is_wechat else self._check_alipay_rules)(agreement, terms["amount"])
        if "risk" in faults or "novel" in faults:
            raise Refusal("ACQ.PAYMENT_REQUEST_HAS_RISK" if "risk" in faults else "ACQ.NEW_LIMIT")
        if "vanish" in faults:
            return "VANISHED"
        self._create(gateway, number, agreement=agreement["code"], period=period, faults=faults, attachment="",
                     charged_s=self.now().timestamp(), **terms)
        if "pending" not in faults and "late" not in faults:
            self._settle(self.orders[number], "decline" not in faults)
            self._call_back_by_faults(self.orders[number])
        return self.orders[number]["state"]

    def _charge(self, gateway, agreement_id, number, **terms):
        code = self._codes.get(agreement_id)
        faults, result = self._take_faults(number, code), "LOST"
        try:
            if "delay" in faults:
                self._delayed.append((gateway, agreement_id, number, ["never"], terms))
            elif "lose_request" not in faults:
                result = self._accept(gateway, agreement_id, number, faults, terms)
        except Refusal as refusal:
            result = str(refusal)
            raise
        finally:
            self.charges.append(Charge(self.now(), code, number, terms["amount"], " ".join(faults), result))
            if {"lose_request", "lose_answer", "delay"} & set(faults):
                raise Lost("charge")
        return result

    # WeChat Pay

    def _check_wechat_rules(self, agreement, amount):
        """Returns the notice that allows this charge."""
        now, notice = self.now(), agreement["notice"]
        if now.hour not in WECHAT_HOURS:
            self._violate(agreement, "charge_hours", "INVALID_REQUEST")
        if notice is None:
            self._violate(agreement, "no_notice", "INVALID_REQUEST")
        if (now.date() - _date(notice["day"])).days not in WECHAT_DAYS:
            self._violate(agreement, "window", "INVALID_REQUEST")
        if amount > min(notice["amount"], self.max_amounts["wechat"]):
            self._violate(agreement, "amount", "RULELIMIT")
        return notice

    def _announce(self, agreement_id, sent):
        agreement, now = self._find("wechat", agreement_id, None, "CONTRACT_NOT_EXIST"), self.now()
        amount = sent["estimated_amount"]["amount"]
        if (sent["mchid"], sent["appid"]) != (MERCHANTS["wechat"], KEY_ID):
            raise Refusal("PARAM_ERROR")
        if agreement["state"] != "signed":
            raise Refusal("CONTRACT_NOT_EXIST")
        if now.hour not in WECHAT_HOURS:
            self._violate(agreement, "notice_hours", "INVALID_REQUEST")
        if amount > self.max_amounts["wechat"]:
            self._violate(agreement, "amount", "RULELIMIT")
        if agreement["notice"] and (now.date() - _date(agreement["notice"]["day"])).days <= WECHAT_DAYS[-1]:
            raise Refusal("RESOURCE_ALREADY_EXISTS")
        self.save_agreement({**agreement, "notice": {"day": str(now.date()), "amount": amount}})
        self.notices.append(Notice(now, agreement["code"], amount))

    def _serve_notice(self, agreement_id, sent):
        """Returns (status, JSON)."""
        try:
            return 204, self._losing("announce", self._announce, agreement_id, sent)
        except Refusal as refusal:
            return 403 if str(refusal) == "CONTRACT_NOT_EXIST" else 400, {"code": str(refusal)}

    def _signed_xml(self, fields, is_forged=False):
        fields = {"return_code": "SUCCESS", "result_code": "SUCCESS", "appid": KEY_ID, "mch_id": MERCHANTS["wechat"],
                  "nonce_str": secrets.token_hex(8), **fields}
        return write_xml({**fields, "sign": sign_v2(self.api_key if is_forged else self.v2_key, fields)})

    @staticmethod
    def _v2_order(order):
        return {"mch_id": order.get("merchant", MERCHANTS["wechat"]), "out_trade_no": order["number"],
                "trade_state": "REFUND" if order["refunds"] else order["state"], "total_fee": order["amount"],
                "transaction_id": order.get("transaction", ""), "trade_type": "PAP", "attach": ""}

    def _v2_order_call(self, call, sent):
        order = self.orders.get(sent["out_trade_no"])
        if order is None or order["gateway"] != "wechat" or "agreement" not in order or "forget" in order["faults"]:
            raise Refusal("ORDERNOTEXIST")
        order["calls"].append(call)
        age_s, agreement = self.now().timestamp() - order["charged_s"], self.agreements[order["agreement"]]
        if call == "query":
            if age_s > 31 * 86400:
                self._violate(agreement, "old_query", "ORDERNOTEXIST")
            return self._v2_order(self._reported(order))
        if order["state"] != "NOTPAY":
            raise Refusal("ORDERPAID" if order["state"] == "SUCCESS" else "ORDERCLOSED")
        if age_s < 300:
            self._violate(agreement, "early_closing", "INVALID_REQUEST")
        self._close(order)
        return {}

    def _v2_call(self, call, sent):
        if call == "charge":
            if sent["trade_type"] != "PAP" or not sent["nonce_str"] or len(sent["out_trade_no"]) > 32:
                raise Refusal("PARAM_ERROR")
            self._charge("wechat", sent["contract_id"], sent["out_trade_no"], amount=int(sent["total_fee"]),
                         subject=sent["body"], notify_url=sent["notify_url"], store=sent.get("device_info", ""))
            return {}
        if call in ("query", "close"):
            return self._v2_order_call(call, sent)
        agreement = self._find("wechat", sent.get("contract_id"), sent.get("contract_code"), "-25")
        if sent["version"] != "1.0" or ("contract_id" not in sent and sent["plan_id"] != agreement["template"]):
            raise Refusal("-25")
        if call == "terminate" and sent["contract_termination_remark"]:
            self._end(agreement, "-25")
        return {"contract_id": agreement["id"], "contract_code": agreement["code"], "plan_id": agreement["template"],
                "contract_state": int(self.agreements[agreement["code"]]["state"] != "signed")}

    def _v2_signing(self, sent, is_h5):
        """WeChat Pay leads back to the site that the member came from."""
        code = sent["contract_code"]
        if sent["plan_id"] not in self.templates.values() or not (int(sent["request_serial"]) and sent["timestamp"]) \
                or not sent["clientip" if is_h5 else "return_web"]:
            raise KeyError("plan_id")
        self._offer("wechat", code, sent["notify_url"], template=sent["plan_id"], name=sent["contract_display_account"])
        if not is_h5:
            return self._signing_page(code)
        return 200, XML, write_xml({"return_code": "SUCCESS", "result_code": "SUCCESS",
                                    "redirect_url": f"{self.url}/sign/{code}"})

    def _wechat_v2(self, path, query, body):
        is_signing, is_h5 = path not in WECHAT_CALLS, path == "/papay/h5entrustweb"
        sent = dict(urllib.parse.parse_qsl(query)) if is_signing else read_xml(body)
        if (sent.get("appid"), sent.get("mch_id"), sent.get("sign")) != \
                (KEY_ID, MERCHANTS["wechat"], sign_v2(self.v2_key, sent, is_h5)):
            return 200, XML, write_xml({"return_code": "FAIL", "return_msg": "签名错误"})
        try:
            with self._lock:
                if is_signing:
                    return self._v2_signing(sent, is_h5)
                answer = self._losing(WECHAT_CALLS[path], self._v2_call, WECHAT_CALLS[path], sent)
        except Refusal as refusal:
            answer = {"result_code": "FAIL", "err_code": str(refusal)}
        except KeyError as missing:
            return 200, XML, write_xml({"return_code": "FAIL", "return_msg": f"参数错误 {missing}"})
        subject = sent.get("out_trade_no") or sent.get("contract_code") or self._codes.get(sent.get("contract_id"))
        return 200, XML, self._signed_xml(answer, self.faults.get(subject) == "forge")

    # Alipay

    def _check_alipay_rules(self, agreement, amount):
        """Returns the date that this charge is for."""
        if (_date(agreement["day"]) - self.now().date()).days not in ALIPAY_DAYS_EARLY:
            self._violate(agreement, "window", "ACQ.CYCLE_PAY_DATE_NOT_MATCH")
        if amount > min(agreement["amount"], self.max_amounts["alipay"]):
            self._violate(agreement, "amount", "ACQ.CYCLE_PAY_SINGLE_FEE_EXCEED")
        return agreement["day"]

    def _check_date(self, agreement, day, earliest):
        if _date(day).day > 28 or _date(day) < max(earliest, self.now().date()):
            self._violate(agreement, "date", "INVALID_PARAMETER")

    def _alipay_signing(self, fields, sent):
        code, rule = sent["external_agreement_no"], sent["period_rule_params"]
        if (sent["personal_product_code"], sent["product_code"], sent["sign_scene"], rule["period_type"]) != \
                ("CYCLE_PAY_AUTH_P", PRODUCT, SIGN_SCENE, "MONTH") or rule["period"] < 1:
            raise Refusal("INVALID_PARAMETER")
        self._check_date({"code": code}, rule["execute_time"], datetime.date.min)
        if fen(rule["single_amount"]) > self.max_amounts["alipay"]:
            self._violate({"code": code}, "amount", "INVALID_PARAMETER")
        self._offer("alipay", code, fields["notify_url"], amount=fen(rule["single_amount"]), months=rule["period"],
                    day=rule["execute_time"], name=sent.get("external_logon_id", ""),
                    **({"back": fields["return_url"]} if "return_url" in fields else {}))
        return self._signing_page(code)

    def _alipay_agreement_call(self, call, fields, sent):
        if call == "charge":
            if sent["product_code"] != PRODUCT:
                raise Refusal("ACQ.ACCESS_FORBIDDEN")
            state = self._charge("alipay", sent["agreement_params"]["agreement_no"], sent["out_trade_no"],
                                 amount=fen(sent["total_amount"]), subject=sent["subject"],
                                 notify_url=fields["notify_url"], store=sent["store_id"])
            if state != "SUCCESS":
                raise Refusal("10003" if state == "NOTPAY" else "ACQ.BUYER_BALANCE_NOT_ENOUGH")
            return {"code": "10000", **self._trade(self.orders[sent["out_trade_no"]])}
        gone = "USER_AGREEMENT_NOT_EXIST"
        code = sent.get("external_agreement_no") if sent.get("sign_scene") == SIGN_SCENE else None
        agreement = self._find("alipay", sent.get("agreement_no"), code, gone)
        if agreement["state"] != "signed":  # Alipay forgets a terminated agreement
            raise Refusal(gone)
        if call == "terminate":
            self._end(agreement, gone)
            return {"code": "10000"}
        if call == "move":
            self._check_date(agreement, sent["deduct_time"], _date(agreement["day"]))
            self.save_agreement({**agreement, "day": sent["deduct_time"]})
            return {"code": "10000", "agreement_no": agreement["id"], "deduct_time": sent["deduct_time"]}
        return {"code": "10000", "status": "NORMAL", "agreement_no": agreement["id"],
                "external_agreement_no": agreement["code"], "next_deduct_time": agreement["day"]}

    # Callbacks

    def agreement_callback(self, code, is_forged=False, **fields):
        """Returns (headers, body) of the callback about an agreement's state. `fields` are added or replaced."""
        agreement, now = self.agreements[code], self.now().strftime("%F %T")
        is_signed = agreement["state"] != "terminated"
        if agreement["gateway"] == "wechat":
            return XML, self._signed_xml({"change_type": "ADD" if is_signed else "DELETE", "contract_code": code,
                                          "contract_id": agreement["id"], "plan_id": agreement["template"],
                                          "operate_time": now, **fields}, is_forged)
        return alipay_callback(self.merchant_key if is_forged else self.key, {
            "notify_type": "dut_user_sign" if is_signed else "dut_user_unsign", "notify_time": now,
            "charset": "UTF-8" if is_signed else "GBK", "external_logon_id": "会员",
            "app_id": ALIPAY_APP, "external_agreement_no": code, "agreement_no": agreement["id"],
            "status": "NORMAL" if is_signed else "UNSIGN", "single_quota": bill_files.yuan(agreement["amount"]),
            **fields})

    def call_back_agreement(self, code, **options):
        """Send that callback once. Returns as post()."""
        return self.post(self.agreements[code]["notify_url"], *self.agreement_callback(code, **options))
