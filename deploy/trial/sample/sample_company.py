"""The sample chain's company, a bakery with cafés: its stores, staff, catalogue and offers.

A text is a pair (English, Chinese). Stores, regions, articles and offers get both names, and have codes as a real
chain's do. The books keep only one text of everything else, so the locale chooses it."""

import base64
import collections
import csv
import datetime
import io
import pathlib

from text import tr

NAME = ("Qinghe Bakery", "青禾烘焙")
LOGO = """<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">
<path fill="#fcf0d4" d="M0 0h32v32H0z"/>
<path fill="#1f6b4f" d="M16 4q4 5 0 9-4-4 0-9M9 11q7 1 7 8-7-1-7-8M23 11q-7 1-7 8 7-1 7-8
  M9 18q7 1 7 8-7-1-7-8M23 18q-7 1-7 8 7-1 7-8M15.4 12h1.2v17h-1.2z"/>
</svg>"""
TERMS = ("""1. The card is valid in all stores of Qinghe Bakery.
2. What you have paid in does not expire. Bonus and points expire on the days that your page shows.
3. You can have what is left of a top-up refunded. Bonus is not paid out.
4. If you lose your card or phone, block the card on this page or in any store.
These terms are only a sample.""", """一、本卡在青禾烘焙所有门店通用。
二、充值本金长期有效；赠送金和积分的有效期以会员中心显示为准。
三、未用完的充值可申请退款，赠送金不予退还。
四、会员卡或手机遗失的，请在会员中心或任一门店挂失。
本章程仅为示例。""")
ZONE = datetime.timezone(datetime.timedelta(hours=8))  # of HQ and all stores

Entity = collections.namedtuple("Entity", "name wechat alipay")  # with its merchant numbers
OWN = Entity(("Qinghe Foods Hangzhou", "杭州青禾食品有限公司"), "1900000101", "2088100000000101")
FRANCHISEE = Entity(("Suzhou Hexiang Catering", "苏州禾香餐饮有限公司"), "1900000201", "2088100000000201")
ENTITIES = (OWN, FRANCHISEE)
REGIONS = {1: ("Hangzhou", "杭州"), 2: ("Suzhou", "苏州")}

# How many customers come in each hour from 00:00 on, and on each day from Monday on, relative to each other.
DOWNTOWN = (0, 0, 0, 0, 0, 0, 0, 2, 5, 5, 6, 8, 10, 8, 8, 10, 9, 9, 11, 10, 7, 3, 0, 0)
BUSINESS_PARK = (0, 0, 0, 0, 0, 0, 0, 6, 16, 10, 5, 7, 13, 10, 6, 8, 5, 6, 7, 4, 2, 0, 0, 0)
ALL_NIGHT = (2, 1, 1, 1, 1, 2, 6, 10, 11, 8, 7, 8, 9, 7, 6, 6, 7, 9, 10, 8, 6, 5, 4, 3)
WEEK = (0.84, 0.88, 0.92, 0.94, 1.06, 1.22, 1.14)

Store = collections.namedtuple("Store", "code region name entity size hours phone cashiers")
STORES = (
    Store("0101", 1, ("West Lake", "西湖店"), OWN, 24, DOWNTOWN, "0571-5550 0101",
          (("Wang Fang", "王芳"), ("Li Na", "李娜"), ("Zhou Jie", "周杰"))),
    Store("0102", 1, ("Binjiang", "滨江店"), OWN, 18, BUSINESS_PARK, "0571-5550 0102",
          (("Chen Jing", "陈静"), ("Liu Yang", "刘洋"), ("Xu Min", "徐敏"))),
    Store("0103", 1, ("East Station", "东站店"), OWN, 15, ALL_NIGHT, "0571-5550 0103",
          (("Zhang Lei", "张磊"), ("Sun Li", "孙丽"), ("Ma Chao", "马超"))),
    Store("0201", 2, ("Guanqian Street", "观前街店"), FRANCHISEE, 19, DOWNTOWN, "0512-5550 0201",
          (("Zhao Lin", "赵琳"), ("Wu Hao", "吴昊"), ("Gu Yan", "顾燕"))),
    Store("0202", 2, ("Jinji Lake", "金鸡湖店"), FRANCHISEE, 14, BUSINESS_PARK, "0512-5550 0202",
          (("Huang Ting", "黄婷"), ("Zhu Wei", "朱伟"), ("Shen Yue", "沈悦"))),
    Store("0203", 2, ("Pingjiang Road", "平江路店"), FRANCHISEE, 10, DOWNTOWN, "0512-5550 0203",
          (("He Xin", "何欣"), ("Gao Peng", "高鹏"), ("Lu Qian", "陆倩"))),
)
STORE_OF = {store.code: store for store in STORES}

