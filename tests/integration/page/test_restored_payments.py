"""A restore loses no online payment (CR25), and repeats no charge or refund. The tests restore real dumps: the database
alone, and together with all else that HQ's machine has."""

import pathlib
import shutil

import pytest

from harness import wait_until
from message_case import MessageChain
from payment_case import RULES, WHY, PaymentCase
from payment_gateways import MERCHANTS
from renewal_case import PRICE, RenewalCase
from restore_case import BackedUpChain
from tier_rules import publish


class RestoredChain(MessageChain, BackedUpChain):
    pass


@pytest.mark.extended
class DatabaseAlone(PaymentCase):
    @staticmethod
    def new_chain():
        return RestoredChain(stores=1)

    def test_each_payment_and_refund_since_the_dump_takes_effect_once(self):
        members = [self.card() for _ in range(5)]
        visitors = [self.sign_in(member) for member in members]
        older = self.credited(visitors[0], "10")
        self.chain.wait_booked()
        self.chain.sql("UPDATE crm.payment SET refunds = 1, reason = 'card_blocked'")  # as after a refused refund
        dump = self.chain.dump()
        credited, refunded = self.credited(visitors[1], "20"), self.credited(visitors[2], "30", "alipay")
        self.refund(members[2], refunded)
        self.wait_payment(refunded, state="refunded")
        self.gateways.faults[older] = "refuse"
        self.refund(members[0], older, "merchant")
        self.wait_payment(older, reason="NOT_ENOUGH")
        self.chain.kill(self.chain.crm())
        with pathlib.Path(self.chain.crm()["data"], "payments").open("a") as f:
            f.write('{"number":"OL1","amount":-1}\n{"number":"OL2')  # a damaged line, and a torn one
        self.chain.start(self.chain.crm())
        paid, unpaid = self.start(visitors[3], "500"), self.start(visitors[4], "40")
        self.chain.kill(self.online)
        self.pay(paid)
        self.wait_payment(paid, state="paid")

        self.chain.kill(self.chain.crm())
        del self.gateways.faults[older]
        self.chain.restore(dump)
        for node in (self.online, self.chain.crm()):
            self.chain.start(node)
        self.chain.wait_books()

        for number, state in ((older, "refunded"), (credited, "credited"), (refunded, "refunded"), (paid, "credited"),
                              (unpaid, "created")):
            self.wait_payment(number, state=state)
        self.chain.wait_in_books()
        self.assertEqual([self.principal(member) for member in members], [0, 2000, 0, 50000, 0])
        self.assertEqual([self.refunded(number) for number in (older, credited, refunded, paid)], [1000, 0, 3000, 0])
        self.assertEqual(self.chain.sql(f"SELECT expected_terms->>'bonus' FROM crm.payment WHERE number = '{paid}'"),
                         [["5000"]])

    def test_cr27_a_refund_of_store_credit_and_a_member_s_own_refund_are_paid_once(self):
        publish(self.chain, {**RULES, "tiers": [{"name": "gold"}], "memberships": [
            {"id": "month", "name": "月卡", "tier": "gold", "months": 1, "price": PRICE}]})
        members = [self.card() for _ in range(2)]
        visitors = [self.sign_in(member) for member in members]
        month = self.follow(visitors[0].post("/membership/pay", plan="month", price=PRICE, gateway="wechat"))
        self.pay(month)
        self.wait_payment(month, state="credited")
        top_up = self.credited(visitors[1], "10")
        self.chain.wait_booked()
        dump = self.chain.dump()
        self.cancel_on_page(visitors[0], "月卡")
        self.gateways.faults[month] = "refuse"
        self.refund(members[0], month, "merchant")
        self.wait_payment(month, reason="NOT_ENOUGH")
        self.refund_on_page(visitors[1], top_up)
        self.wait_payment(top_up, state="refunded")

        self.chain.kill(self.chain.crm())
        del self.gateways.faults[month]
        self.chain.restore(dump)
        self.chain.start(self.chain.crm())
        self.chain.wait_books()

        self.wait_payment(month, state="refunded", paid_out=PRICE)
        self.wait_payment(top_up, state="refunded", is_refunded_by_member=True)
        self.chain.wait_in_books()
        self.assertEqual([self.refunded(month), self.refunded(top_up), *map(self.principal, members)],
                         [PRICE, 1000, 0, 0])


