"""A small data-parallel training on CPUs. A test names what goes wrong in a rank by a file."""

import os
import queue
import sys
import time

import ringrift
import torch
import torch.distributed as dist
from torch.nn.parallel import DistributedDataParallel

folder, rank = os.environ["FOLDER"], 0
# One process imports PyTorch for all: that costs more than all that they do.
for rank in range(int(os.environ["WORLD_SIZE"])):
    pid = os.fork()
    if pid == 0:
        os.environ["RANK"] = str(rank)
        break
    with open(os.path.join(folder, f"pid.{rank}"), "w") as file:
        file.write(str(pid))
else:
    while True:
        try:
            os.wait()
        except ChildProcessError:
            sys.exit()
torch.set_num_threads(1)
torch.manual_seed(1)
dist.init_process_group("gloo")
model = DistributedDataParallel(torch.nn.Linear(64, 64))
optimizer = torch.optim.SGD(model.parameters(), lr=0.01)


def fault(place):
    """Does what the test wants of this rank here and now."""
    path = os.path.join(folder, f"{place}.{rank}")
    if not os.path.exists(path):
        return
    with open(path) as file:
        name, _, seconds = file.read().partition(" ")
    os.unlink(path)
    if name == "sleep":
        time.sleep(float(seconds))
    elif name == "loop":
        while True:
            pass
    elif name == "lock":
        queue.Queue().get()
    elif name == "pipe":
        os.read(os.pipe()[0], 1)
    elif name == "disk":
        # Until a new process has begun its program, its parent is in state D. This one never does.
        pipe = path + ".pipe"
        os.mkfifo(pipe)
        os.posix_spawn("/bin/true", ["true"], {}, file_actions=[(os.POSIX_SPAWN_OPEN, 0, pipe, os.O_RDONLY, 0)])
    elif name == "raise":
        raise RuntimeError("bad sample")
    elif name == "nan":
        with torch.no_grad():
            next(model.parameters()).mul_(float("nan"))
    elif name == "checkpoint":
        with ringrift.checkpoint():
            time.sleep(float(seconds))


def batches():
    while True:
        time.sleep(0.2)
        fault("load")
        yield torch.randn(32, 64)


for batch in ringrift.watch(batches()):
    fault("step")
    loss = ((model(batch) - batch) ** 2).mean()
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    ringrift.loss(loss.item())
