"""How deploy/chain and deploy/demo end: a failure is one sentence, and the path of a log that has the details."""

import glob
import os
import select
import shlex
import sys
import tempfile
import traceback

from programs import tail
from text import ChainError, is_chinese, say, tr

LOG_LINES = 40  # of each process


def attach_logs(error, directory):
    """Add the ends of a chain's logs to an exception, so that they outlive the chain's folder."""
    if hasattr(error, "__notes__"):  # it has them already
        return
    for pattern in ("log/*.log", "pg/log"):
        for name in sorted(glob.glob(pattern, root_dir=directory)):
            error.add_note(f"\n== {name}\n{tail(os.path.join(directory, name), LOG_LINES)}")


def sentence_of(error):
    """The first line of a ChainError. That may come from a program which has only English texts."""
    if not isinstance(error, ChainError):
        return tr("an unexpected error has occurred", "发生意外错误")
    line = str(error).partition("\n")[0].rstrip(".:。：")
    return f"操作失败（{line}）" if is_chinese() and line.isascii() else line


def report(name, error):
    sentence = sentence_of(error)
    try:
        with tempfile.NamedTemporaryFile("w", encoding="utf-8", errors="replace", prefix=f"trib-{name}.", suffix=".log",
                                         delete=False) as log:
            print(shlex.join([f"deploy/{name}", *sys.argv[1:]]), file=log)
            traceback.print_exception(error, file=log)
    except OSError as why:
        say(f"{name}: {sentence}; no log could be written: {why.strerror}", f"{name}：{sentence}；无法写入日志：{why.strerror}")
    else:
        say(f"{name}: {sentence}; the log is {log.name}", f"{name}：{sentence}；日志见 {log.name}")


def exit_after(name, run, args):
    """Exit with the status that run(args) returns, or report why it has failed."""
    try:
        sys.exit(run(args))
    except KeyboardInterrupt:
        say(f"{name}: interrupted", f"{name}：已中断")
        sys.exit(130)
    except Exception as error:
        if isinstance(error, BrokenPipeError) and has_lost_reader():  # as after `| head`
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        else:
            report(name, error)
        sys.exit(1)


def has_lost_reader():
    """Whether our output goes to a closed pipe. A socket raises BrokenPipeError too."""
    outputs = select.poll()
    for stream in (sys.stdout, sys.stderr):
        outputs.register(stream, select.POLLERR)
    return bool(outputs.poll(0))
