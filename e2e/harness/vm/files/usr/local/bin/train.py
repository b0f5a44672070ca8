#!/usr/bin/python3
"""Uses its GPU. After SIGUSR1, it allocates memory until the kernel kills it."""
import os
import signal

signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
gpu = os.environ["SLURM_STEP_GPUS"]
device = open(f"/dev/nvidia{gpu}")
open(f"/run/gpu/{gpu}.{os.getpid()}", "w").close()
while not signal.sigtimedwait([signal.SIGUSR1], 2):
    print("step", flush=True)
batches = [b"x" * 2**24 for _ in range(1000)]
