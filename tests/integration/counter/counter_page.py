"""Debian's Chromium before a store's counter, with a keyboard, a scanner and a finger.

The page tells a scanner from a typist by the times of the keys. So each event carries its own time, and a busy machine
changes nothing."""

import pathlib
import time

from console_case import AXE, FIND, Browser
from harness import wait_until

DESKTOP, HANDHELD = (1366, 768), (360, 720)
CLICKABLE = "button, button > span, a"  # a button's own text may end with its key
TYPIST_S, SCANNER_S = 0.2, 0.004
NAMED = {"Enter": 13, "Escape": 27, "Tab": 9, "ArrowLeft": 37, "ArrowUp": 38, "ArrowRight": 39, "ArrowDown": 40,
         "Backspace": 8, "Delete": 46, "PageDown": 34, **{f"F{n}": 111 + n for n in range(1, 11)}}
SIGNS = {" ": "Space", ".": "Period", "-": "Minus", "+": "NumpadAdd", "*": "NumpadMultiply", "/": "Slash"}
CONTROL, SHIFT = 2, 8
# Sets how the device prints, and keeps the texts of each receipt in `papers`.
PRINTER = """const pen = CanvasRenderingContext2D.prototype, drawn = []
pen.realFillText ??= pen.fillText
pen.fillText = function (text, ...at) { drawn.push(text); this.realFillText(text, ...at) }
window.papers = []
window.print = () => papers.push(drawn.splice(0).join(' '))
return pageModule('print').then(({ printing }) => (printing.by = arguments[0]))"""


def full_width(text):
    return "".join(chr(ord(c) + 0xFEE0) for c in text)


def key_event(key):
    """The fields of a key's event on a US keyboard."""
    if key in NAMED:
        return {"key": key, "code": key, "windowsVirtualKeyCode": NAMED[key], "text": "\r" * (key == "Enter")}
    return {"key": key, "text": key, "modifiers": SHIFT * key.isupper(),
            "code": SIGNS.get(key) or ("Digit" if key.isdigit() else "Key") + key.upper()}


