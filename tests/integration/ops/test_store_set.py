"""With `tribctl store set`, HQ changes a store's names, its phone number, and when its business day begins."""

import datetime
import unittest

import pytest

from harness import Chain, http, wait_until


@pytest.mark.slow
class StoreSet(unittest.TestCase):
    """A chain of one store."""

    @classmethod
    def setUpClass(cls):
        cls.chain = Chain(stores=1)
        cls.chain.__enter__()
        cls.addClassCleanup(cls.chain.__exit__, None, None, None)
        cls.till("cards", {"card_no": "1"})
        cls.till("top-ups", {"order_no": "t", "card_no": "1", "paid": 1000, "tender": "cash"})
        cls.n_sales = 0

    @classmethod
    def till(cls, path, body):
        status, _, answer = cls.chain.till("0101", "POST", f"/v1/{path}", body)
        if status != 201:
            raise AssertionError(f"{path}: {status} {answer}")
        return answer

    def set(self, *options):
        """Change settings, and wait until the store has them; returns the store as it is shown."""
        before = self.chain.tribctl("store", "show", "0101")["down_seq"]
        shown = self.chain.tribctl("store", "set", "0101", *options, "--reason", "test")

        def is_reported():
            now = self.chain.tribctl("store", "show", "0101")
            return now["down_applied"] == now["down_seq"] > before
        wait_until(is_reported, 60, "the store has its settings, which")
        return shown

    def business_day(self):
        """Of a sale that is made now."""
        type(self).n_sales += 1
        return self.till("sales", {"order_no": f"s{self.n_sales}", "card_no": "1",
                                   "amount": 1})["business_day"]

    def test_the_business_day_follows_time_zone_and_cutoff(self):
        now = datetime.datetime.now(datetime.timezone.utc)
        west = (now.hour - 6) % 24  # in this zone it is between 06:00 and 07:00 now
        west -= 24 if west > 12 else 0
        today = (now - datetime.timedelta(hours=west)).date()
        shown = self.set("--time-zone", f"Etc/GMT{west:+d}")
        self.assertEqual((shown["time_zone"], shown["cutoff_min"]), (f"Etc/GMT{west:+d}", 0))
        self.assertEqual(self.business_day(), str(today))
        self.assertEqual(self.set("--cutoff", "12:00")["cutoff_min"], 720)
        self.assertEqual(self.business_day(), str(today - datetime.timedelta(days=1)))
        self.set("--cutoff", "02:00")
        self.assertEqual(self.business_day(), str(today))
        self.repeat_over_a_new_cutoff()
        self.chain.wait_booked()
        self.assertEqual(self.chain.tribctl_status("books", "check")[0], 0)

    def repeat_over_a_new_cutoff(self):
        """A till that counts anew each day gets the answer to its order, though the day is another."""
        store = self.chain.store("0101")
        code = self.chain.tribctl("lane", "pair", "--lane", "4", "--numbers", "daily",
                                  node=store)["code"]
        token = http(f"{store['url']}/v1/pair", "POST", body={"code": code})[2]["token"]

        def pay():
            return http(f"{store['url']}/v1/sales", "POST", token,
                        {"order_no": "5", "card_no": "1", "amount": 1})[2]
        first = pay()
        self.set("--cutoff", "12:00")
        again = pay()
        self.assertEqual((again["txn"], again["replayed"]), (first["txn"], True))

    def test_a_store_keeps_the_names_and_the_phone_that_it_was_enrolled_with(self):
        def contact(*command):
            self.chain.tribctl("store", command[0], "0150", *command[1:], "--reason", "r")
            store = self.chain.tribctl("store", "show", "0150")
            return store["name"]["zh"], store["name"]["en"], store["phone"], store["entity"]

        enrolled = contact("enroll", "--region", "1", "--entity", "南溪（上海）", "--name", "湖滨店", "--name-en", "Lakeside",
                           "--phone", "021-6321 0000")

        self.assertEqual(enrolled, ("湖滨店", "Lakeside", "021-6321 0000", "南溪（上海）"))
        self.assertEqual(contact("enroll", "--region", "1"), enrolled)
        self.assertEqual(contact("set", "--phone", "95105"), ("湖滨店", "Lakeside", "95105", "南溪（上海）"))
        answer = http(f"{self.chain.hq()['url']}/v1/stores/0150/settings", "POST", self.chain.hq()["token"],
                      {"name_en": "", "phone": "", "reason": "r"})[2]
        self.assertEqual((answer["name"], answer["phone"]), ({"zh": "湖滨店", "en": "湖滨店"}, None))

    def test_a_region_is_renamed(self):
        renamed = self.chain.tribctl("region", "set", "1", "--name", "华东", "--reason", "r")

        names = http(f"{self.chain.hq()['url']}/v1/store-names", "GET", self.chain.hq()["token"])[2]
        self.assertEqual((renamed["name"], names["regions"]), ("华东", [{"region": 1, "name": "华东"}]))
        self.assertNotEqual(self.chain.tribctl_status("region", "set", "9", "--name", "x", "--reason", "r")[0], 0)

    def test_the_longest_chinese_names_are_kept_whole(self):
        name, entity, region, why = "店" * 53, "司" * 21, "区" * 64, ("--reason", "因" * 200)

        self.chain.tribctl("store", "enroll", "0151", "--region", "1", "--entity", entity, "--name", name, *why)
        renamed = self.chain.tribctl("region", "set", "1", "--name", region, *why)
        self.chain.tribctl("staff", "add", "0101", "7", "--name", name, "--rights", "sell", *why)
        changed = self.set("--name", name)

        enrolled = self.chain.tribctl("store", "show", "0151")
        self.assertEqual((enrolled["name"]["zh"], enrolled["entity"]), (name, entity))
        self.assertEqual((changed["name"]["zh"], renamed["name"]), (name, region))
        self.assertEqual([employee["name"] for employee in self.chain.tribctl("staff", "list", "0101")], [name])
        self.assertIn("53 Chinese characters",
                      self.chain.tribctl_status("store", "set", "0101", "--name", name + "店", *why)[1])

    def test_what_cannot_be_set_is_refused(self):
        for args, said in ((["0101"], "--time-zone or --top-ups"),
                           (["0101", "--top-ups", "off"], "yes or no"),
                           (["0101", "--cutoff", "25:00"], "04:30"),
                           (["0101", "--phone", "ask Li"], "021-6321 0000"),
                           (["0101", "--entity", "other"], "legal entity never changes"),
                           (["0101", "--time-zone", "Mars/Olympus"], "time_zone"),
                           (["0101", "--time-zone", "CST"], "spelled exactly so"),
                           (["0101", "--time-zone", "asia/shanghai"], "spelled exactly so"),
                           (["0999", "--cutoff", "02:00"], "store")):
            with self.subTest(args=args):
                status, text = self.chain.tribctl_status("store", "set", *args, "--reason", "r")
                self.assertNotEqual(status, 0)
                self.assertIn(said, text)

    def test_a_store_enrols_only_with_a_zone_that_its_host_knows(self):
        for zone in ("CST", "asia/shanghai"):
            status, text = self.chain.tribctl_status("store", "enroll", "0102", "--region", "1",
                                                     "--time-zone", zone, "--reason", "r")
            self.assertNotEqual(status, 0)
            self.assertIn("spelled exactly so", text)
