"""deploy/chain: a whole chain kept running on this machine."""

import argparse
import json
import os
import re
import shlex
import signal

import archive
import console
import counter
import failure
import ha
import inbox
import sample
from cluster import MAX_REGIONS, MAX_STORES_PER_REGION, Chain, build
from text import ChainError, say, tr, width_of

COLUMNS = ("name", "pid", "state", "uplink", "mode", "link", "stored", "relayed", "booked", "url")

VARIABLES = ("STORE", "TOKEN", "TRIB_HQ", "TRIB_RELAY", "TRIB_STORE", "TRIB_TOKEN",
             "PGHOST", "PGPORT", "PGUSER", "PGDATABASE", "PGTARGETSESSIONATTRS")

# A real HQ has processors of its own. In a replay all stores are busy, and at the same priority a dozen of them would
# leave HQ's writer an eighth of a core. Sales that need HQ would then time out. This gives each a fifth of the weight.
STORE_NICE = 7


def default_dir():
    """The folder unless --dir is given. It is short, since paths of sockets may not be long."""
    return f"/tmp/trib-{os.getuid()}"


def number(least, most):
    """A converter for argparse: an integer within bounds."""
    def convert(text):
        if not re.fullmatch(r"[0-9]{1,6}", text) or not least <= int(text) <= most:
            raise argparse.ArgumentTypeError(
                tr(f"{text!r} is not a number from {least} to {most}",
                   f"{text!r} 不是 {least} 到 {most} 之间的整数"))
        return int(text)
    return convert


def store_code(text):
    """A converter for argparse: a store's number, or a name such as WEB."""
    if not re.fullmatch(r"[0-9]{4}|[A-Z]{3,8}", text):
        raise argparse.ArgumentTypeError(tr(f"{text!r} is not a store number such as 0101",
                                            f"{text!r} 不是门店编号（如 0101）"))
    return text


