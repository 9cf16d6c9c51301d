"""Opens the console's screens on the generated month, in Chromium. Their pictures are kept beside the programs."""

import os
import subprocess
import time
import types

from bench import TOP, BenchError, Result, say
from console_case import Browser, lacking
from web import call

PASSWORD = "a month of orders"


def sign_in(hq, token):
    """Returns the browser of somebody in finance."""
    url = hq.endpoints()["http"]
    call(f"{url}/v1/users", "POST", token, {"name": "lin", "role": "finance"})
    call(f"{url}/v1/users/lin/password", "POST", token, {"password": PASSWORD})
    console = {"url": url + "/", "users": [{"password": PASSWORD}]}
    page = Browser(types.SimpleNamespace(programs=hq.programs, state={"console": console}), hq.dir)
    page.sign_in("lin")
    return page


def time_screens(hq, token, days):
    """Returns a list with the result; it is empty if this machine cannot open the pages."""
    if lacking() or subprocess.run([os.path.join(TOP, "deploy/console.sh"), hq.programs], check=False).returncode != 0:
        say(f"month: the console is left out: {lacking() or 'its libraries are missing'}")
        return []
    month = f"{days[0]:%Y-%m}"
    (store, day), = hq.sql("SELECT store, business_day FROM book.day WHERE state = 'differs' LIMIT 1")
    screens = {"today": "/today", "stores": "/stores", "days": f"/days?month={month}",
               "day": f"/days?month={month}&store={store}&day={day}", "liability": "/liability",
               "settlement": f"/settlements?period={month}", "statement": f"/settlements?period={month}&store={store}",
               "exceptions": "/exceptions"}
    result = Result("month", "the console on these books", ("screen", "seconds until it is drawn", "rows"))
    page = sign_in(hq, token)
    try:
        for name, address in screens.items():
            began = time.perf_counter()
            page.go(address)
            result.row(name, time.perf_counter() - began, len(page.texts("tbody tr")))
            if wrong := page.texts(".failure, .note.danger[role=alert]") + page.errors():
                raise BenchError(f"{address}: {wrong}")
            page.keep(f"month-{name}.png")
    finally:
        page.driver.quit()
    return [result]
