"""One rank of a training with PyTorch. HANG says what this rank does wrong at step 20."""

import os
import signal
import socket
import sys
import threading
import time

hang = os.environ.get("HANG")
if hang == "stopped" and os.fork() > 0:  # the first process of a container cannot stop itself
    sys.exit(os.wait()[1])

import ringrift
import torch
import torch.distributed as dist

while True:
    try:
        socket.gethostbyname(os.environ["MASTER_ADDR"])
        break
    except OSError:
        time.sleep(0.5)
torch.set_num_threads(1)
dist.init_process_group("gloo")


def batches():
    for step in range(10**6):
        time.sleep(0.3)
        if (hang, step) == ("data", 20):
            time.sleep(10**6)
        if (hang, step) == ("short", 20):
            return
        yield step


for step in ringrift.watch(batches()):
    if (hang, step) == ("sleep", 20):
        time.sleep(10**6)
    if (hang, step) == ("read", 20):
        os.read(os.pipe()[0], 1)
    if (hang, step) == ("stopped", 20):
        os.kill(os.getpid(), signal.SIGSTOP)
    if (hang, step) == ("crash", 20):
        raise ValueError("bad sample")
    try:
        dist.all_reduce(torch.ones(8))
    except RuntimeError:  # gloo notices that a rank is gone, where NCCL waits for it
        threading.Event().wait()
time.sleep(10**6)
