"""The test gateways' accounts, and the formats and signatures of their messages."""

import base64
import datetime
import hashlib
import hmac
import re
import urllib.parse
from xml.etree import ElementTree

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import padding

MERCHANTS = {"wechat": "1900000109", "alipay": "2088000000000109"}
ALIPAY_APP = "2021000000000001"
CHINA = datetime.timezone(datetime.timedelta(hours=8))
RSA2 = (padding.PKCS1v15(), hashes.SHA256())
XML = {"Content-Type": "text/xml"}


def sign_rsa(key, text, charset="utf-8"):
    return base64.b64encode(key.sign(text.encode(charset), *RSA2)).decode()


def joined(fields, *left_out):
    return "&".join(f"{name}={value}" for name, value in sorted(fields.items()) if name not in left_out)


def fen(yuan):
    return int(re.fullmatch(r"\d+\.\d\d", yuan)[0].replace(".", ""))


def alipay_callback(key, fields):
    """Returns (headers, body)."""
    charset = fields.get("charset", "utf-8")
    signed = {**fields, "sign_type": "RSA2", "sign": sign_rsa(key, joined(fields), charset)}
    return ({"Content-Type": f"application/x-www-form-urlencoded; charset={charset}"},
            urllib.parse.urlencode(signed, encoding=charset))


def sign_v2(key, fields, is_hmac=False):
    text = f"{joined({name: value for name, value in fields.items() if value != ''}, 'sign')}&key={key}".encode()
    return (hmac.new(key.encode(), text, "sha256") if is_hmac else hashlib.md5(text)).hexdigest().upper()


def write_xml(fields):
    return "<xml>\n" + "".join(f"<{name}><![CDATA[{value}]]></{name}>\n" for name, value in fields.items()) + "</xml>"


def read_xml(text):
    return {field.tag: field.text or "" for field in ElementTree.fromstring(text)}
