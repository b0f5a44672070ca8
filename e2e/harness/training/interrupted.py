"""An instrumented job without PyTorch that is interrupted as its first argument says.

The second argument is the step of a hang. A step takes 0.5 s.
"""

import os
import sys
import time

import ringrift

CASE, WORK = sys.argv[1], f"{os.environ['SLURMD_NODENAME']}/work"
HANG_STEP = int(sys.argv[2]) if len(sys.argv) > 2 else 10
if "SLURM_RESTART_COUNT" in os.environ and CASE != "always-hang":
    CASE = "none"
if CASE in ("xid", "log-only"):
    open(f"{WORK}/gpu.{os.getpid()}", "w").close()
for step in ringrift.watch(range(100_000)):
    time.sleep(0.5)
    if step == HANG_STEP and "hang" in CASE:
        time.sleep(80 if CASE == "hang-timeout" else 3600)
        raise RuntimeError("Timed out waiting 1800000ms for recv operation to complete")
    if step == 50 and CASE == "xid":
        open(f"{WORK}/xid.{os.getpid()}", "w").close()
    if step == 52 and CASE in ("xid", "log-only"):
        raise RuntimeError("CUDA error: uncorrectable ECC error encountered")
