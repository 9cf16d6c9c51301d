"""deploy/demo: a whole chain works for a minute, has failures, and its books are proved."""

import argparse
import contextlib
import json
import os
import shutil
import signal
import sys
import tempfile

import cluster
import demo_proof
import failure
from chain import number, on_signal
from demo_load import Load
from demo_region import Watch
from demo_screen import make_screen
from demo_story import Story
from text import ChainError, say, tr

SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def make_parser():
    """The parser of the command line."""
    parser = argparse.ArgumentParser(prog="deploy/demo", description=tr(
        "Start a whole chain, work at its tills, take a region offline, kill a store's agent, prove the "
        "books, end everything.",
        "启动一整套连锁环境：收银营业、区域离线、强制终止门店程序、核对账目，最后结束全部进程。"))
    parser.add_argument("--seed", type=number(0, 999999), default=1, metavar="S",
                        help=tr("the same seed gives the same operations; default 1",
                                "种子相同则业务相同，默认 1"))
    parser.add_argument("--stores", type=number(1, 300), default=6, metavar="N",
                        help=tr("default 6", "默认 6"))
    parser.add_argument("--regions", type=number(1, 99), metavar="R",
                        help=tr("default 2, or 1 for a single store", "默认 2；仅一家门店时为 1"))
    parser.add_argument("--seconds", type=number(1, 3600), default=45, metavar="T",
                        help=tr("how long the tills work; default 45", "营业秒数，默认 45"))
    parser.add_argument("--headless", action="store_true",
                        help=tr("plain lines, no live screen", "逐行输出，不显示动态界面"))
    parser.add_argument("--json", action="store_true",
                        help=tr("standard output is one line of JSON; the story goes to standard "
                                "error", "标准输出仅一行 JSON，过程输出到标准错误"))
    parser.add_argument("--film", type=argparse.FileType("w", encoding="utf-8"), metavar="FILE",
                        help=tr("write what the screen showed as a moving picture, in SVG",
                                "将屏幕画面保存为 SVG 动画"))
    return parser


def work(chain, args, screen):
    """Run the demo on a chain that is up. Returns what happened, as --json prints it, and the proof."""
    with Watch(chain) as watch, Load(chain, args.seed, args.seconds) as load:
        screen.open(watch)
        story = Story(chain, screen.report, args.seconds)
        story.play()
        summary, reported = load.finish()
        demo_proof.wait_booked(chain)
        screen.report("The stores close. HQ has booked every entry, and checks the books.",
                      "门店打烊。总部已全部入账，开始核对账目。")
        proof = demo_proof.prove(chain, {**reported, **story.tills.reported})
        watch.look()
        kinds, own = summary["by_kind"], story.tills.counts
        result = {"entries": proof.entries, "sales": kinds["spend"]["count"] + own["spend"],
                  "topups": kinds["topup"]["count"] + own["topup"],
                  "refunds": kinds["refund"]["count"],
                  "refused": sum(summary["refused"].values()) + own["refused"],
                  "cuts": story.cuts, "kills": story.kills, "replayed": summary["replayed"],
                  "difference": proof.difference, "seed": args.seed, "seconds": args.seconds}
        demo_proof.print_result(screen.report, result, proof, args.stores)
    if result["refused"] != load.wrong + own["refused"]:
        refused = summary["refused"]
        raise ChainError(tr(f"{load.wrong} operations should have been refused: {refused}",
                            f"应拒绝 {load.wrong} 笔业务：{refused}"))
    return result, proof


def begin_ending():
    """Say that the demo ends, since this takes some seconds. From now on ^C is ignored, so that
    nothing is left behind."""
    handle_signals(signal.SIG_IGN)
    with contextlib.suppress(OSError):  # the terminal may be gone
        os.write(2, tr("demo: ending everything\n", "demo：正在结束全部进程\n").encode())


def on_early_signal(number_, frame):
    """Handle a signal that comes while the chain starts."""
    begin_ending()
    on_signal(number_, frame)


def handle_signals(handler):
    """Set the handler of all signals that end us, also of SIGINT: a shell starts background
    processes with SIGINT ignored."""
    for number_ in SIGNALS:
        signal.signal(number_, handler)


def run(args):
    """Start the chain, run the demo, end everything. Returns the exit status."""
    regions = args.regions or min(2, args.stores)
    if args.stores < regions:
        raise ChainError(tr("there are more regions than stores", "区域数多于门店数"))
    cluster.build()
    directory = tempfile.mkdtemp(prefix="trib.", dir="/tmp")
    chain = cluster.Chain(directory)
    try:
        handle_signals(on_early_signal)
        chain.up(args.stores, regions)
        chain.lift_quotas()
        handle_signals(on_signal)
        with make_screen(sys.stderr if args.json else sys.stdout, args.headless) as screen:
            if args.film:
                from demo_film import Film  # pylint: disable=import-outside-toplevel
                screen.film = Film()
            result, proof = work(chain, args, screen)
            if args.film:
                with args.film:
                    screen.film.save(args.film)
        if args.json:
            print(json.dumps(result))
        if not proof.is_right:
            raise ChainError(tr("the books are not proved", "账目核对未通过") + f"\n{proof.report}")
    except Exception as error:
        failure.attach_logs(error, directory)
        raise
    finally:
        if signal.getsignal(signal.SIGINT) != signal.SIG_IGN:
            begin_ending()
        chain.end()
        shutil.rmtree(directory, ignore_errors=True)
    say("To look around the console of a chain with 60 days of trade, run: deploy/chain up --sample",
        "想在管理后台查看一家已营业 60 天的连锁，请执行：deploy/chain up --sample")
    return 0


def main():
    """Parse the arguments, run, and print an error as one sentence."""
    args = make_parser().parse_args()
    sys.stdout.reconfigure(errors="replace")  # if the locale has no such quotation marks
    handle_signals(on_signal)
    failure.exit_after("demo", run, args)


if __name__ == "__main__":
    main()
