"""Installs and builds what a runner needs. A runner calls it before it imports a module that needs those packages."""

import os
import pathlib
import subprocess
import sys

TOP = pathlib.Path(__file__).resolve().parents[1]


def run_script(name, *arguments):
    """Run a script of deploy/, unless TRIB_BUILD is set. If it fails, it has reported why, and we exit."""
    if not os.environ.get("TRIB_BUILD") and subprocess.call([TOP / "deploy" / name, *arguments],
                                                            stdin=subprocess.DEVNULL, stdout=2) != 0:
        sys.exit(1)


def install(*more):
    """Install the packages of a chain and of the harness, and these tiers or packages of deploy/packages."""
    run_script("install.sh", "chain", "harness", *more)


def build():
    """Build everything. A chain builds only the programs, without the libraries that tests preload."""
    run_script("build.sh")
