"""Has the name and the state of a notebook whose user has interrupted a loop."""

import time

import ringrift

batches = iter(ringrift.watch(range(100)))
for _ in range(10):
    next(batches)
time.sleep(3600)