COFFEE, TEA, BREAD, CAKE, MEALS, RETAIL, OPTIONS = "C01", "C02", "C03", "C04", "C05", "C06", "C07"
CATEGORIES = {COFFEE: ("Coffee", "咖啡"), TEA: ("Tea", "茶饮"), BREAD: ("Bread", "面包"), CAKE: ("Cakes", "蛋糕"),
              MEALS: ("Light meals", "轻食"), RETAIL: ("Retail", "零售"), OPTIONS: ("Options", "做法加料")}
COST_PERCENT = {COFFEE: 28, TEA: 26, BREAD: 34, CAKE: 36, MEALS: 40, RETAIL: 50, OPTIONS: 30}  # of an article's price
LATTE, CHEESECAKE, COFFEE_BEANS, COOKIE_TIN, TRAVEL_MUG = "100212", "100503", "100701", "100715", "100731"
Article = collections.namedtuple("Article", "sku name category price popularity")
CATALOGUE = (
    Article("100201", ("Americano", "美式咖啡"), COFFEE, 1800, 12),
    Article(LATTE, ("Latte", "拿铁"), COFFEE, 2400, 16),
    Article("100231", ("Coconut latte", "生椰拿铁"), COFFEE, 2600, 10),
    Article("100304", ("Longjing milk tea", "龙井奶茶"), TEA, 1900, 9),
    Article("100311", ("Osmanthus oolong", "桂花乌龙"), TEA, 1600, 6),
    Article("100326", ("Lemon tea", "手打柠檬茶"), TEA, 1700, 5),
    Article("100402", ("Croissant", "黄油可颂"), BREAD, 1200, 14),
    Article("100417", ("Milk toast", "牛乳吐司"), BREAD, 2200, 9),
    Article("100423", ("Red bean bun", "红豆包"), BREAD, 850, 8),
    Article("100438", ("Egg tart", "葡式蛋挞"), BREAD, 650, 11),
    Article(CHEESECAKE, ("Cheesecake", "芝士蛋糕"), CAKE, 2800, 6),
    Article("100508", ("Tiramisu", "提拉米苏"), CAKE, 3200, 5),
    Article("100512", ("Birthday cake", "生日蛋糕"), CAKE, 19800, 1),
    Article("100605", ("Chicken sandwich", "鸡肉三明治"), MEALS, 2300, 7),
    Article("100614", ("Quinoa salad", "藜麦沙拉"), MEALS, 3200, 3),
    Article(COFFEE_BEANS, ("Coffee beans", "咖啡豆"), RETAIL, 8800, 1),
    Article(COOKIE_TIN, ("Cookie tin", "曲奇礼盒"), RETAIL, 6800, 1),
)
LARGE, LESS_ICE, OAT_MILK, LOOSE_COOKIES = "100822", "100801", "100811", "100451"
SIZE, ICE, SUGAR, DRINKS = ("Size", "杯型"), ("Temperature", "温度"), ("Sugar", "甜度"), f"{COFFEE};{TEA}"
# (SKU, name, surcharge, group, categories). The first option of a group is its preset, and a topping has no group.
CHOICES = (
    ("100821", ("Regular", "中杯"), 0, SIZE, DRINKS), (LARGE, ("Large", "大杯"), 300, SIZE, DRINKS),
    ("100803", ("Hot", "热"), 0, ICE, DRINKS), ("100804", ("Iced", "冰"), 0, ICE, DRINKS),
    (LESS_ICE, ("Less ice", "少冰"), 0, ICE, DRINKS),
    ("100805", ("Normal sugar", "标准糖"), 0, SUGAR, TEA), ("100802", ("Less sugar", "三分糖"), 0, SUGAR, TEA),
    (OAT_MILK, ("Oat milk", "换燕麦奶"), 300, None, COFFEE), ("100812", ("Coconut jelly", "椰果"), 200, None, TEA),
)
# Lemon tea is never hot, and the house coffee has no options.
OWN_OPTIONS = {"100326": f"100821;{LARGE};100804;{LESS_ICE};100805;100802;100812", "100240": "-"}
DESCRIPTIONS = {LATTE: ("Double espresso with fresh milk", "双份浓缩，配当日鲜奶"),
                "100304": ("Longjing tea from the West Lake", "西湖龙井现泡"),
                "100402": ("Baked every morning", "每天清晨现烤"), "100512": ("8 inches, serves six", "8 寸，约六人份")}
