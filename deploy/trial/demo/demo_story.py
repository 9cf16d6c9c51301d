"""What happens in deploy/demo while the tills work.

The demo prints a line only after it has checked that the line is true. If it never becomes true, the demo fails."""

import os
import time

from cluster import TOP
from demo_region import Region
from text import ChainError, money, tr
from web import call, wait_until

FIRST_RULES = os.path.join(TOP, "deploy/examples/rules/demo-first.json")
SECOND_RULES = os.path.join(TOP, "deploy/examples/rules/demo-second.json")
BOUND_SECONDS = 60  # to wait for what should happen soon
CARD, REGULAR, VIP = "6001", "6002", "6003"
PAID, FIRST, WANTED = 50000, 3000, 30000
BONUS = 5000  # for PAID, by FIRST_RULES
TEA = {"sku": "TEA", "qty": 1000, "amount": 12000}
UNITS = ("principal", "bonus", "points")


class Tills:
    """The story's own customers. Keeps the balances reported to the tills, for the proof."""

    def __init__(self, chain):
        self.chain = chain
        self.counts = {"topup": 0, "spend": 0, "refused": 0}
        self.reported = {}  # card_no: [principal, bonus, points]

    def _call(self, store, path, body):
        node = self.chain.store(store)
        return call(f"{node['url']}/v1/{path}", "POST", node["token"], body, timeout=20)

    def _done(self, store, path, body):
        status, _, answer = self._call(store, path, body)
        if status != 201:
            raise ChainError(f"{store}: {path}: {answer}")
        return answer

    def _order(self):
        return f"story-{sum(self.counts.values())}"

    def _note(self, card, answer, sign, points):
        reported = self.reported[card]
        for i, unit in enumerate(UNITS):
            reported[i] += sign * answer[unit]
        reported[2] += points

    def open(self, store, card, account_type="default"):
        """Issue a card."""
        self._done(store, "cards", {"card_no": card, "account_type": account_type})
        self.reported[card] = [0, 0, 0]

    def top_up(self, store, card, paid):
        """Pay money in. Returns the answer."""
        answer = self._done(store, "top-ups", {"order_no": self._order(), "card_no": card,
                                               "paid": paid, "tender": "cash"})
        self.counts["topup"] += 1
        self._note(card, answer["gives"], 1, 0)
        return answer

    def is_known(self, store, card):
        """Whether the store finds the card, by itself or at HQ."""
        return bool(self._call(store, "cards/search", {"card_no": card})[2].get("accounts"))

    def held(self, store, card):
        """How much of the card's money the store holds."""
        return self._call(store, "cards/search", {"card_no": card})[2]["accounts"][0]["available_here"]["principal"]

    def buy(self, store, card, amount):
        """Try to pay with the card. Returns None, or the error with which it was refused."""
        status, _, answer = self._call(store, "sales", {"order_no": self._order(), "card_no": card,
                                                        "amount": amount})
        if status == 422:
            self.counts["refused"] += 1
            return answer["error"]
        if status != 201:
            raise ChainError(f"{store}: sales: {answer}")
        self.counts["spend"] += 1
        self._note(card, answer["paid_from"], -1, answer["points_earned"])
        return None

    def buy_tea(self, store, card, expected):
        """Buy tea, which the rules must price as expected. Returns, as texts, the member's price,
        what the promotion took off, and what was paid."""
        answer = self._done(store, "sales", {"order_no": self._order(), "card_no": card,
                                             "lines": [TEA], "expected_payable": expected})
        self.counts["spend"] += 1
        self._note(card, answer["paid_from"], -1, answer["points_earned"])
        selling = answer["lines"][0]["selling"]
        return money(selling), money(selling - answer["payable"]), money(answer["payable"])

    def buy_soon(self, store, card, amount):
        """Pay with money that other stores hold. Returns how many ms the till waited. On a busy
        machine this may need more than one try."""
        def attempt():
            began = time.monotonic()
            return self.buy(store, card, amount) is None and (time.monotonic() - began) * 1000

        waited = wait_until(attempt, BOUND_SECONDS)
        if not waited:
            raise ChainError(tr(f"{store} did not get the money of card {card}",
                                f"{store} 始终未能取得卡 {card} 的余额"))
        return waited


