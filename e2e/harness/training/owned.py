"""An instrumented job without PyTorch that goes wrong as its first argument says."""

import os
import sys
import time

import ringrift

CASE = sys.argv[1]
# The simulated GPUs are always busy, which would hide a hang.
if CASE != "hang":
    open(f"gpu.{os.getpid()}", "w").close()
for step in ringrift.watch(range(100)):
    time.sleep(0.25)
    if step == 60 and CASE == "hang":
        while not os.path.exists("time-out"):
            time.sleep(1)
        raise RuntimeError("Timed out waiting 1800000ms for recv operation to complete")
    if step == 60 and CASE == "oom":
        raise RuntimeError("CUDA out of memory. Tried to allocate 2.00 GiB")
    if step == 60 and CASE == "bug":
        raise KeyError("label")