HOUSE_COFFEE = "100240"  # a monthly membership includes it
COOKIES_LABEL = "261000103360003508"  # 350 g of the loose cookies, whose number in the scale is 10001
PRIZE, PRIZE_POINTS = "100722", 600
GIFTS = {"100438": 150, "100402": 200, "100201": 300}  # further articles for points
LEAD_HOURS = {"100512": 24}
SILVER, GOLD = "tier-4k7q", "tier-m2xd"
COUPON = "promotion-h3vn"
COUNTED_COUPON, COUPON_CODE = "promotion-w8ce", "HELLO5"
# By example campaign: its coupon's rule, its names, and what the coupon takes off.
PROMISES = {"welcome": ("promotion-j5rb", ("Welcome coupon", "新客见面礼"), {"min": 3000, "value": 500}),
            "referral": ("promotion-f7ux", ("Bring a friend", "带朋友来"), {"min": 5000, "value": 1000})}
LATTES, LATTES_NAME, LATTES_USES, LATTES_PRICE = "package-t5ra", ("Ten lattes", "拿铁 10 杯卡"), 10, 19900
GOLD_MONTH, GOLD_YEAR = "gold-month", "gold-year"
WINBACK_BONUS = 2000
MIN_STOCK = 10
# The monthly budgets in fen for each member of the chain: of all stores together, and of HQ.
STORE_BUDGETS, HQ_BUDGETS = {"rent": 600, "wages": 1100, "utilities": 160}, {"rent": 60, "wages": 160}
OVER_BUDGET = ("0102", "utilities")

SURNAMES = tuple(zip("Wang Li Zhang Liu Chen Yang Huang Zhao Wu Zhou Xu Sun Ma Zhu Hu Guo Lin He Gao Shen".split(),
                     "王李张刘陈杨黄赵吴周徐孙马朱胡郭林何高沈"))
GIVEN_NAMES = tuple(zip("wei fang min jing lei jun yan tao ming hua yu xin hao ting jia ning chen yue lan bo".split(),
                        "伟芳敏静磊军燕涛明华雨欣浩婷佳宁晨悦兰博"))


def new_name(prng):
    """A member's name."""
    given = "".join(tr(*name) for name in prng.sample(GIVEN_NAMES, prng.choice((1, 2, 2))))
    surname = prng.choice(SURNAMES)
    return tr(f"{surname[0]} {given.capitalize()}", surname[1] + given)


def consent_of(member):
    """The member's consent to marketing as the API takes it, or None."""
    return {"text": tr("Offers by SMS and mail", "同意通过短信和邮件接收优惠信息")} if member["consents"] else None


def barcode(n):
    """An EAN-13 of the range that stores use for their own articles."""
    digits = f"200000000{n:03}"
    return digits + str(-sum(int(digit) * (1, 3)[i % 2] for i, digit in enumerate(digits)) % 10)


