"""The demo's screen in a terminal: drawn anew several times a second, to fit its size."""

import datetime

import rich.live
from rich.console import Console
from rich.table import Table
from rich.text import Text

from demo_region import sum_up
from demo_screen import Plain, clock
from text import money, tr, wrap

REFRESHES_PER_SECOND = 4
STORY_LEAST = 6  # lines that the table leaves for the story and the rule above it
CLOCK_WIDTH = 7
SEEN_NOW_SECONDS = 6  # a store without customers still reports every 5 s


def seen(row):
    """How long ago the relay last received a message from a store; "" for sums."""
    if not row.get("last_seen"):
        return ""
    as_of, last = (datetime.datetime.fromisoformat(row[name].replace("Z", "+00:00"))
                   for name in ("as_of", "last_seen"))
    ago = int((as_of - last).total_seconds())
    return tr("now", "刚刚") if ago < SEEN_NOW_SECONDS else tr(f"{ago} s ago", f"{ago} 秒前")


# Of each column: the heading, the least width, and the text for a store or for sums.
COLUMNS = {
    "unsent": (("unsent", "待上传"), 6, lambda row: f"{row['unsent']:,}"),
    "seen": (("last seen", "最近联系"), 9, seen),
    "sales": (("sales today", "今日消费"), 11, lambda row: money(row["sales"])),
    "top_ups": (("top-ups", "今日充值"), 12, lambda row: money(row["top_ups"])),
    "refunds": (("refunds", "今日退款"), 10, lambda row: money(row["refunds"])),
}
DISPENSABLE = ("refunds", "seen", "top_ups", "sales", "unsent")  # left out in this order if narrow
ONLINE, OFFLINE, DOWN = (("online", "在线"), "green"), (("offline", "离线"), "yellow"), \
    (("down", "停机"), "bold red")
MOODS = {"": "", "trouble": "yellow", "refused": "red", "good": "green"}


class Board:
    """The chain and its story, as much of them as there is room for."""

    def __init__(self, screen, is_whole=False):
        self.screen = screen
        self.is_whole = is_whole  # without a limit of lines

    def __rich_console__(self, console, options):
        regions = self.screen.watch.regions
        width, height = options.max_width, None if self.is_whole else options.size.height
        rows = self._rows(regions, None if height is None else height - STORY_LEAST - 3)
        hidden = sum(len(r.stores) for r in regions) - sum(s is not None for _, s in rows)
        yield self._title(width)
        yield self._fitting_table(rows, hidden, regions, console, options)
        yield Text("─" * width, "dim", no_wrap=True)
        story = list(self._story(width))
        if height is not None:
            story = story[-max(1, height - len(rows) - (hidden > 0) - 4):]
        yield from story

    def _title(self, width):
        text = Text(" ", no_wrap=True, overflow="ellipsis")
        text.append(tr("Tributary", "百川 Tributary"), "bold")
        text.append(tr("  a chain on this machine", "  本机上的一整套连锁"), "dim")
        text.append(f"{clock(self.screen.seconds()):>{max(7, width - text.cell_len - 2)}}", "bold")
        return text

    @staticmethod
    def _rows(regions, room):
        """[(region, its store or None)], not more than there is room for."""
        rows = [(r, s) for r in regions for s in (None, *r.stores)]
        if room is None or len(rows) <= room:
            return rows
        each = max(0, (room - len(regions)) // len(regions))
        return [(r, s) for r in regions for s in (None, *r.stores[:each])][:max(0, room)]

    def _fitting_table(self, rows, hidden, regions, console, options):
        """The table, with as many columns as fit."""
        for dropped in range(len(DISPENSABLE) + 1):
            columns = [COLUMNS[c] for c in COLUMNS if c not in DISPENSABLE[:dropped]]
            table = self._table(rows, hidden, regions, columns)
            if console.measure(table, options=options.update(width=999)).maximum <= \
                    options.max_width:
                break
        return table

    def _table(self, rows, hidden, regions, columns):
        table = Table(box=None, padding=(0, 2, 0, 0), pad_edge=False, header_style="dim")
        table.add_column(tr(" store", " 门店"), no_wrap=True, min_width=9)
        table.add_column(tr("state", "状态"), no_wrap=True, min_width=7)
        for head, least, _ in columns:
            table.add_column(tr(*head), no_wrap=True, justify="right", min_width=least)
        for region, store in rows:
            (words, style), of = self._state(region, store), store or region.sums
            name = store["store"] if store else tr(f"region {region.number}",
                                                   f"区域 {region.number}")
            table.add_row(f" {name}", Text(tr(*words), style),
                          *(text({**of, "as_of": region.as_of}) for _, _, text in columns),
                          style="" if store else "bold")
        if hidden:
            table.add_row(tr(f" {hidden} more", f" 另有 {hidden} 家"), style="dim")
        total = sum_up([r.sums for r in regions])
        stores = sum(len(r.stores) for r in regions)
        table.add_row(tr(" 1 store" if stores == 1 else f" {stores} stores", f" {stores} 家合计"), "",
                      *(text(total) for _, _, text in columns), style="bold")
        return table

    @staticmethod
    def _state(region, store):
        if store and not store["is_up"]:
            return DOWN
        return ONLINE if region.is_hq_reached else OFFLINE

    def _story(self, width):
        for seconds, said, mood in self.screen.story:
            for i, line in enumerate(wrap(said, width - CLOCK_WIDTH)):
                yield Text.assemble((f"{clock(seconds) if i == 0 else '':{CLOCK_WIDTH}}", "dim"),
                                    (line, MOODS[mood]), no_wrap=True)


class Live(Plain):
    """Fills the terminal while the tills work. Then the last table and the story stay there."""

    def __init__(self, to):
        super().__init__(to)
        self.console = Console(file=to, highlight=False)
        self._live = None

    def open(self, watch):
        super().open(watch)
        self._live = rich.live.Live(console=self.console, screen=True,
                                    get_renderable=lambda: Board(self),
                                    refresh_per_second=REFRESHES_PER_SECOND)
        self._live.start(refresh=True)

    def __exit__(self, *_):
        if self._live is not None:
            self._live.stop()
            self.console.print(Board(self, is_whole=True))

    def show(self, seconds, text):
        if self._live is not None:
            self._live.refresh()
