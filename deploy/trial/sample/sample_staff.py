"""What the users at the sample chain's HQ do, by tribctl: the setup, the import, rules, bills, expenses and months."""

import calendar
import csv
import datetime
import json
import os
import tempfile

import bill_files
import sample_company as company
from sample_company import ENTITIES, STORE_OF, STORES
from sample_till import CHANNELS, Till, fee_of
from text import ChainError, tr
from web import call, wait_until

FINANCE, APPROVER, AUTHOR, SUPPORT = "finance1", "approver1", "author1", "support1"
OPEN_ITEMS, PROPOSED = 5, 6  # exit statuses of tribctl
WAIT_SECONDS = 120


def wait_for(condition, english, chinese):
    """Wait until the condition holds. The texts say what has not happened if it does not."""
    if not wait_until(condition, WAIT_SECONDS, every=0.005, longest=0.1):
        raise ChainError(tr(f"after {WAIT_SECONDS} s, {english}", f"{WAIT_SECONDS} 秒后，{chinese}"))


def quarter_of(day):
    return f"{day.year}-Q{(day.month + 2) // 3}"


class Staff:
    def __init__(self, chain, trade):
        self.chain, self.trade = chain, trade
        self.tokens = {}

    def sign_in(self):
        """From now on each user acts under their own name. Before, the administrator does all."""
        self.tokens = {name: self.chain.tribctl("user", "token", name)["token"]
                       for name in (FINANCE, APPROVER, AUTHOR, SUPPORT)}

    def run(self, user, *args, reason=None, file=None):
        """Run tribctl as that user. `reason` is a pair of texts. `file` has the bytes of the argument FILE."""
        with tempfile.NamedTemporaryFile(dir=self.chain.dir) as f:
            f.write(file or b"")
            f.flush()
            return self.chain.tribctl(*(f.name if arg == "FILE" else arg for arg in args),
                                      *(("--reason", tr(*reason)) if reason else ()),
                                      token=self.tokens.get(user), statuses=(0, OPEN_ITEMS, PROPOSED))

    def add_employees(self):
        """Each store's first cashier is its manager, the second may also refund, and the third only sells."""
        for store in STORES:
            for number, (name, rights) in enumerate(zip(store.cashiers, ("all", "sell,top_up,refund", "sell")), 1):
                self.run(APPROVER, "staff", "add", store.code, str(number), "--name", tr(*name), "--rights", rights,
                         reason=("Joined the store", "入职"))

    def set_up(self):
        """Register the merchant numbers, and each legal entity's VAT and the custody that the law requires of it."""
        day = self.trade.opening_day - datetime.timedelta(92)
        for entity in ENTITIES:
            for channel in CHANNELS:
                self.run(FINANCE, "channel", "set", channel, getattr(entity, channel), "--entity", tr(*entity.name),
                         "--top-ups", "CZ*", reason=("Our merchant number", "登记商户号"))
            self.run(FINANCE, "custody", "set", quarter_of(day), tr(*entity.name), "--percent", "20",
                     reason=("As filed with the commerce bureau", "按商务局备案比例"))
            self.run(FINANCE, "vat", "set", f"{self.trade.opening_day:%Y-%m}", tr(*entity.name), "13",
                     reason=("The rate for goods", "销售货物适用税率"))

    def note_deposits(self, today):
        """Note the custody accounts' balances for the last quarter and this one: what is required, rounded up."""
        last_quarter_end = today.replace(month=(today.month - 1) // 3 * 3 + 1, day=1) - datetime.timedelta(1)
        for day in (last_quarter_end, today):
            for row in self.run(FINANCE, "custody", "show", quarter_of(day)):
                self.run(FINANCE, "custody", "deposit", quarter_of(day), row["entity"], "--deposited",
                         f"{(row['required'] // 500000 + 1) * 5000}.00", "--statement-day", str(day),
                         reason=("As in the bank's statement", "按银行对账单登记"))

    def publish(self, rules, reason):
        """Publish a rule set with the catalog, which stays in the chain's folder; returns when all stores have it."""
        with open(os.path.join(self.chain.dir, "catalog.csv"), "w", encoding="utf-8") as f:
            f.write(company.catalog_file())
        answer = self.run(AUTHOR, "rules", "publish", "FILE", reason=reason, file=json.dumps(rules).encode())
        wait_for(lambda: all((self.chain.health(store) or {}).get("rules_version") == answer["version"]
                             for store in self.chain.stores()),
                 "not all stores have the new rules", "仍有门店未收到新规则")

    def add_pictures(self):
        for body in company.article_details():
            status, _, answer = call(f"{self.chain.hq()['url']}/v1/article-details", "POST", self.tokens[AUTHOR], body,
                                     timeout=60)
            if status != 200:
                raise ChainError(f"picture: {answer}")

    def start_ordering(self):
        """The stores need their hours first. HQ learns of the online articles a moment after the rules."""
        wait_for(lambda: self.chain.sql("SELECT 1 FROM trib.article WHERE is_online LIMIT 1"),
                 "HQ lacks the online articles", "总部尚未读取线上点单的商品")
        for store in STORES:
            status, _, answer = call(f"{self.chain.hq()['url']}/v1/stores/{store.code}/ordering", "POST",
                                     self.tokens[APPROVER],
                                     {"is_on": True, "reason": tr("Ordering ahead", "开通线上点单")}, timeout=60)
            if status != 200:
                raise ChainError(f"ordering: {answer}")

    def import_cards(self):
        """Import the old system's cards, and the packages of some. Its exports stay in the chain's folder."""
        path = os.path.join(self.chain.dir, "old-system.csv")
        with open(path, "w", encoding="utf-8", newline="") as f:
            rows = csv.writer(f)
            rows.writerow(("会员卡号", "开卡门店", "姓名", "手机号", "生日", "本金", "赠送金", "积分", "最后消费时间"))
            for member in (m for m in self.trade.members if m["joins"] < 0):
                bonus = member["balance"] // 10
                rows.writerow((*(member[name] for name in ("card_no", "home", "name", "phone", "birthday")),
                               bill_files.yuan(member["balance"] - bonus), bill_files.yuan(bonus), member["points"],
                               self.trade.opening_day - datetime.timedelta(1 + int(20 / member["frequency"]))))
        packages = os.path.join(self.chain.dir, "old-system-packages.csv")
        with open(packages, "w", encoding="utf-8", newline="") as f:
            rows = csv.writer(f)
            rows.writerow(("会员卡号", "卡项名称", "总次数", "剩余次数", "实付金额"))
            for n, member in enumerate([m for m in self.trade.members if m["joins"] < 0][-3:]):
                rows.writerow((member["card_no"], tr(*company.LATTES_NAME), company.LATTES_USES, 3 + n,
                               bill_files.yuan(company.LATTES_PRICE)))
        with tempfile.TemporaryDirectory(dir=self.chain.dir) as folder:
            options = ("--packages", packages, "--map", os.path.join(folder, "map.json"))
            self.chain.tribctl("import", "plan", path, *options)
            self.chain.tribctl("import", "run", path, *options, "--reason", tr("Changeover", "旧系统切换"))

    def _lines_without_card(self, day):
        """[channel, *line] of some customers who are no members. So each merchant has a bill for each day."""
        prng = self.trade.prng("without card", day)
        for store in STORES:
            for n, channel in enumerate(("wechat", "wechat", "alipay")):
                order_no, amount = f"SK{store.code}{day:%y%m%d}9{n:03d}", prng.choice(company.CATALOGUE).price
                clock = f"{prng.randrange(8, 20):02d}:{prng.randrange(60):02d}:{prng.randrange(60):02d}"
                yield [channel, clock, store.code, Till.payment_ref(channel, order_no)["payment_ref"], order_no, amount,
                       0, fee_of(amount), "", str(day), None]

    def match_bills(self, today):
        """Give HQ the channels' bills of all days before today that it does not have yet."""
        first = datetime.date.fromisoformat(self.trade.state["unbilled_day"])
        if first >= today:
            return
        rows = [row for till in self.trade.tills.values() for row in till.lines]
        for n in range((today - first).days):
            rows += self._lines_without_card(first + datetime.timedelta(n))
        lines = sorted(((row[0], bill_files.Line(*row[1:])) for row in rows), key=lambda x: (x[1].day, x[1].time))
        for entity in ENTITIES:
            wechat, alipay = ([line for of, line in lines if of == channel and line.day < str(today) and
                               STORE_OF[line.store].entity == entity] for channel in CHANNELS)
            self.run(FINANCE, "channel", "match", "wechat", "FILE",
                     file=bill_files.wechat(entity.wechat, str(first), wechat).encode())
            self.run(FINANCE, "channel", "match", "alipay", "FILE",
                     file=bill_files.alipay_zip(bill_files.alipay(entity.alipay, str(first), alipay, str(today))))
        for till in self.trade.tills.values():
            till.lines[:] = [row for row in till.lines if bill_files.Line(*row[1:]).day >= str(today)]
        self.trade.state["unbilled_day"] = str(today)

    def enter_expenses(self, month, today):
        """Upload the expenses and budgets of a month, such as 2026-11. The file stays in the chain's folder.

        The history's early months have little trade, so their budgets are smaller. The present month has only the
        expenses of its past days, and one exceeded budget."""
        first = datetime.date.fromisoformat(f"{month}-01")
        length, prng = calendar.monthrange(first.year, first.month)[1], self.trade.prng("expenses", month)
        size = min(max(1 - (self.trade.first_day - first).days / length, 0.2), 1) * len(self.trade.members)
        past = min(((today - first).days + 1) / length, 1)
        is_present = month == f"{today:%Y-%m}"
        plans = [(store.code, category, fen * store.size / 100) for store in STORES
                 for category, fen in company.STORE_BUDGETS.items()]
        path = os.path.join(self.chain.dir, f"expenses-{month}.csv")
        with open(path, "w", encoding="utf-8", newline="") as f:
            rows = csv.writer(f)
            rows.writerow(("月份", "门店", "费用类别", "金额（元）", "预算（元）"))
            for code, category, fen in plans + [("HQ", *plan) for plan in company.HQ_BUDGETS.items()]:
                budget = max(int(round(fen * size, -3)), 1000)
                share = 1 if category == "rent" else past * prng.uniform(0.88, 0.99)
                if is_present and (code, category) == company.OVER_BUDGET:
                    share = 1.27
                rows.writerow((month, code, category, bill_files.yuan(int(budget * share)), bill_files.yuan(budget)))
        self.run(FINANCE, "expense", "upload", path, reason=("As in the invoices and the payroll", "按发票和工资表录入"))

    def close_month(self, month):
        """Finance proposes to close a month, such as 2026-11, and the approver approves."""
        answer = self.run(FINANCE, "period", "close", month, reason=("All days and bills agree", "日结和账单均已核对"))
        self.run(APPROVER, "proposal", "approve", str(answer.get("proposal", answer)["id"]))