def catalog_file():
    """The text of the catalog. Only the station sells mugs, and cakes to order have no price."""
    def row(sku, name, category, price, code="", points="", stores="", unit="", option_for="", group=None):
        is_stocked = category == RETAIL
        is_online = bool(price) and not unit and category != OPTIONS and sku != HOUSE_COFFEE
        yuan, cost = (f"{price * percent / 1e4:.2f}" if price else "" for percent in (100, COST_PERCENT[category]))
        return ",".join((sku, name[1], name[0], category, *reversed(CATEGORIES[category]), yuan, code,
                         "yes" * is_stocked, str(points), cost, stores, str(MIN_STOCK) * is_stocked, unit, option_for,
                         tr(*group) if group else "", OWN_OPTIONS.get(sku, ""), "yes" * is_online,
                         str(LEAD_HOURS.get(sku, ""))))

    rows = [row(a.sku, a.name, a.category, a.price, barcode(n), GIFTS.get(a.sku, ""))
            for n, a in enumerate(CATALOGUE, 1)]
    return "\n".join(("sku,name,name_en,category,category_name,category_name_en,price_yuan,barcodes,stocked,points,"
                      "cost_yuan,stores,min_stock,unit,option_for,option_group,options,online,lead_hours", *rows,
                      row(PRIZE, ("Canvas bag", "帆布袋"), RETAIL, 2900, barcode(len(rows) + 1), PRIZE_POINTS),
                      row(HOUSE_COFFEE, ("House coffee", "每日咖啡"), COFFEE, 300),
                      row("100590", ("Cake to order", "定制蛋糕"), CAKE, None),
                      row(LOOSE_COOKIES, ("Loose cookies", "散装曲奇"), BREAD, 9600, "10001", unit="kg"),
                      *(row(sku, name, OPTIONS, price, option_for=categories, group=group)
                        for sku, name, price, group, categories in CHOICES),
                      row(TRAVEL_MUG, ("Travel mug", "随行杯"), RETAIL, 5900, barcode(len(rows) + 2), stores="0103"),
                      ""))


def article_details():
    """The body of POST /v1/article-details for each article that is no option. Its picture has its English name."""
    for row in csv.DictReader(io.StringIO(catalog_file())):
        if row["category"] != OPTIONS:
            path = pathlib.Path(__file__).with_name("pictures") / (row["name_en"].lower().replace(" ", "-") + ".jpg")
            jpeg = base64.b64encode(path.read_bytes()).decode()
            yield {"sku": row["sku"], "small": jpeg, "large": jpeg,
                   "description": tr(*DESCRIPTIONS.get(row["sku"], ("", "")))}


def stocked_skus(code):
    """The articles of which a store keeps stock."""
    return [COFFEE_BEANS, COOKIE_TIN, PRIZE, *[TRAVEL_MUG] * (code == "0103")]


def named(rule_id, english, chinese, **terms):
    """A rule or a tier."""
    return {"id": rule_id, "name": chinese, "name_en": english, **terms}


def named_for_tills(rule_id, english, chinese, **terms):
    """A package or a plan. Tills get only its `name`, so the locale chooses that."""
    return named(rule_id, english, tr(english, chinese), **terms)


