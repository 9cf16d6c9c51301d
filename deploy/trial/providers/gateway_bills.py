"""The test gateways' daily bills, which they write from their orders, and the calls that fetch them. Gateways inherits
this. Unlike the real ones, they also hand out the bill of a day that is not over. `bill_faults` has, by (gateway, day):

    creating  the bill is being made         cut      the download lacks its end
    absent    "no such bill", despite trade  changed  WeChat Pay's file is not the one whose hash it has signed
    forge     Alipay's "no such bill", signed with a wrong key
"""

import datetime
import gzip
import hashlib
import json
import secrets
import urllib.parse

import bill_files
from gateway_formats import CHINA, MERCHANTS

ALIPAY_BILL = "data.dataservice.bill.downloadurl.query"


class Bills:
    def __init__(self):
        super().__init__()
        self.bill_faults = {}
        self.other_lines = {}  # by (gateway, merchant): a list of bill_files.Line with a `day`, as from a QR stand
        self._downloads = {}

    def _lines(self, gateway, merchant):
        """At WeChat Pay, a service provider also gets its sub-merchants' lines. The times are those of the books."""
        yield from self.other_lines.get((gateway, merchant), ())
        for order in list(self.orders.values()):
            own, partner = order.get("merchant", MERCHANTS[gateway]), order.get("partner")
            if order["gateway"] != gateway or "paid_at" not in order or merchant not in (own, partner):
                continue
            moves = [("", order["amount"], order["paid_at"]),
                     *((number, -amount, at) for number, (amount, at) in order["refunds"].copy().items())]
            if "reversed_at" in order:
                moves.append((bill_files.REVERSED, -order["amount"], order["reversed_at"]))
            for refund_no, amount, at in moves:
                day, clock = datetime.datetime.fromtimestamp(at, CHINA).strftime("%F %T").split()
                yield bill_files.Line(clock, order["store"], order["transaction"], order["number"], amount,
                                      0 if refund_no else order["coupon"], 0, refund_no, day, own if partner else None)

    def bill_days(self, gateway, merchant=None):
        return sorted({line.day for line in self._lines(gateway, merchant or MERCHANTS[gateway])})

    def bill(self, gateway, day, merchant=None, partner=None):
        """The file that the merchant downloads."""
        merchant = merchant or MERCHANTS[gateway]
        lines = [line for line in self._lines(gateway, merchant) if line.day == day]
        if partner not in (None, merchant):
            lines = [line._replace(merchant=merchant) for line in lines]
        text = getattr(bill_files, gateway)(partner or merchant, day, lines)
        return bill_files.alipay_zip(text) if gateway == "alipay" else text.encode()

    def _offer_download(self, content, fault):
        token = secrets.token_hex(16)
        self._downloads[token] = content[:len(content) // 2] if fault == "cut" else content
        return token

    def _download(self, token):
        content = self._downloads.pop(token, None)
        return (200, {"Content-Type": "application/octet-stream"}, content) if content else (404, {}, "")

    def _wechat_bill(self, signer, target):
        path, _, query = target.partition("?")
        sent = dict(urllib.parse.parse_qsl(query))
        if path == "/v3/billdownload/file":
            return self._download(sent["token"])
        day, merchant = sent["bill_date"], sent.get("sub_mchid", signer)
        fault = self.bill_faults.get(("wechat", day))
        if fault == "creating":
            answer = {"code": "STATEMENT_CREATING", "message": "账单生成中"}
        elif fault == "absent" or day not in self.bill_days("wechat", merchant):
            answer = {"code": "NO_STATEMENT_EXIST", "message": "账单文件不存在"}
        else:
            content = self.bill("wechat", day, merchant, signer)
            file = content.replace(b"OTHERS", b"CMB_DEBIT") if fault == "changed" else content
            token = self._offer_download(gzip.compress(file, 1) if sent.get("tar_type") == "GZIP" else file, fault)
            answer = {"hash_type": "SHA1", "hash_value": hashlib.sha1(content).hexdigest(),
                      "download_url": f"{self.url}/v3/billdownload/file?token={token}"}
        text = json.dumps(answer, ensure_ascii=False)
        return 400 if "code" in answer else 200, self._wechat_headers(text, self.key, self.now()), text

    def _alipay_bill(self, merchant, sent):
        day = sent["bill_date"]
        fault = self.bill_faults.get(("alipay", day))
        if fault == "forge":
            return self._alipay_response(ALIPAY_BILL, {"code": "40004", "sub_code": "NO_BILL_DATA"}, self.merchant_key)
        if fault in ("creating", "absent") or day not in self.bill_days("alipay", merchant):
            return self._alipay_error(ALIPAY_BILL, "40004", "isp.bill_not_exist", "账单不存在")
        token = self._offer_download(self.bill("alipay", day, merchant), fault)
        answer = {"code": "10000", "bill_download_url": f"{self.url}/downloadBillFile.resource?token={token}"}
        return self._alipay_response(ALIPAY_BILL, answer, self.key)
