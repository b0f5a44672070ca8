"""Trainings on several ranks, with PyTorch alone. The argument names what happens."""

import threading

import ringrift
from common import *
from work import work

what = sys.argv[1]


def at(place, rank, do=lambda: time.sleep(3600)):
    if what == place and os.environ["RANK"] == str(rank):
        do()


class Samples(Dataset):
    def __len__(self):
        return 60

    def __getitem__(self, index):
        if index == 40:
            at("a-worker-works", 1, lambda: work(3600))
        return index


at("one-does-not-join", 2, threading.Event().wait)
rank, world = init()
at("one-does-not-begin", 1)
for epoch in range(3):
    for step in ringrift.watch(DataLoader(Samples(), num_workers=int(what == "a-worker-works"))):
        if what == "one-breaks-off" and rank == 1 and step == 30:
            time.sleep(0.5)
            break
        time.sleep(0.05)
        sync()
    at("one-breaks-off", 1, threading.Event().wait)
    at("one-evaluates-alone", 0, lambda: work(3600))
    at("one-hangs-between-loops", 0)
    dist.barrier()
