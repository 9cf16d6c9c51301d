"""An old system's exports, and tribctl import on them."""

import csv
import datetime
import json
import os
import subprocess

REASON = ("--reason", "a test")


def yuan(fen):
    return f"{fen // 100}.{fen % 100:02d}"


def write_csv(path, rows, encoding="utf-8"):
    with open(path, "w", encoding=encoding, newline="") as f:
        csv.writer(f).writerows(rows)
    return path


def read_csv(path):
    with open(path, encoding="utf-8-sig", newline="") as f:
        return list(csv.DictReader(f))


def members(n, stores, first=0):
    """The rows of an export of n cards with members. One in ten was used lately."""
    yield "会员卡号", "开卡门店", "本金余额", "赠送余额", "积分", "姓名", "手机号", "最后消费时间"
    for i in range(first, first + n):
        yield (f"6225{i:012d}", stores[i % len(stores)], yuan(i * 7919 % 100000), yuan(i * 31 % 5000), i % 977,
               f"会员{i}", f"138{i:08d}", datetime.date.today() if i // len(stores) % 10 == 0 else "2020/1/2")


def start(chain, *args):
    """Start tribctl import; its output is JSON."""
    return subprocess.Popen([chain.program("tribctl"), "--hq", chain.hq()["url"], "-o", "json", "import", *args],
                            env={**os.environ, "TRIB_TOKEN": chain.hq()["token"], "LC_ALL": "C"},
                            stdout=subprocess.PIPE, stderr=subprocess.PIPE, encoding="utf-8")


def run(chain, *args, status=0):
    """The same to its end. Its messages are under "said"."""
    running = start(chain, *args)
    output, said = running.communicate()
    assert running.returncode == status, (running.returncode, said, output[-2000:])
    return {**json.loads(output or "{}"), "said": said}


def balances(chain, prefix=""):
    """{card number: (principal, bonus, points)} in the books, wherever the value is."""
    return {card: tuple(map(int, amounts)) for card, *amounts in chain.sql_by_card(
        "SELECT c.card, coalesce(h.principal, 0), coalesce(h.bonus, 0), coalesce(h.points, 0) - a.points_owed"
        " FROM trib.card c JOIN trib.account a USING (account) LEFT JOIN (SELECT account, sum(bonus) AS bonus,"
        " sum(principal) FILTER (WHERE unit = 1) AS principal, sum(principal) FILTER (WHERE unit = 2) AS points"
        " FROM (SELECT account, unit, principal, bonus FROM trib.holding"
        " UNION ALL SELECT account, unit, principal, bonus FROM trib.transit) x GROUP BY account) h USING (account)"
    ) if card.startswith(prefix)}


def balances_in(path):
    """The same in a file of members()."""
    return {r["会员卡号"]: (int(r["本金余额"].replace(".", "")), int(r["赠送余额"].replace(".", "")), int(r["积分"]))
            for r in read_csv(path)}


PACKAGE_HEADINGS = "会员卡号", "卡项编号", "卡项名称", "总次数", "剩余次数", "实付金额", "有效期"


def packages(n, of_a_card, names):
    """The rows of an export of n packages, for the cards of members(). Each has uses left."""
    yield PACKAGE_HEADINGS
    for i in range(n):
        uses = 5 + i % 16
        yield (f"6225{i // of_a_card:012d}", f"K{i}", names[i % len(names)], uses, 1 + i * 7 % uses,
               yuan(i * 7919 % 200000), "2099/12/31")


def remainders_in(path):
    """{(card number, ref): (package, uses left, principal)} in a file of packages()."""
    return {(r["会员卡号"], r["卡项编号"]): (
        r["卡项名称"], int(r["剩余次数"]), -(-int(r["实付金额"].replace(".", "")) * int(r["剩余次数"]) // int(r["总次数"])))
            for r in read_csv(path)}


def remainders(chain):
    """The same in the books. A package that came twice would have no ref, and fail this."""
    rows = chain.sql_by_card(
        "SELECT c.card, k.ref, p.package, p.uses_left, p.principal FROM book.package p"
        " JOIN trib.card c USING (account) LEFT JOIN trib.taken_package k USING (lot)")
    return {(card, ref): (package, int(uses), int(principal))
            for card, ref, package, uses, principal in rows if card.startswith("6225")}