@pytest.mark.extended
class Renewals(RenewalCase):
    def test_a_renewal_that_was_charged_since_the_dump_can_be_refunded(self):
        member = self.subscriber()
        for day in ("03-08", "03-15", "03-22", "03-24", "03-29", "03-30"):
            self.go_to(day)
        dump = self.chain.dump()
        self.go_to("03-31")
        (number,) = self.numbers_of(member)

        self.chain.kill(self.chain.crm())
        self.chain.restore(dump)
        self.chain.wait_books()
        self.chain.wait_in_books()
        self.start_crm()
        self.wait_payment(number, state="credited")
        self.assertEqual(self.periods(member), [f"04-01 04-30 {PRICE}"])
        status, answer = self.refund(member, number, "merchant")

        self.assertEqual(status, 200, answer)
        self.wait_payment(number, state="refunded")
        self.assertEqual(self.refunded(number), PRICE)


@pytest.mark.extended
class WholeMachine(RenewalCase):
    """The machine has HQ, the relay, ONLINE and trib-crm. The backup has the dump, the relay's keys, and trib-crm's
    data folder of a moment later."""

    def save_crm(self):
        return shutil.copytree(self.chain.crm()["data"], self.chain.crm()["data"] + ".saved")

    def lose_and_restore(self, dump, saved):
        crm, relay = self.chain.crm(), self.chain.relay(1)
        for node in (crm, self.online, relay):
            self.chain.kill(node)
        shutil.rmtree(crm["data"])
        shutil.copytree(saved, crm["data"])
        for path in pathlib.Path(relay["data"]).glob("spool.db*"):
            path.unlink()
        self.chain.restore(dump)
        self.chain.start(relay)
        self.chain.start(crm)
        wait_until(lambda: "nothing_awaited" in self.chain.tribctl_status("books", "resume", "--give-up", *WHY)[1] and
                   self.chain.state_of_books() == ("verified", 2), 180, "the recovery ends without ONLINE, which", 1)
        self.chain.replace("ONLINE")
        self.chain.tribctl("store", "release", "ONLINE", *WHY)
        type(self).online = self.chain.add_online()
        self.wait_online()
        self.wait_trusted()

    def match_bill(self):
        """Returns the numbers of the lines that the books lack."""
        self.chain.tribctl("channel", "set", "wechat", MERCHANTS["wechat"], "--top-ups", "OL*", *WHY)
        path = pathlib.Path(self.chain.dir, "bill")
        path.write_bytes(self.gateways.bill("wechat", "2027-03-31"))
        self.chain.tribctl_status("channel", "match", "wechat", str(path))
        return self.chain.tribctl_status("channel", "list", "-o", "json")[1]

    def test_nothing_is_repeated_at_a_gateway_and_the_bill_shows_what_is_lost(self):
        subscriber, members = self.subscriber(), [self.card() for _ in range(6)]
        for day in ("03-08", "03-15", "03-22", "03-24", "03-29", "03-30"):
            self.go_to(day)
        visitors = [self.sign_in(member) for member in members]
        kept, refunded, unsettled = (self.credited(visitor, "10") for visitor in visitors[:3])
        self.settle()
        # As if trib-crm had not recorded the answer of ONLINE when the dump began.
        self.chain.kill(self.chain.crm())
        self.chain.sql("UPDATE crm.payment SET state = 'paid', step = 'credit', due_at = now()"
                       f" WHERE number = '{unsettled}'")
        dump = self.chain.dump()
        self.start_crm()
        self.go_to("03-31")
        noted, returned = self.credited(visitors[3], "20"), self.start(visitors[5], "40")
        self.chain.tribctl("card", "block", members[5]["account"], *WHY)
        self.chain.wait_booked()
        self.pay(returned)
        self.wait_payment(returned, state="refunded", reason="card_blocked")
        saved = self.save_crm()
        lost = self.credited(visitors[4], "30")
        self.refund(members[1], refunded)
        self.wait_payment(refunded, state="refunded")
        self.assertEqual(self.charges(subscriber), ["03-31 0 SUCCESS"])

        self.lose_and_restore(dump, saved)
        for _ in range(3):
            self.wait_minutes(3)
        listed = self.match_bill()
        for member, number in zip(members, (kept, refunded)):
            self.assertEqual(self.refund(member, number)[0], 200)
            self.wait_payment(number, state="refunded")
        self.settle()

        (renewal,) = self.numbers_of(subscriber)
        self.assertEqual((self.periods(subscriber), self.refunded(renewal)), ([f"04-01 04-30 {PRICE}"], 0))
        self.assertEqual([self.principal(member) for member in members], [0, 0, 1000, 2000, 0, 0])
        self.assertEqual((self.payment(returned)["state"], self.refunded(returned)), ("refunded", 4000))
        self.assertEqual([self.refunded(number) for number in (kept, refunded, unsettled, noted)], [1000, 1000, 0, 0])
        self.assertEqual([number for number in (renewal, noted, lost, refunded) if number in listed], [lost, refunded])
        self.assertEqual(self.chain.tribctl("books", "check")["differences"], [])