def make_parser():
    """The parser of the command line."""
    parser = argparse.ArgumentParser(
        prog="deploy/chain", description=tr("Run a whole chain on this machine.",
                                            "在本机运行一整套连锁环境。"))
    verbs = parser.add_subparsers(dest="verb", required=True, metavar="VERB")

    def verb(name, english, chinese):
        sub = verbs.add_parser(name, help=tr(english, chinese), description=tr(english, chinese), allow_abbrev=False)
        sub.add_argument("--dir", metavar="DIR", default=default_dir(),
                         help=tr(f"the chain's folder, default {default_dir()}",
                                 f"环境所在目录，默认 {default_dir()}"))
        return sub

    up = verb("up", "Start a chain; returns when every store is online.",
              "启动；所有门店上线后返回。")
    up.add_argument("--stores", type=number(1, MAX_REGIONS * MAX_STORES_PER_REGION), metavar="N",
                    help=tr("default 3", "默认 3"))
    up.add_argument("--regions", type=number(1, MAX_REGIONS), metavar="R",
                    help=tr("default 1", "默认 1"))
    up.add_argument("--rules", metavar="FILE",
                    help=tr("rules to publish; without: the base rules", "要发布的规则，缺省为基础规则"))
    up.add_argument("--crm", action="store_true",
                    help=tr("also run trib-crm, the service for members' messages and for other systems. "
                            "Messages go to a test inbox. It adds the store ONLINE",
                            "同时运行客户关系服务 trib-crm，用于会员消息和对接其他系统；消息发往测试收件箱，并添加门店 ONLINE"))
    up.add_argument("--ha", action="store_true",
                    help=tr("with failover: etcd, three PostgreSQL nodes under Patroni, two trib-hq and a proxy. "
                            "All users of this machine can reach that database without a password",
                            "启用故障切换：运行 etcd、由 Patroni 管理的三个 PostgreSQL 节点、两个 trib-hq 和一个代理。"
                            "本机所有用户都可以免密码访问该数据库"))
    up.add_argument("--archive", nargs="?", const="postgres", choices=("postgres", "citus"),
                    help=tr("with an archive for old months: a second PostgreSQL, or a Citus coordinator and two "
                            "workers",
                            "启用归档库，存放早期月份的日志：另一个 PostgreSQL，或 Citus 的一个协调节点加两个工作节点"))
    up.add_argument("--sample", action="store_true",
                    help=tr("a chain to look at: 6 named stores with members and months of trade, which keep selling. "
                            "It includes --crm, and takes about three minutes to make",
                            "示例连锁：6 家门店，带会员和数月的营业数据，并持续营业；已包含 --crm，生成约需三分钟"))
    for option, least, most, english, chinese in (
            ("days", 7, 90, f"days of trade, default {sample.DAYS}", f"营业天数，默认 {sample.DAYS}"),
            ("weeks", 0, 30, f"weeks before those days, each with one day of trade; default {sample.WEEKS}",
             f"此前再营业多少周（每周一天），默认 {sample.WEEKS}"),
            ("members", 20, 20000, f"default {sample.MEMBERS}", f"会员数，默认 {sample.MEMBERS}"),
            ("seed", 0, 999999, f"the same seed gives the same members and visits; default {sample.SEED}",
             f"种子相同则会员和到店记录相同，默认 {sample.SEED}")):
        up.add_argument(f"--{option}", type=number(least, most), metavar="N",
                        help=tr(f"with --sample: {english}", f"与 --sample 同用：{chinese}"))
    status = verb("status", "Show what is running; status 1 if something is not.",
                  "显示运行情况；有进程未运行时返回 1。")
    status.add_argument("--json", action="store_true")
    verb("down", "End everything that the chain started.", "结束该环境启动的所有进程。")
    for name, english, chinese in (("cut", "Cut a node's link to the level above.", "切断上行链路。"),
                                   ("heal", "Restore a link; returns when its stores are online "
                                    "and all waiting entries are booked.",
                                    "恢复链路；其下门店上线、积压流水入账后返回。"),
                                   ("kill", "End a process with SIGKILL.", "用 SIGKILL 结束进程。"),
                                   ("start", "Start a killed process again.", "重新启动被结束的进程。")):
        sub = verb(name, english, chinese)
        which = sub.add_mutually_exclusive_group(required=True)
        which.add_argument("--region", type=number(1, MAX_REGIONS), metavar="R")
        which.add_argument("--store", type=store_code, metavar="S")
        if name in ("kill", "start"):
            which.add_argument("--hq", action="store_true",
                               help=tr("with --ha: the active one" if name == "kill" else "with --ha: all that ended",
                                       "启用 --ha 时：主用进程" if name == "kill" else "启用 --ha 时：所有已结束的进程"))
            which.add_argument("--crm", action="store_true")
            which.add_argument("--etcd", action="store_true", help=tr("with --ha", "仅用于 --ha"))
        if name == "kill":
            which.add_argument("--primary", action="store_true",
                               help=tr("with --ha: the primary PostgreSQL and its Patroni",
                                       "仅用于 --ha：PostgreSQL 主库及其 Patroni"))
        if name == "start":
            which.add_argument("--postgres", action="store_true",
                               help=tr("with --ha: all killed PostgreSQL nodes; they return as replicas",
                                       "仅用于 --ha：所有被结束的 PostgreSQL 节点，它们将作为备库重新加入"))
        if name == "cut":
            sub.add_argument("--mode", choices=("blackhole", "reset"), default="blackhole")
    add = verb("add", "Enrol one more store, with a host and a till.", "增加一家门店，连同主机和一台收银机。")
    add.add_argument("--store", type=store_code, metavar="S", required=True)
    add.add_argument("--region", type=int, metavar="N", default=1)
    host = verb("new-host", "Set up a new host for a store, after `tribctl store replace`.",
                "执行 tribctl store replace 之后，为门店装一台新主机。")
    host.add_argument("--store", type=store_code, metavar="S", required=True)
    host.add_argument("--code", metavar="CODE", required=True,
                      help=tr("the code that tribctl printed", "tribctl 给出的入网码"))
    env = verb("env", "Print shell variables: a till's STORE and TOKEN; TRIB_HQ and TRIB_TOKEN for "
               "tribctl; PGHOST, PGPORT, PGUSER and PGDATABASE for psql. With --region: the relay's "
               "TRIB_RELAY and TRIB_TOKEN instead of a till's and HQ's.",
               "输出 shell 变量：收银台的 STORE、TOKEN；tribctl 的 TRIB_HQ、TRIB_TOKEN；psql 的 "
               "PGHOST、PGPORT、PGUSER、PGDATABASE。使用 --region 时，以区域中继的 TRIB_RELAY、"
               "TRIB_TOKEN 代替收银台和总部的变量。")
    env.add_argument("--admin", action="store_true",
                     help=tr("for the store's administrator, as in `tribctl lane pair`: TRIB_STORE and "
                             "its TRIB_TOKEN instead of HQ's",
                             "供门店管理员使用（如 tribctl lane pair）：以门店的 TRIB_STORE、TRIB_TOKEN "
                             "代替总部的变量"))
    which = env.add_mutually_exclusive_group()
    which.add_argument("--store", type=store_code, metavar="S",
                       help=tr("default: the first", "默认第一家"))
    which.add_argument("--region", type=int, metavar="R",
                       help=tr("the relay of a region", "某区域的中继"))
    replay = verb("replay", "Do the operations of a CSV file at the tills.",
                  "在收银机上重放 CSV 文件中的业务。")
    replay.formatter_class = argparse.RawDescriptionHelpFormatter
    replay.description = tr(
        """Do the operations of a CSV file at the tills.

Columns: order_no,store,card_no,at,kind,amount,of_order
  at        a date, or a time such as 2026-01-31T12:00:00+08:00; rows go in its order
  kind      topup, spend or refund
  amount    in fen, a whole number above 0
  of_order  of a refund: the sale's order_no; else empty""",
        """在收银机上重放 CSV 文件中的业务。

各列：order_no,store,card_no,at,kind,amount,of_order
  at        日期或时间，如 2026-01-31T12:00:00+08:00；按其先后执行
  kind      topup（充值）、spend（消费）或 refund（退款）
  amount    金额，单位为分，大于 0 的整数
  of_order  退款所对应的消费订单号；其他业务留空""")
    for option, metavar, english, chinese in (
            ("input", "FILE", "the CSV file, plain or gzip; - is stdin",
             "CSV 文件，可为 gzip；- 为标准输入"),
            ("rows", "N", "only the first N rows", "只执行前 N 行"),
            ("connections", "N", "calls in flight over all stores, 1 to 1024; default 32",
             "全部门店同时进行的调用数，1 到 1024，默认 32"),
            ("patience", "SECONDS", "how long a call without an answer is repeated; default 60",
             "无应答时重试的秒数，默认 60"),
            ("rate", "N", "start at most N operations a second; default: as fast as possible",
             "每秒最多开始 N 笔业务，默认不限"),
            ("accounts", "FILE", "write each card's balance, as last reported to the tills, as CSV",
             "将收银机最后得知的各卡余额写入该 CSV 文件")):
        replay.add_argument(f"--{option}", metavar=metavar, required=option == "input",
                            help=tr(english, chinese))
    return parser