class Story:
    """The acts of the story, each at its time."""

    def __init__(self, chain, report, seconds):
        self.chain = chain
        self.report = report  # (english, chinese)
        self.seconds = seconds
        self.began = time.monotonic()
        self.tills = Tills(chain)
        self.cuts = self.kills = 0
        stores = [s["store"] for s in chain.stores()]
        self.relay = self._pick_relay()
        region = [s["store"] for s in chain.stores() if s["region"] == self.relay["region"]]
        # Later these two stores can't reach each other, and `holding` has the card's money.
        self.asking = region[-1]
        self.holding = next((s for s in [*region, *stores] if s != self.asking), None)
        self.killed = region[0]  # a regular customer buys there, whatever happens
        self.topping_up = next((s for s in stores if s != self.killed), self.killed)  # and tops up there

    def _pick_relay(self):
        """The last region with two stores, if there is one."""
        relays = self.chain.state["relays"]
        sizes = [sum(s["region"] == r["region"] for s in self.chain.stores()) for r in relays]
        return next((r for r, n in reversed(list(zip(relays, sizes))) if n > 1), relays[-1])

    def _pause(self, part):
        """Wait until this part of the whole time is over. A busy machine may be late already."""
        time.sleep(max(0, self.began + part * self.seconds - time.monotonic()))

    def _expect(self, condition, english, chinese):
        """Wait until the condition is true, which it must become. Returns its value."""
        value = wait_until(condition, BOUND_SECONDS)
        if not value:
            raise ChainError(tr(f"did not happen within {BOUND_SECONDS} s: {english}",
                                f"{BOUND_SECONDS} 秒后仍未实现：{chinese}"))
        return value

    def play(self):
        """All acts, in order."""
        n, regions = len(self.chain.stores()), len(self.chain.state["relays"])
        stores = "A store is" if n == 1 else f"{n} stores are" if regions == 1 else \
            f"{n} stores in {regions} regions are"
        self.report(f"{stores} open: customers top up, buy and return goods.",
                    f"{n} 家门店开门营业（{regions} 个区域）：顾客充值、消费、退款。")
        self.tills.open(self.killed, REGULAR)
        self._pause(0.1)
        if self.holding:
            self.pay_elsewhere()
        self.top_up_elsewhere()
        self._pause(0.2)
        before = self.cut()
        self._pause(0.34)
        self.sell_on(before)
        self._pause(0.4)
        if self.holding:
            self.spend_twice()
        else:
            self.report("One card in two stores at once is left out: there is only one store.",
                        "仅一家门店，略过“一卡两店”一幕。")
        self._pause(0.54)
        self.kill()
        self._pause(0.68)
        self.heal()
        self._pause(0.8)
        self.change_rules()
        self._pause(0.9)
        self.change_prices()

    def pay_elsewhere(self):
        """A card's money comes to the store that needs it."""
        self.tills.open(self.holding, CARD)
        self.tills.top_up(self.holding, CARD, PAID)
        waited = self.tills.buy_soon(self.asking, CARD, FIRST)
        self.report(f"A card is topped up with {money(PAID)} in {self.holding} and pays "
                    f"{money(FIRST)} in {self.asking}: its money arrived in {waited:.0f} ms.",
                    f"顾客在 {self.holding} 充值 {money(PAID)} 元，到 {self.asking} 消费 {money(FIRST)} 元："
                    f"余额 {waited:.0f} 毫秒后到店。")

    def top_up_elsewhere(self):
        """The regular customer's money comes to their usual store before they do."""
        self._expect(lambda: self.tills.is_known(self.topping_up, REGULAR),
                     f"{self.topping_up} finds card {REGULAR}", f"{self.topping_up} 查到卡 {REGULAR}")
        self.tills.top_up(self.topping_up, REGULAR, PAID)
        self._expect(lambda: self.tills.held(self.killed, REGULAR),
                     f"{self.killed} is refilled", f"余额补拨到 {self.killed}")

    def cut(self):
        """Break the region's link to HQ. Returns the region as it is then."""
        number = self.relay["region"]
        self.chain.cut(self.relay, "reset")
        self.cuts += 1
        self._expect(lambda: not Region(self.relay).is_hq_reached,
                     f"region {number} is offline", f"区域 {number} 离线")
        self.report(f"Region {number} loses its link to HQ. Its stores keep selling.",
                    f"区域 {number} 与总部断线，门店照常营业。", "trouble")
        return Region(self.relay)

    def sell_on(self, before):
        """Check that the region has sold since it went offline, and keeps what it cannot send."""
        number = self.relay["region"]
        self.buy_here()
        self.report(f"A regular of {self.killed} pays {money(FIRST)} there, offline, with money that was topped up in "
                    f"{self.topping_up}.",
                    f"{self.killed} 的常客离线消费 {money(FIRST)} 元，用的是在 {self.topping_up} 充的钱。", "good")

        def sold():
            now = Region(self.relay)
            grown = now.sums["unsent"] > 0 and \
                now.sums["sale_count"] > before.sums["sale_count"]
            return grown and not now.is_hq_reached and now

        now = self._expect(sold, f"region {number} sells while offline", f"区域 {number} 离线期间营业")
        sales = now.sums["sale_count"] - before.sums["sale_count"]
        self.report(f"{sales:,} sales later region {number} is still offline; "
                    f"{now.sums['unsent']:,} entries wait to be sent.",
                    f"离线期间，区域 {number} 又成交 {sales:,} 笔，{now.sums['unsent']:,} 条流水待上传。")

    def buy_here(self):
        """The regular customer buys."""
        error = self.tills.buy(self.killed, REGULAR, FIRST)
        if error is not None:
            raise ChainError(f"{self.killed}: {REGULAR}: {error}")

    def spend_twice(self):
        """One account in two stores that can't reach each other: one is refused."""
        error = self.tills.buy(self.asking, CARD, WANTED)
        if error is None or error["code"] != "insufficient_here":
            raise ChainError(f"{self.asking}: {CARD}: {error}")
        self.report(f"The same card in two stores that can't reach each other: {self.asking} is asked "
                    f"for {money(WANTED)} and refuses. “{error['message']['en']}”",
                    f"还是那张卡，两家店此时互不相通：{self.asking} 要收 {money(WANTED)} 元，被拒："
                    f"“{error['message']['zh']}”", "refused")
        error = self.tills.buy(self.holding, CARD, WANTED)
        if error is not None:
            raise ChainError(f"{self.holding}: {CARD}: {error}")
        self.report(f"{self.holding} has the money and takes the {money(WANTED)}. Nothing is spent "
                    "twice.",
                    f"余额在 {self.holding}，由它收下 {money(WANTED)} 元。同一笔钱不会花两次。")

    def kill(self):
        """Kill a store's agent and start it again: it must still have every entry it confirmed."""
        store = self.chain.store(self.killed)
        before = self._entries()
        self.chain.kill(store)
        self.kills += 1
        self.report(f"kill -9 for the agent of {self.killed}, in the middle of its sales.",
                    f"营业中强制终止（kill -9）{self.killed} 的门店程序。", "trouble")
        self._pause(0.6)
        began = time.monotonic()
        self.chain.start(store)
        self.buy_here()
        took = (time.monotonic() - began) * 1000
        after = self._entries()
        if after < before:
            raise ChainError(f"{self.killed}: {after} < {before}")
        self.report(f"{self.killed} sells again {took:.0f} ms after its start. All its {after:,} "
                    "entries are there.",
                    f"{self.killed} 启动后 {took:.0f} 毫秒恢复营业，{after:,} 条流水一条不少。", "good")

    def _entries(self):
        """How many entries the store's journal has."""
        return self._expect(lambda: self.chain.health(self.chain.store(self.killed)),
                            f"{self.killed} answers", f"{self.killed} 应答")["seq"]["stored"]

    def heal(self):
        """Restore the link, and wait until all that waited is in the books."""
        number = self.relay["region"]
        waiting = Region(self.relay).sums["unsent"]
        ends = self._spooled("spooled_seq")
        began = time.monotonic()
        self.chain.heal(self.relay)

        def is_drained():
            booked = self._spooled("booked_seq")
            return all(booked[store] >= end for store, end in ends.items())

        self._expect(is_drained, f"all entries of region {number} are booked", f"区域 {number} 上传完毕")
        took = time.monotonic() - began
        self.report(f"Region {number} is online again. After {took:.1f} s the {waiting:,} entries "
                    "that waited are in the books.",
                    f"区域 {number} 恢复联网，积压的 {waiting:,} 条流水 {took:.1f} 秒内全部入账。", "good")
        if self.holding:
            rest = PAID - FIRST - WANTED
            self.tills.buy_soon(self.asking, CARD, rest)
            self.report(f"Now {self.asking} can take the card's last {money(rest)}.",
                        f"{self.asking} 现在可以收下卡里最后的 {money(rest)} 元。")

    def _spooled(self, which):
        """{store: a position} of the region's stores, as their relay knows it."""
        answer = call(f"{self.relay['url']}/v1/health", token=self.relay["token"])[2]
        return {store["store"]: store[which] for store in answer["stores"]}

    def _publish(self, path):
        """Publish rules, and wait until every store has them. Returns how many seconds that took."""
        began = time.monotonic()
        version = self.chain.publish_rules(path)
        stores = self.chain.stores()

        def is_everywhere():
            return all(health is not None and health["rules_version"] >= version
                       for health in map(self.chain.health, stores))

        self._expect(is_everywhere, f"rules {version} are in every store", f"规则 {version} 到达所有门店")
        return time.monotonic() - began

    def change_rules(self):
        """Publish new rules. They must reach every store, and apply to the next customer."""
        took, n = self._publish(FIRST_RULES), len(self.chain.stores())
        self.report("HQ publishes a bonus, a tier, a member price and 20 off from 100 on. "
                    f"In use in {n} of {n} stores after {took:.1f} s.",
                    f"总部发布新规则：充值赠送、金卡等级、会员价、满100减20。{took:.1f} 秒后 {n} 家门店全部生效。")
        store = self.chain.stores()[0]["store"]
        self.tills.open(store, VIP, "vip")
        gives = self.tills.top_up(store, VIP, PAID)["gives"]
        if (gives["bonus"], gives.get("tier")) != (BONUS, "gold"):
            raise ChainError(f"{store}: {VIP}: {gives}")
        self.report(f"A VIP in {store} pays in {money(PAID)}, has {money(PAID + BONUS)}, and is a gold "
                    "member at once.",
                    f"{store} 的一位贵宾充值 {money(PAID)} 元，到账 {money(PAID + BONUS)} 元，当场升为金卡。")
        selling, off, paid = self.tills.buy_tea(store, VIP, 8800)
        self.report(f"The VIP buys tea for {money(TEA['amount'])}: member price {selling}, {off} off, and "
                    f"the till takes {paid}.",
                    f"她买了一盒标价 {money(TEA['amount'])} 元的茶：会员价 {selling} 元，满减 {off} 元，实付 {paid} 元。")

    def change_prices(self):
        """The same goods cost less at the same till, which was not touched."""
        took = self._publish(SECOND_RULES)
        selling, off, paid = self.tills.buy_tea(self.chain.stores()[0]["store"], VIP, 7000)
        self.report(f"HQ changes the offers. {took:.1f} s later the same tea: member price "
                    f"{selling}, {off} off, and the till takes {paid}.",
                    f"总部调整优惠。{took:.1f} 秒后再买同一盒茶：会员价 {selling} 元，满减 {off} 元，实付 {paid} 元。", "good")
