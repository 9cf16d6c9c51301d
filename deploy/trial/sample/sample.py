"""deploy/chain up --sample: a chain with some months of trade behind it. docs/internals/project/sample.md has the
design."""

import contextlib
import datetime
import itertools
import os
import time

import console
import inbox
import process
import sample_company as company
import sample_trade
from cluster import LAUNCH, ONLINE_STORE
from fake_time import FakeTimeChain
from merchants import collect_in_stores
from sample_company import REGIONS, STORE_OF, STORES
from sample_events import Events
from sample_staff import APPROVER, Staff, wait_for
from sample_till import Refused
from sample_trade import Trade, Visit, at
from text import say, tr

DAYS, WEEKS, MEMBERS, SEED = 60, 26, 1500, 1
STATE_FILE = "sample.json"
# The history ends so long before the true time. Otherwise the relays would agree with HQ's clock, and a store whose
# clock is still hours behind would sell by its relay's time.
MARGIN = datetime.timedelta(minutes=5)
REFUSALS_MAX = 20


class SampleChain(FakeTimeChain):
    """up() makes the history on fake clocks, and starts the chain again on the true one."""

    has_counter = True

    def __init__(self, directory, days=DAYS, weeks=WEEKS, members=MEMBERS, seed=SEED):
        super().__init__(directory)
        self.days, self.weeks, self.members, self.seed = days, weeks, members, seed
        self.is_in_history = self.do_clocks_agree = False
        self.first_day = self.time = self.trade = None
        self.refusals = []

    def has_fake_clock(self, name):
        """Relays keep the true time. They then report their clock as disputed, so each store follows its own clock at
        once. A relay that agreed with HQ would hold its stores at the old time until the next heartbeat."""
        return self.is_in_history and (self.do_clocks_agree or not name.startswith("relay-"))

    def _clock(self, name):
        return super()._clock(name if name.startswith("store-") else "postgres")

    def today(self):
        """HQ's day."""
        return (self.time if self.is_in_history else sample_trade.now()).date()

    @contextlib.contextmanager
    def agreed_clocks(self):
        """Give the relays HQ's clock for a while, which campaigns need. No clock may be set meanwhile. trib-crm ends
        afterwards, and catches up when the history is over."""
        self._restart_regions(True)
        yield
        process.stop([self.process("crm")])
        self._wait_booked()
        self._restart_regions(False)

    def _restart_regions(self, do_clocks_agree):
        """The stores restart too, because they would continue the last time on which their relay and HQ agreed."""
        for nodes in (self.stores(), self.state["relays"]):
            process.stop([self.process(node["name"]) for node in nodes])
        self.do_clocks_agree = do_clocks_agree
        for nodes in (self.state["relays"], self.stores()):
            self._side_by_side(self._start_node, nodes)
        self._wait_online_quietly()

    def _set(self, name, instant):
        self.set_clock(name, round(instant.timestamp() - time.time()))

    def set_time(self, instant):
        """Set the clocks of HQ, its database, all stores and their tills."""
        self.time = instant
        for name in ("hq", *(f"store-{store.code}" for store in STORES)):
            self._set(name, instant)
        for till in self.trade.tills.values():
            till.set_time(instant)

    def _save(self):
        if not self.is_in_history:  # a chain without chain.json counts as not made
            super()._save()

    def _start_postgres(self):
        conninfo = super()._start_postgres()
        if self.is_in_history:
            self.set_time(at(self.trade.opening_day, "00:00:01"))
        return conninfo

    def _chain_name(self):
        return tr(*company.NAME)

    def _issue_region_code(self, region, *options):
        return super()._issue_region_code(region, "--name", tr(*REGIONS[region]), *options)

    def _issue_code(self, code, region, *options):
        if code == ONLINE_STORE:
            return super()._issue_code(code, region, "--entity", tr(*company.OWN.name), *options)
        store = STORE_OF[code]
        return super()._issue_code(code, region, "--entity", tr(*store.entity.name), "--name", store.name[1],
                                   "--name-en", store.name[0], "--phone", store.phone, *options)

    def _create(self, stores, regions, rules):
        self.first_day = sample_trade.now().date() - datetime.timedelta(self.days)
        self.trade = Trade(self, sample_trade.new_state(self.seed, self.first_day, self.days, self.members, self.weeks))
        staff = Staff(self, self.trade)
        events = Events(self, self.trade, staff, self.days)
        self.is_in_history = True
        super()._create(len(STORES), len(REGIONS), None)
        self._wait_online_quietly()
        self._make_history(staff, events)

        say("chain: starting again on the true clock", "chain：按真实时间重新启动")
        self._stop_all()
        self.is_in_history = False
        self._resume()
        self._wait_online_quietly()
        events.leave_for_today()
        self._begin_today()
        self._wait_booked()
        process.write_json(os.path.join(self.dir, STATE_FILE), self.trade.state)
        self.state["sample"] = {"user": APPROVER, "card_no": events.regular["card_no"],
                                "phone": events.regular["phone"],
                                "language": tr("en", "zh"), "days": self.days, "weeks": self.weeks,
                                "members": self.members, "seed": self.seed}
        self.add_online()
        # Not with the entities' own merchants: the sample makes up their bills, which fetched ones would replace.
        collect_in_stores(self, inbox.KeptGateways(self))
        events.marketing.subscribe(events.subscribers)
        events.marketing.welcome_joiners()

    def _stop_all(self):
        super()._stop_all()
        self.remove_shared_memory()

    def _wait_booked(self):
        wait_for(self.is_booked, "HQ has not booked all entries", "总部仍有流水未入账")

    def _make_history(self, staff, events):
        n_days = self.days + 7 * self.weeks
        say(f"chain: making {n_days} days of history with {self.members:,} members",
            f"chain：生成 {self.members:,} 名会员 {n_days} 天的历史数据")
        self.lift_quotas()
        console.open_to_users(self)
        staff.sign_in()
        staff.set_up()
        staff.add_employees()
        staff.publish(company.first_rules(self.first_day, self.days), ("The first offers", "首批优惠规则"))
        staff.add_pictures()
        staff.import_cards()
        events.marketing.record_consents()
        agenda, day = events.agenda(), self.trade.opening_day
        while at(day) < sample_trade.now() - MARGIN:
            self._play_day(day, agenda)
            day += datetime.timedelta(1)
            done = (day - self.trade.opening_day).days
            if done <= n_days and done % (10 if day > self.first_day else 30) == 0:
                say(f"chain: {done} of {n_days} days", f"chain：已完成 {done}/{n_days} 天")
        staff.match_bills(self.time.date())
        for store in self.stores():  # or the hours since its last customer would count as switched off
            self._set(f"store-{store['store']}", sample_trade.now() - MARGIN)
            self.health(store)
        self.sql("ANALYZE")  # the first pages would be slow until autovacuum has done it

    def _play_day(self, day, agenda):
        """Close the day before, and do the visits and events of this one, as far as their time has come."""
        end = min(at(day + datetime.timedelta(1)), sample_trade.now() - MARGIN)
        steps = [(visit.at, visit) for visit in self.trade.visits_of(day)] + agenda
        steps = sorted((step for step in steps if at(day) <= step[0] < end), key=lambda step: step[0])
        if day > self.trade.opening_day:
            self.set_time(at(day, "00:00:10"))
        self._side_by_side(lambda till: till.close_days(), self.trade.tills.values())
        for is_visit, some in itertools.groupby(steps, lambda step: isinstance(step[1], Visit)):
            if is_visit:
                visits = [visit for _, visit in some]
                self._side_by_side(self._serve, [[v for v in visits if v.store == s.code] for s in STORES])
                continue
            for instant, event in some:
                self._wait_booked()
                self.set_time(instant)
                event()
        self._wait_booked()

    def _serve(self, visits):
        """Serve one store's visits, each at its time. HQ's clock follows the largest store, hour by hour."""
        for visit in visits:
            self._set(f"store-{visit.store}", visit.at)
            if visit.store == STORES[0].code and visit.at - self.time > datetime.timedelta(hours=1):
                self.time = visit.at
                self._set("hq", visit.at)
            with self._some_refusals():
                self.trade.serve(visit)

    @contextlib.contextmanager
    def _some_refusals(self):
        """Report a refusal and go on, because a few lost customers are no reason to give up the sample."""
        try:
            yield
        except Refused as refusal:
            self.refusals.append(refusal)
            say(f"chain: a till was refused: {refusal}", f"chain：收银请求被拒绝：{refusal}")
            if len(self.refusals) > REFUSALS_MAX:
                raise

    def _begin_today(self):
        """Each store sells something now, and a member joins, so that Today shows figures even just after midnight."""
        for code, till in self.trade.tills.items():
            till.set_time(sample_trade.now())
            till.close_days()
            with self._some_refusals():
                self.trade.serve_somebody(code, self.trade.prng("today", code))
        newest = self.trade.members[-1]
        if "account" not in newest:
            with self._some_refusals():
                self.trade.serve(sample_trade.Visit(sample_trade.now(), newest["home"], newest, "today"))


def start_tills(chain):
    """Start the process that keeps a sample chain selling. It ends with the chain."""
    chain.process("tills").spawn([*LAUNCH, "sample_live", chain.dir], chain.log("tills"))


def words(chain):
    """Where a user should begin, in English and in Chinese."""
    user, card_no, phone = (chain.state["sample"][key] for key in ("user", "card_no", "phone"))
    return (f"sample: {user} sees every page. Look up the card {card_no} under Members.\n"
            f"        On the member's page, sign in as {phone}; that card ends in {card_no[-4:]}.\n"
            "        At the counter, pay with a payment code from the page of the test gateways.\n"
            f"        The stores keep selling until: deploy/chain down --dir {chain.dir}",
            f"示例：{user} 可查看所有页面；可在“会员”中查询卡号 {card_no}。\n"
            f"      会员中心可用手机号 {phone} 登录，卡号后四位是 {card_no[-4:]}。\n"
            "      在收银端，可用测试支付网关页面上的付款码付款。\n"
            f"      门店会持续营业，结束请执行：deploy/chain down --dir {chain.dir}")
