"""The demo's screen as a moving picture: one SVG file with a frame for each line of the story.

The frames are one below the other on a strip, which moves behind a window of a terminal's size."""

import html
import io
import re

from rich.console import Console
from rich.screen import Screen

from demo_live import Board
from text import width_of

COLUMNS, ROWS = 80, 24
FRAME_SECONDS, LAST_SECONDS = 3, 8
CELL, LINE = 12.2, 24.4  # as Console.export_svg() lays them out
MARGIN = 12
TEXT = re.compile(r'<text class="([^"]*)" x="([^"]*)" y="([^"]*)"[^>]*>(.*?)</text>\n?', re.S)
# The picture brings no font, since it must not load one from a server. A viewer that shows no
# animations shows the last frame.
FORMAT = """\
<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %(width)g %(height)g">
<style>
.{unique_id}-matrix {{ font: 20px ui-monospace, Menlo, Consolas, "DejaVu Sans Mono", monospace }}
{styles}
#strip {{ transform: translateY(-%(end)gpx) }}
#strip {{ animation: %(seconds)ds steps(%(steps)d) infinite strip }}
@keyframes strip {{ from {{ transform: none }} %(moving)g%% {{ transform: translateY(-%(end)gpx) }} }}
@media (prefers-reduced-motion) {{ #strip {{ animation: none }} }}
</style>
<clipPath id="window"><rect width="%(inner)g" height="%(page)g"/></clipPath>
<rect width="100%%" height="100%%" rx="8" fill="#1b1e24"/>
<g transform="translate(%(margin)d,%(margin)d)" clip-path="url(#window)"><g id="strip">
{backgrounds}<g class="{unique_id}-matrix">
{matrix}
</g></g></g>
</svg>
"""


class Film:
    """Frames of a screen."""

    def __init__(self):
        self.n = 0
        self.strip = Console(file=io.StringIO(), record=True, width=COLUMNS, height=ROWS,
                             force_terminal=True, color_system="truecolor", highlight=False)

    def add(self, screen):
        """The screen as it is now."""
        if self.n > 0:
            self.strip.line()  # a screen's last line has no newline
        self.strip.print(Screen(Board(screen)))
        self.n += 1

    def save(self, to):
        """Write the SVG."""
        page, steps = ROWS * LINE, self.n - 1
        seconds = steps * FRAME_SECONDS + LAST_SECONDS
        svg = self.strip.export_svg(title="", unique_id="t", code_format=FORMAT % {
            "width": COLUMNS * CELL + 2 * MARGIN, "height": page + 2 * MARGIN, "margin": MARGIN,
            "inner": COLUMNS * CELL, "page": page, "end": steps * page, "steps": max(1, steps),
            "seconds": seconds, "moving": 100 * steps * FRAME_SECONDS / seconds})
        to.write(TEXT.sub(_position, svg))


def _position(match):
    """Split a piece of text into Chinese and other parts, and put each at its true position. Rich
    assumes that all characters are equally wide."""
    parts, x = [], float(match[2])
    for part in re.findall(r"\s+|[\u2e80-\uffff]+|[^\s\u2e80-\uffff]+(?:\s[^\s\u2e80-\uffff]+)*",
                           html.unescape(match[4]).replace("\xa0", " ")):
        width = width_of(part) * CELL
        if not part.isspace():
            parts.append(f'<text class="{match[1]}" x="{x:g}" y="{match[3]}" '
                         f'textLength="{width:g}">{html.escape(part)}</text>')
        x += width
    return "".join(parts)
