"""What deploy/demo shows: a live table of the chain, and the story below it. Without a terminal
that can show this, it prints the story as plain lines."""

import os
import time

from text import tr


class Plain:
    """The story as lines, as it happens."""

    def __init__(self, to):
        self.to = to
        self.began = time.monotonic()
        self.story = []  # (seconds since the start, text, its mood)
        self.watch = None  # a demo_region.Watch: the chain's present state
        self.film = None  # or a demo_film.Film, which gets a frame with each line

    def __enter__(self):
        return self

    def __exit__(self, *_):
        pass

    def open(self, watch):
        """Called when the tills begin to work."""
        self.watch = watch
        self.began = time.monotonic()

    def seconds(self):
        """Seconds since the tills began."""
        return int(time.monotonic() - self.began)

    def report(self, english, chinese, mood=""):
        """Show the next line of the story. The mood is "", "trouble", "refused" or "good"."""
        seconds, text = self.seconds(), tr(english, chinese)
        self.story.append((seconds, text, mood))
        self.show(seconds, text)
        if self.film is not None:
            self.watch.look()
            self.film.add(self)

    def show(self, seconds, text):
        """Show the new line."""
        print(f"{clock(seconds)}  {text}", file=self.to, flush=True)


def clock(seconds):
    """Minutes and seconds: " 0:07"."""
    return f"{seconds // 60:2d}:{seconds % 60:02d}"


def make_screen(to, is_plain):
    """A live screen if `to` is a terminal that can show one, otherwise plain lines."""
    if is_plain or not to.isatty() or os.environ.get("TERM", "dumb") in ("", "dumb"):
        return Plain(to)
    try:
        from demo_live import Live  # pylint: disable=import-outside-toplevel
    except ImportError:  # TRIB_BUILD was built elsewhere, and nothing was installed here
        return Plain(to)
    return Live(to)