def print_table(rows):
    """Print the status as a table."""
    heads = dict(zip(COLUMNS, COLUMNS if tr("en", "zh") == "en" else
                     ("节点", "进程", "状态", "上行", "模式", "链路", "已存", "已转发", "已入账", "地址")))
    cells = [heads, *({c: "-" if row.get(c) is None else str(row[c]) for c in COLUMNS}
                      for row in rows)]
    widths = {c: max(width_of(line[c]) for line in cells) for c in COLUMNS}
    for line in cells:
        print("  ".join(line[c] + " " * (widths[c] - width_of(line[c])) for c in COLUMNS).rstrip())


def show_status(chain, as_json):
    """Print what runs. Returns the exit status."""
    rows = chain.status()
    if as_json:
        print(json.dumps(rows, ensure_ascii=False))
    else:
        print_table(rows)
    return 0 if all(row["state"] == "running" for row in rows) else 1


def check_up(chain):
    """Raise ChainError if nothing of the chain runs."""
    if chain.state is None or not chain.is_running():
        raise ChainError(tr(f"no chain is running in {chain.dir}", f"{chain.dir} 中没有运行的连锁环境"))


def replay_command(chain, args):
    """The command line of trib-replay for our arguments."""
    if not os.path.exists(args.input) and args.input != "-":
        raise ChainError(tr(f"there is no file {args.input}", f"找不到文件 {args.input}"))
    if os.path.isdir(args.input):
        raise ChainError(tr(f"{args.input} is a folder", f"{args.input} 是目录"))
    check_up(chain)
    program = chain.program("trib-replay")
    if not os.path.exists(program):
        build()
    argv = [program, "--dir", chain.dir, "--input", args.input]
    for option in ("rows", "connections", "patience", "rate", "accounts"):
        if getattr(args, option) is not None:
            argv += [f"--{option}", getattr(args, option)]
    return argv


