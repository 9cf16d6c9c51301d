"""A migrated PostgreSQL cluster that each test chain copies, because `initdb` and the migrations take five
times as long as a copy. Each chain still runs its own server: tests kill it, and roles belong to a whole cluster.

run.py puts the path of an empty folder into TRIB_TEST_TEMPLATE, and removes the folder after the run. The first chain
of the run creates the template there. Without that variable, each chain creates its own cluster.
"""

import fcntl
import os
import shutil

from programs import run_program

VARIABLE = "TRIB_TEST_TEMPLATE"


def copy_to(directory, create):
    """Put a copy of the template where deploy/postgres.sh expects the cluster of `directory`, unless one is there.

    `create(folder)` must leave a migrated, stopped cluster in that folder. It is called once for each run."""
    home, target = os.environ.get(VARIABLE), os.path.join(directory, "pg")
    if not home or os.path.exists(os.path.join(target, "data")):
        return
    template = os.path.join(home, "data")
    with open(os.path.join(home, "lock"), "w", encoding="ascii") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not os.path.exists(template):
            shutil.rmtree(os.path.join(home, "pg"), ignore_errors=True)  # what a failed attempt left
            create(home)
            os.rename(os.path.join(home, "pg", "data"), template)
    os.makedirs(target, mode=0o700, exist_ok=True)
    run_program(["cp", "-a", template, target])
