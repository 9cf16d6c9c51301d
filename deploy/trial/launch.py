"""Runs a Python program of this folder: launch.py MODULE [ARGUMENT...].

The modules of the folders below import each other by their plain names. Tests run this file by runpy.run_path(), which
only sets the search path."""

import os
import runpy
import sys

HERE = os.path.dirname(os.path.abspath(__file__))
FOLDERS = [os.path.join(HERE, name) for name in ("chain", "demo", "providers", "sample")]
sys.path[:0] = FOLDERS

if __name__ == "__main__":
    runpy.run_module(sys.argv.pop(1), run_name="__main__")