def print_env(chain, args):
    """Print lines for `. <(deploy/chain env)`."""
    check_up(chain)
    hq = chain.hq()
    database = dict(word.split("=", 1) for word in hq["postgres"].split())
    values = {"PGHOST": database["host"], "PGPORT": database["port"], "PGUSER": database["user"],
              "PGDATABASE": database["dbname"]}
    if "target_session_attrs" in database:
        values["PGTARGETSESSIONATTRS"] = database["target_session_attrs"]
    if args.region is not None:
        relay = chain.relay(args.region)
        values.update(TRIB_RELAY=relay["url"], TRIB_TOKEN=relay["token"])
    else:
        store = chain.store(args.store or chain.stores()[0]["store"])
        values.update(STORE=store["url"], TOKEN=store["token"])
        if args.admin:
            values.update(TRIB_STORE=store["url"], TRIB_TOKEN=store["admin_token"])
        else:
            values.update(TRIB_HQ=hq["url"], TRIB_TOKEN=hq["token"])
    for name, value in values.items():
        print(f"export {name}={shlex.quote(value)}")


def pick_node(chain, args):
    """The node that the arguments name."""
    if args.store:
        return chain.store(args.store)
    if args.region:
        return chain.relay(args.region)
    return chain.crm() if args.crm else chain.hq()


def ended(chain, nodes):
    return [node for node in nodes if chain.process(node["name"]).pid is None]


def pick_nodes(chain, args):
    """The nodes that the arguments of `kill` or `start` name."""
    is_kill = args.verb == "kill"
    is_database = args.primary if is_kill else args.postgres
    if not isinstance(chain, ha.HaChain):
        if is_database or args.etcd:
            raise ChainError(tr("this chain was started without --ha", "该环境启动时未使用 --ha"))
        return [pick_node(chain, args)]
    if args.crm and is_kill:
        return [chain.crm_beside(chain.active_hq()) or chain.crm()]
    if args.crm:
        return ended(chain, chain.crms()) or [chain.crm()]
    if not is_database and not args.hq:
        return [chain.etcd() if args.etcd else pick_node(chain, args)]
    if is_kill:
        return [chain.primary() if is_database else chain.active_hq()]
    nodes = chain.postgres_nodes() if is_database else chain.hqs()
    # A trib-crm exits when its trib-hq has ended.
    return ended(chain, nodes if is_database else [*nodes, *chain.crms()]) or nodes[:1]


def open_chain(args):
    """The chain in the folder. It has failover if it was made so, or if it is new and the arguments ask for that."""
    chain = Chain(args.dir)
    wants_ha = args.verb == "up" and args.ha
    if wants_ha and chain.state is not None and "ha" not in chain.state:
        raise ChainError(tr(f"{chain.dir} holds a chain without failover; choose a new folder with --dir",
                            f"{chain.dir} 中已有未启用故障切换的环境；请用 --dir 指定新目录"))
    if not wants_ha and not ha.is_in(chain.dir):
        return chain
    if args.verb == "up" and args.sample:
        raise ChainError(tr("the sample chain has no failover", "示例连锁不支持故障切换"))
    return ha.HaChain(args.dir)


def with_sample(chain, args):
    """The chain that `up` starts: a new sample chain if the arguments ask for one, and otherwise `chain`."""
    shape = {name: value for name in ("days", "weeks", "members", "seed") if (value := getattr(args, name)) is not None}
    if not args.sample:
        if shape:
            raise ChainError(tr("--days, --weeks, --members and --seed need --sample",
                                "--days、--weeks、--members 和 --seed 须与 --sample 同用"))
        return chain
    if (args.stores, args.regions, args.rules) != (None, None, None):
        raise ChainError(tr("the sample has its own stores and rules; leave out --stores, --regions and --rules",
                            "示例连锁自带门店和规则；请去掉 --stores、--regions 和 --rules"))
    if chain.state is None:
        return sample.SampleChain(chain.dir, **shape)
    if "sample" not in chain.state or not shape.items() <= chain.state["sample"].items():
        raise ChainError(tr(f"{chain.dir} holds another chain; choose a new folder with --dir, or take that chain "
                            "down and remove its folder",
                            f"{chain.dir} 中已有另一套连锁环境；请用 --dir 指定新目录，或先结束该环境并删除其目录"))
    return chain


