"""A job without ringrift.py that logs like nanoGPT, at 2 steps per second, and resumes from its checkpoint.

The file JOB.ATTEMPT.FAULT injects a fault into the last rank's GPU:
  lost    The GPU falls off the bus, and all ranks hang.
  crash   The GPU needs a reset, and all ranks fail.
  reset   The GPU needs a reset, and training continues.
"""

import itertools
import os
import time
from pathlib import Path

JOB, NODE = os.environ["SLURM_JOB_ID"], os.environ["SLURMD_NODENAME"]
RANK, ATTEMPT = int(os.environ["SLURM_PROCID"]), int(os.environ.get("SLURM_RESTART_COUNT", 0))
IS_LAST = RANK == int(os.environ["SLURM_NTASKS"]) - 1
CHECKPOINT = Path(f"{JOB}.checkpoint")


def is_due(fault: str) -> bool:
    return Path(f"{JOB}.{ATTEMPT}.{fault}").exists()


def tell_driver(request: str) -> None:
    Path(f"{NODE}/work/{request}.{os.getpid()}").touch()


start = int(CHECKPOINT.read_text()) if CHECKPOINT.exists() else 0
tell_driver("gpu")
print(f"attempt {ATTEMPT} rank {RANK} on {NODE} at {time.time()} resumes from {start}", flush=True)
needs_reset = False
for step in itertools.count(start + 1):
    time.sleep(0.5)
    if is_due("lost"):
        tell_driver("lost" if IS_LAST else "wait")
        time.sleep(3600)
    if is_due("crash"):
        if IS_LAST:
            tell_driver("xid")
        time.sleep(1 if IS_LAST else 2)
        raise RuntimeError("CUDA error: uncorrectable ECC error encountered" if IS_LAST else "Connection closed by peer")
    if IS_LAST and not needs_reset and is_due("reset"):
        needs_reset = True
        tell_driver("xid")
    if RANK == 0:
        print(f"iter {step}: loss {2 + 1 / step:.4f}, time 500.00ms, mfu 40.00%", flush=True)
        if step % 10 == 0:
            print("saving checkpoint to out", flush=True)
            Path(f"{JOB}.next").write_text(str(step))
            os.replace(f"{JOB}.next", CHECKPOINT)