class CounterPage(Browser):
    now = 0

    def cdp(self, command, **params):
        return self.driver.execute_cdp_cmd(command, params)

    def probe_tab(self):
        super().probe_tab()
        self.cdp("Page.addScriptToEvaluateOnNewDocument",
                 source=pathlib.Path(__file__).with_name("counter_probe.js").read_text("utf-8"))

    def speak(self, language):
        self.driver.execute_async_script(
            "pageModule('language').then(m => arguments[1](m.speak(arguments[0])))", language)

    def open(self, url):
        self.driver.get(url)
        self.wait_for(".frame, .gate")
        self.speak("en")

    def reload(self):
        self.driver.refresh()
        self.wait_for(".frame, .gate")

    def wait_for(self, selector):
        self._until_done(lambda: self.js("return !!document.querySelector(arguments[0])", selector), selector)

    def wait_for_answer(self, script, *args):
        return self._until_done(lambda: self.js(script, *args), str(args))

    def settle(self):
        """Behind a dialog, the screen may be busy until the cashier has answered."""
        self._until_done(lambda: self.js("const top = document.querySelector('dialog[open]') ?? document;"
                                         " return probe.calls === 0 && !top.querySelector('[aria-busy=true]')"),
                         "a page that has its answers")

    def pause(self, seconds=TYPIST_S):
        self.now = max(self.now + seconds, time.time())

    def key_down(self, after=SCANNER_S, **event):
        """The command for a key that comes so long after the last one."""
        self.now += after
        return "Input.dispatchKeyEvent", {"type": "keyDown" if event.get("text") else "rawKeyDown",
                                          "timestamp": self.now, **event}

    def send(self, after=SCANNER_S, **event):
        self.driver.execute_cdp_cmd(*self.key_down(after, **event))

    def press(self, *keys):
        """As a typist does. Each argument is a key's name, or a text."""
        for key in [one for text in keys for one in ([text] if text in NAMED else text)]:
            self.pause()
            self.send(**key_event(key))

    def type(self, label, keys):
        """These keys have the real time. A scan must not follow them so soon that it seems to begin with them."""
        super().type(label, keys)
        self.pause(0)

    def scan(self, code, way="plain", pause_before=None):
        for command in self.scan_commands(code, way, pause_before):
            self.driver.execute_cdp_cmd(*command)

    def scan_commands(self, code, way, pause_before=None):
        """The other ways are those of Chinese input methods, of Android, and of scanners with other ends.
        The scanner stalls before the character with the number `pause_before`."""
        self.pause()
        for at, character in enumerate(code, 1):
            event = key_event(character)
            self.now += 0.05 * (at == pause_before)
            if way == "ime":
                yield self.key_down(**{**event, "key": "Process", "text": "", "windowsVirtualKeyCode": 229})
                yield "Input.imeSetComposition", {"text": "拼" * at, "selectionStart": at, "selectionEnd": at}
            elif way == "full width":
                yield self.key_down(**{**event, "key": full_width(character), "text": full_width(character)})
            elif way == "no codes":
                yield self.key_down(key="Unidentified", windowsVirtualKeyCode=229)
                yield "Input.insertText", {"text": full_width(character)}
            else:
                yield self.key_down(**event)
            if character == " ":  # a button acts when this key is released
                yield "Input.dispatchKeyEvent", {"type": "keyUp", "timestamp": self.now, "key": " ", "code": "Space",
                                                 "windowsVirtualKeyCode": 32}
        if way == "tab":
            yield self.key_down(**key_event("Tab"))
        yield self.key_down(0.1 if way == "late enter" else SCANNER_S, **key_event("Enter"))
        if way == "cr lf":
            yield self.key_down(**key_event("Enter"))
            yield self.key_down(key="j", code="KeyJ", modifiers=CONTROL, windowsVirtualKeyCode=74)

    def click(self, text, selector=CLICKABLE, row=None):
        super().click(text, selector, row)

    def tap(self, text, selector=CLICKABLE, times=1):
        """With a finger, on the element with this text, or with any text if that is None."""
        x, y = self._until_done(lambda: self.js(f"""const found = (() => {{ {FIND} }})()
            if (!found || found.disabled) return null
            found.scrollIntoView({{ block: 'nearest' }})
            const {{ x, y, width, height }} = found.getBoundingClientRect(), at = [x + width / 2, y + height / 2]
            window.taps = 0
            onclick = () => taps++
            return found.contains(document.elementFromPoint(...at)) && at""", selector, text, None), f"a tap on {text}")
        self.pause(1)
        for _ in range(times):
            for kind, points in (("touchStart", [{"x": x, "y": y}]), ("touchEnd", [])):
                self.now += 0.05
                self.cdp("Input.dispatchTouchEvent", type=kind, touchPoints=points, timestamp=self.now)
        wait_until(lambda: self.js("return taps"), what="the tap's click")

    def pair(self, code, pin, with_shift=True):
        """With a manager's code."""
        self.press(code, "Enter")
        for label in ("New PIN (6 digits)", "New PIN again"):
            self.see(label)
            self.press(pin, "Enter")
        self.wait_for(".frame")
        if with_shift:
            self.open_shift()

    def open_shift(self):
        """Without the screen, and with an empty drawer. Nothing happens if the lane has an open shift."""
        self.driver.execute_async_script("""const done = arguments[0]
            Promise.all([pageModule('api'), pageModule('session')]).then(([api, { session, noteShift }]) =>
              session.value.shift ??
                api.call('POST', '/shifts', { action: 'open', amount: 0 }, { key: api.randomId() }).then(noteShift))
              .then(() => done())""")

    def count_tones(self):
        """Count the tones that the page plays from now on. One ring has four."""
        self.js("""const { start } = OscillatorNode.prototype
            window.tones = 0
            OscillatorNode.prototype.start = function (at) { tones++; start.call(this, at) }""")

    def tones(self):
        return self.js("return tones")

    def lose(self, call, kind, times=1):
        self.js("network.hits = 0; network.fault = arguments[0]", {"call": call, "kind": kind, "times": times})

    def look(self, name, languages=("zh", "en")):
        """Judge the page as it is, and keep the pictures counter-NAME.LANGUAGE.png."""
        if not self.js("return 'axe' in window"):
            self.js(self.axe)
        for language in languages:
            self.speak(language)
            self.draw(f"counter-{name}.{language}.png")
            wrong = self.faults() + (self.driver.execute_async_script(AXE) if language == languages[-1] else [])
            assert not wrong, f"{name}.{language}: {wrong}"
        self.speak("en")
