"""Turns store payments on in a trial chain. It writes what an approved form would, so it needs no second user."""

import json
import os
import pathlib
import tempfile

from gateway_formats import MERCHANTS

FORMS = {"wechat": "wechat_pay", "alipay": "alipay"}
KEY_FILES = {"private_key": ".key", "public_key": ".pub", "v3_key": "_v3.key"}


def form_values(gateways, gateway, number=None):
    """Return what a user enters into the form of a merchant that has its own keys."""
    form, settings = FORMS[gateway], gateways.settings()
    names = [f"{form}_{name}" for name in ("url", "app_id", "serial", "key_id")]
    with tempfile.TemporaryDirectory() as folder:
        gateways.write_keys(folder)
        files = {f"{form}_{name}": pathlib.Path(folder, form + ending) for name, ending in KEY_FILES.items()}
        keys = {name: path.read_text() for name, path in files.items() if path.exists()}
    return {f"{form}_merchant": number or MERCHANTS[gateway], **keys,
            **{name: settings[name] for name in names if name in settings}}


def sub_merchant_values(gateway, number):
    """Return what a user enters for a sub-merchant of the chain's merchant."""
    return {f"{FORMS[gateway]}_merchant": number, f"{FORMS[gateway]}_partner": MERCHANTS[gateway],
            **({"alipay_auth_token": f"token-{number}"} if gateway == "alipay" else {})}


def _save(chain, name, values):
    folder = os.path.join(chain.crm()["data"], "settings")
    os.makedirs(folder, 0o700, exist_ok=True)
    with tempfile.NamedTemporaryFile("w", dir=folder, prefix=".", delete=False) as f:
        json.dump({"version": 1, "values": values}, f)
    os.rename(f.name, os.path.join(folder, name))


def collect_in_stores(chain, gateways, entities=None, numbers=None, is_sub=False):
    """Let the stores of these legal entities, or of all, collect with the chain's merchants, or with `numbers`."""
    listed = "ARRAY(SELECT DISTINCT entity FROM trib.store)" if entities is None else f"ARRAY{list(entities)}::text[]"
    for gateway, number in (numbers or MERCHANTS).items():
        is_own = number == MERCHANTS[gateway]
        if not is_own:
            _save(chain, f"{FORMS[gateway]}-{number}",
                  sub_merchant_values(gateway, number) if is_sub else form_values(gateways, gateway, number))
        chain.sql(f"SELECT trib.set_collecting('{gateway}', '{number}', {listed}, {is_own})")