def first_rules(first_day, days):
    """The rule set with which the chain starts. Its opening offers begin on `first_day`, for a quarter of the days."""
    opening = {"starts_at": str(first_day), "ends_at": str(first_day + datetime.timedelta(days // 4))}
    return {
        "name": tr("Launch", "会员上线"),
        # No account may become idle during the history: its store would try to return it after each entry, in vain.
        "account_types": [{"name": "default", "idle_days": 365}],
        "tiers": [named(SILVER, "Silver", "银卡", reach={"top_up": 30000}, days=365),
                  named(GOLD, "Gold", "金卡", reach={"top_up": 100000}, days=365)],
        "counter": {"catalog": "catalog.csv", "cash_unit": 10, "free_off": 500, "local_price_max": 5000,
                    "day_prices": [{"category": category, "min_percent": 50, "max_percent": 100}
                                   for category in (BREAD, CAKE)],
                    "scale_codes": ["21IIIIIAAAAAC", "26IIIIIAAAAAWWWWWC"],
                    "footer": tr("See you again", "欢迎再次光临")},
        "packages": [named_for_tills(LATTES, *LATTES_NAME, uses=LATTES_USES, list=2400, price=LATTES_PRICE,
                                     valid_days=730, sku=LATTE)],
        "memberships": [named_for_tills(GOLD_MONTH, "Gold for a month", "金卡月卡", tier=GOLD, months=1, price=1500,
                                        includes=[{"sku": HOUSE_COFFEE, "per_day": 1}]),
                        named_for_tills(GOLD_YEAR, "Gold for a year", "金卡年卡", tier=GOLD, months=12, price=12800,
                                        min_price=9800)],
        "prices": [named("price-b7ns", "Silver: 5% off", "银卡 9.5 折", tiers=[SILVER], type="percentage", value=5),
                   named("price-g4tz", "Gold: 12% off", "金卡 8.8 折", tiers=[GOLD], type="percentage", value=12)],
        "promotions": [
            named("promotion-a2fk", "Launch: ¥10 off ¥60", "上线满 60 减 10", type="fixed",
                  steps=[{"min": 6000, "value": 1000}], bearer={"hq": 100}, **opening),
            named("promotion-e6dq", "Evening bread: 30% off", "晚间面包 7 折", type="percentage", value=30,
                  categories=[BREAD], stacks=True, walk_ins=True, when={"hours": ["19:00", "22:00"]}),
            named(COUPON, "Flyer: ¥8 off ¥50", "传单券满 50 减 8", group="coupon", type="fixed",
                  steps=[{"min": 5000, "value": 800}], bearer={"hq": 50}),
            named(COUNTED_COUPON, "Voucher: ¥5 off", "5 元代金券", group="coupon", type="fixed", value=500,
                  bearer={"hq": 100}, issue={"days": 30, "limit": 500, "per_member": 2, "code": COUPON_CODE}),
            *(named(rule, *names, group="coupon", type="fixed", steps=[step], bearer={"hq": 100}, issue={"days": 30})
              for rule, names, step in PROMISES.values())],
        "points": [named("point-n3ws", "A point for each yuan", "消费 1 元积 1 分", points=1, per=100),
                   named("point-d8hv", "Double points on member day", "会员日双倍积分", multiplier="2",
                         when={"month_days": [8, 18, 28]})],
        "points_pay": {"points": 100, "value": 200, "max_percent": 30},
        "points_expiry": {"days": 730},
        "top_ups": [
            named("top-up-r5ym", "Top-up bonus", "充值有礼", expires_days=365, bearer={"hq": 50, "issuer": 20},
                  steps=[{"paid": 20000, "bonus": 1500}, {"paid": 30000, "bonus": 3000},
                         {"paid": 50000, "bonus": 6000}, {"paid": 100000, "bonus": 15000}]),
            named("top-up-x9ku", "Extra bonus at launch", "上线加赠", steps=[{"paid": 20000, "bonus": 2000}],
                  stacks=True, expires_days=365, bearer={"hq": 100}, **opening)],
    }


def second_rules(first_day, days):
    """The first rule set with more offers: some that run, and one that begins a week after the history's end."""
    def in_days(n):
        return str(first_day + datetime.timedelta(days + n))

    rules = {**first_rules(first_day, days), "name": tr("New season", "当季活动")}
    rules["promotions"] += [
        named("promotion-s4gb", "Second coffee at half price", "咖啡第二杯半价", type="percentage", value=50, buy=1, get=1,
              categories=[COFFEE], ends_at=in_days(30), bearer={"hq": 30},
              budget={"amount": 100000, "every": "month"}),
        named("promotion-z7mp", "Weekend cakes: 15% off", "苏州周末蛋糕 8.5 折", type="percentage", value=15, regions=[2],
              categories=[CAKE], when={"weekdays": [6, 7]}),
        named("promotion-k2ue", "Members’ week: ¥20 off ¥100", "会员周满 100 减 20", type="fixed",
              steps=[{"min": 10000, "value": 2000}], starts_at=in_days(7), ends_at=in_days(13), bearer={"hq": 50})]
    return rules
