"""A DDP job that resumes from its checkpoint. In the first attempt, rank 1 hangs or gets an Xid at step 75."""

import os
import sys
import time

import ringrift
import torch
import torch.distributed as dist

CASE, NODE = sys.argv[1], os.environ["SLURMD_NODENAME"]
RANK, ATTEMPT = int(os.environ["SLURM_PROCID"]), int(os.environ.get("SLURM_RESTART_COUNT", 0))
PATH = os.path.abspath(f"{os.environ['SLURM_JOB_ID']}.pt")

dist.init_process_group("gloo", init_method=f"file://{PATH}.{ATTEMPT}", rank=RANK, world_size=2)
model = torch.nn.parallel.DistributedDataParallel(torch.nn.Linear(8, 1))
start = 0
if os.path.exists(PATH):
    start, weights = torch.load(PATH)
    model.load_state_dict(weights)
if RANK == 0:
    print(f"attempt {ATTEMPT} resumes from step {start}", flush=True)
# The simulated GPUs are always busy, which would hide a hang.
if CASE == "xid" and ATTEMPT == 0:
    open(f"{NODE}/work/gpu.{os.getpid()}", "w").close()
for step in ringrift.watch(range(start + 1, 101)):
    if step == 75 and ATTEMPT == 0 and RANK == 1:
        print(f"interrupted on {NODE} at {time.time()}", flush=True)
        if CASE == "hang":
            time.sleep(3600)
        open(f"{NODE}/work/xid.{os.getpid()}", "w").close()
        time.sleep(1)
        raise RuntimeError("CUDA error: uncorrectable ECC error encountered")
    model(torch.ones(8)).square().backward()
    with torch.no_grad():
        for parameter in model.parameters():
            parameter -= 0.01 * parameter.grad
    model.zero_grad()
    if step % 30 == 0 and RANK == 0:
        with ringrift.checkpoint():
            torch.save((step, model.state_dict()), PATH)
    time.sleep(0.3)
dist.destroy_process_group()
