"""What the tests of online orders share: a chain with the member's page, a café's catalog, and ordering on."""

import html
import json
import pathlib
import re

from harness import wait_until
from member_page import RULES, PageCase, Visitor

ALWAYS, NEVER = [0, 1440] * 7, [0, 0] * 7
CATALOG = """sku,name,name_en,category,category_name,category_name_en,price_yuan,online,lead_hours,points,stocked,\
option_group,option_for,options,stores
LATTE,拿铁,Latte,coffee,咖啡,Coffee,24,yes
AMERICANO,美式咖啡,Americano,coffee,,,18,yes,,300
COLD,冷萃,Cold brew,coffee,,,26,yes,,,,,,ICED;L;M
HOUSE,每日咖啡,House coffee,coffee,,,3
CROISSANT,黄油可颂,Croissant,bread,面包,Bread,12,yes,,200
TART,葡式蛋挞,Egg tart,bread,,,6.5,yes,,150
TOAST,牛乳吐司,Milk toast,bread,,,22,yes,,,yes
CAKE,生日蛋糕,Birthday cake,cakes,蛋糕预订,Cakes,198,yes,24
BAG,帆布袋,Canvas bag,retail,零售,Retail,29,yes,,600
MUG,随行杯,Travel mug,retail,,,59,yes,,,,,,,0101
M,中杯,Regular,,,,0,,,,,杯型,coffee
L,大杯,Large,,,,4,,,,,杯型,coffee
HOT,热,Hot,,,,0,,,,,温度,coffee
ICED,冰,Iced,,,,0,,,,,温度,coffee
OAT,换燕麦奶,Oat milk,,,,3,,,,,,coffee
SHOT,加浓缩,Extra shot,,,,4,,,,,,coffee
"""
COUNTER = {"catalog": "catalog.csv", "day_prices": [{"category": "bread", "min_percent": 50, "max_percent": 100}]}


class Customer:
    """Uses the menu's links and forms as an English visitor without scripts does."""

    def __init__(self, visitor):
        self.visitor = visitor

    def menu(self, category=None):
        page = self.visitor.get("/menu")
        return self.visitor.get(page.link(category)) if category else page

    def article(self, name):
        """The article's page."""
        for path in re.findall(r'href="(/menu\?kind=\w+)"', self.menu().html):
            page = self.visitor.get(path)
            if f">{name}</a></b>" in page.html or f">{name}</a> <span" in page.html:
                return self.visitor.get(re.search(f'href="(/article[^"]*)">{name}<', page.html)[1])
        raise AssertionError(f"the menu lacks {name}")

    @staticmethod
    def options(page):
        """{name: (field, value, whether it is preset)} of an article's page."""
        return {html.unescape(name): (field, value, "checked" in rest) for field, value, rest, name in re.findall(
            r'name=(option\d+) value="(\w+)"([^>]*)><span>(.*?)(?: \+¥[\d.]+| sold out)?</span>', page.html)}

    def add(self, name, *options, qty=1):
        """Add an article with its presets, as far as `options` do not replace them. Returns the next page."""
        page = self.article(name)
        offered = self.options(page)
        fields = {field: value for field, value, is_preset in offered.values() if is_preset}
        for field, value, _ in map(offered.get, options):
            fields[field if f"type=radio name={field} " in page.html else field + value] = value
        return self.visitor.post("/cart", add=page.values("add")[0], back=page.values("back")[0], qty=qty, **fields)

    def cart(self):
        """(amount, pieces) as the menu's bar has them, or None."""
        found = re.search(r"(¥[\d.,]+) (\d+) in your bag", self.menu().text)
        return found and (found[1], int(found[2]))


class OrderingCase(PageCase):
    """Each store is always open, takes orders, and has the employee 1, who has all rights."""

    catalog, rules = CATALOG, RULES

    @classmethod
    def setUpClass(cls):
        super().setUpClass()
        cls.publish_catalog(cls.catalog)
        for store in cls.chain.stores():
            if store["store"] != "ONLINE":
                cls.start_ordering(store["store"])
        cls.chain.wait_at_rest()

    def setUp(self):
        """trib-crm keeps the true time, as the stores do."""

    @classmethod
    def publish_catalog(cls, catalog):
        """Publish it with `rules`, and wait until HQ has its articles."""
        folder = pathlib.Path(cls.chain.dir)
        (folder / "catalog.csv").write_text(catalog, "utf-8")
        (folder / "rules.json").write_text(json.dumps({**cls.rules, "counter": COUNTER}), "ascii")
        version = cls.chain.publish_rules(str(folder / "rules.json"))
        wait_until(lambda: cls.chain.sql(f"SELECT 1 FROM trib.article_version WHERE version = {version}"))

    @classmethod
    def change_store(cls, store, what, **fields):
        """POST /v1/stores/STORE/WHAT, which must succeed. Returns the answer."""
        status, answer = cls.call("POST", f"/v1/stores/{store}/{what}", {**fields, "reason": "a test"})
        assert status < 300, answer
        return answer

    @classmethod
    def start_ordering(cls, store):
        cls.change_store(store, "settings", hours=ALWAYS, name=f"西湖店{store}", name_en=f"West Lake {store}")
        cls.chain.tribctl("staff", "add", store, "1", "--name", "王芳", "--rights", "all", "--reason", "a test")
        cls.change_store(store, "ordering", is_on=True)

    def customer(self, member=None, store="0101"):
        """A guest, or this member, who has opened a store's menu."""
        visitor = self.sign_in(member) if member else Visitor(self.public)
        wait_until(lambda: visitor.get(f"/menu?store={store}").path.startswith("/menu?"))
        return Customer(visitor)

    def stock(self, action, sku, store="0101", **line):
        """Record a count, a price, `off_sale` and so on. The menu shows it a few seconds later."""
        self.till("/v1/stock", {"action": action, "lines": [{"sku": sku, **line}]}, store)