def check_archive(chain, args):
    """Raise ChainError if the chain cannot have the archive that the arguments ask for."""
    has = (chain.state or {}).get("archive")
    if args.archive and has and has["citus"] != (args.archive == "citus"):
        raise ChainError(tr(f"{chain.dir} holds a chain with another kind of archive",
                            f"{chain.dir} 中的环境已有另一种归档库"))
    if args.archive == "citus":
        archive.require_citus()


def run(args):
    """Do what the arguments ask for. Returns the exit status."""
    if args.verb == "env":  # if it fails, no older values stay set
        print(f"unset {' '.join(VARIABLES)}", flush=True)
    chain = open_chain(args)
    chain.has_counter = True
    if args.verb == "up":
        if args.rules is not None and not os.path.isfile(args.rules):
            raise ChainError(tr(f"there is no file {args.rules}", f"找不到文件 {args.rules}"))
        if (args.stores or 3) < (args.regions or 1):
            raise ChainError(tr("there are more regions than stores", "区域数多于门店数"))
        if -(-(args.stores or 3) // (args.regions or 1)) > MAX_STORES_PER_REGION:
            raise ChainError(tr(f"at most {MAX_STORES_PER_REGION} stores fit in a region",
                                f"每个区域最多 {MAX_STORES_PER_REGION} 家门店"))
        chain = with_sample(chain, args)
        check_archive(chain, args)
        chain.up(args.stores, args.regions, args.rules)
        if args.archive and "archive" not in chain.state:
            chain.add_archive(args.archive == "citus")
        if args.crm and "crm" not in chain.state:
            inbox.add_crm(chain)
        if "sample" in chain.state:
            sample.start_tills(chain)
        say(f"chain: up in {chain.dir}", f"chain：已启动于 {chain.dir}")
        console.build(chain)
        pages = console.open_to_users(chain)
        for words in (console.words(pages), *console.region_words(pages)):
            say(*words)
        if counter.open_to_manager(chain):
            say(*counter.words(chain.state["counter"]))
        if "providers" in chain.state:
            say(*inbox.words(chain))
        if "sample" in chain.state:
            say(*sample.words(chain))
    elif args.verb == "down":
        chain.down()
    elif args.verb == "status":
        return show_status(chain, args.json)
    elif args.verb == "env":
        print_env(chain, args)
    elif args.verb == "replay":
        argv = replay_command(chain, args)
        chain.lift_quotas()
        say("chain: all quotas are lifted; to restore them: tribctl quota set --all default --reason TEXT",
            "chain：已取消所有限额；如需恢复，请执行 tribctl quota set --all default --reason TEXT")
        for store in chain.stores():
            chain.process(store["name"]).lower_priority(STORE_NICE)
        os.execv(argv[0], argv)
    elif args.verb == "add":
        check_up(chain)
        chain.add_store(args.store, args.region)
    elif args.verb == "new-host":
        chain.new_host(chain.store(args.store), args.code)
    elif args.verb == "cut":
        chain.cut(pick_node(chain, args), args.mode)
    elif args.verb == "heal":
        node = pick_node(chain, args)
        chain.heal(node)
        chain.wait_healed(node)
    else:
        is_ha = isinstance(chain, ha.HaChain)
        if is_ha:  # a chain that is down would be waited for as if it held an election
            check_up(chain)
        for node in pick_nodes(chain, args):
            getattr(chain, args.verb)(node)
            if is_ha and args.verb == "kill":
                say(f"chain: killed {node['name']}", f"chain：已结束 {node['name']}")
            elif is_ha:
                say(f"chain: started {node['name']}", f"chain：已启动 {node['name']}")
    return 0


def on_signal(number_, frame):
    """End as ^C does, by an exception, so that what we began is undone."""
    raise KeyboardInterrupt


def main():
    """Parse the arguments, run, and print an error as one sentence."""
    args = make_parser().parse_args()
    # SIGINT too, since a shell starts background processes with SIGINT ignored.
    for number_ in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number_, on_signal)
    failure.exit_after("chain", run, args)


if __name__ == "__main__":
    main()
