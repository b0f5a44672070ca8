"""slow.py CHANGE RANK: a DDP job that behaves as CHANGE says while the file `changed` exists. Device time is a sleep.

With RANK in the environment, this is one unmodified rank. Otherwise it forks an instrumented rank for each of RUNS.
"""

import os, subprocess, sys, time
from contextlib import nullcontext
from pathlib import Path

import torch
import torch._dynamo  # DDP would import it in each forked rank
import torch.distributed as dist

CHANGE, CULPRIT = sys.argv[1], int(sys.argv[2])
STEP = float(os.environ["STEP_SECONDS"])
changed = Path("changed").exists


def during(*changes):
    return CHANGE in changes and changed()


def batches(is_culprit):
    while True:
        if during("all-loaders") or is_culprit and during("loader"):
            time.sleep(0.7 * STEP)
        time.sleep(STEP * (0.7 if CHANGE == "loader-heavy-batch" else 0.05) * batch_size())
        yield torch.ones(4)


def batch_size():
    return 2 if during("larger-batch", "loader-heavy-batch") else 1


def validation(length):
    """Slower than training, and limited by its loader."""
    for _ in range(length):
        if not changed():
            return
        yield time.sleep(1.6 * STEP)


def pause(ringrift, step):
    watch = ringrift.watch if ringrift else iter
    if during("checkpoints") and step % 30 == 0:
        with ringrift.checkpoint() if ringrift else nullcontext():
            time.sleep(20 * STEP * (dist.get_rank() == 0))
    if during("marked-evaluation") and step % 30 == 0:
        with ringrift.evaluation():
            list(watch(validation(15)))
    if during("unmarked-evaluation") and step % 10 == 0:
        list(validation(5))
    if during("watched-evaluation") or during("short-watched-evaluation") and step % 5 == 0:
        with torch.no_grad():
            list(watch(validation(10_000 if CHANGE == "watched-evaluation" else 4)))
    if during("evaluation-with-gradients") and not Path(f"evaluated.{os.getpid()}").exists():
        list(watch(validation(int(step / 1.6))))  # as long as the training so far
        Path(f"evaluated.{os.getpid()}").touch()


class Cpu:
    """Computes for 5% of each step. During the change, a quota or a competing process makes that take a whole step."""

    competitor = None

    def __init__(self):
        self.cgroup = Path(os.environ["CGROUP"])
        (self.cgroup / "cgroup.procs").write_text(str(os.getpid()))

    def compute(self):
        if CHANGE == "quota":
            quota, path = "5000" if changed() else "100000", self.cgroup / "cpu.cfs_quota_us"
            if path.read_text().strip() != quota:
                path.write_text(quota)
        elif changed() and not self.competitor:
            os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
            self.competitor = subprocess.Popen(["sh", "-c", "while [ -e changed ]; do :; done"])
            os.nice(12)
        end = time.thread_time() + 0.05 * STEP
        while time.thread_time() < end:
            pass


def train(ringrift):
    dist.init_process_group("gloo")
    rank = dist.get_rank()
    model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(4, 4))
    cpu = Cpu() if rank == CULPRIT and CHANGE in ("quota", "contention") else None
    loader = batches(rank == CULPRIT)
    Path(f"pid.{rank}").write_text(str(os.getpid()))
    for step, batch in enumerate(ringrift.watch(loader) if ringrift else loader, 1):
        if cpu:
            cpu.compute()
        device = STEP * (0.3 if CHANGE == "loader-heavy-batch" else 0.95) * batch_size()
        time.sleep(device * (1.7 if rank == CULPRIT and during("clock") else 1))
        model(batch).sum().backward()
        if rank == 0:
            print(f"iter {step}: loss {1 + 1 / step:.4f}, time 1000.00ms, mfu 40.00%", flush=True)
        pause(ringrift, step)


os.nice(-10)  # other work on this machine would be real CPU contention
if "RANK" in os.environ:
    train(None)
for number, runs in enumerate(os.environ["RUNS"].split(":")):
    if os.fork() == 0:
        os.environ.update(RANK=str(number), RINGRIFT_RUNS=runs)
        train(__import__("ringrift"))
os.wait()
