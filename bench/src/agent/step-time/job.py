"""Trains a small language model until SIGTERM, then writes down when each step ended. Arguments: threads, file."""

import json
import signal
import sys
import time

import ringrift
import torch

WORDS, WIDTH = 256, 64

torch.manual_seed(0)
torch.set_num_threads(int(sys.argv[1]))
# Tiny numbers would make later steps slower.
torch.set_flush_denormal(True)
model = torch.nn.Sequential(
    torch.nn.Embedding(WORDS, WIDTH),
    torch.nn.TransformerEncoderLayer(WIDTH, 4, 4 * WIDTH, batch_first=True),
    torch.nn.Linear(WIDTH, WORDS),
)
optimizer = torch.optim.AdamW(model.parameters(), lr=1e-4)
ends = []
stops = []
signal.signal(signal.SIGTERM, lambda *_: stops.append(True))

for _ in ringrift.watch(range(10**9)):
    text = torch.randint(WORDS, (16, 2))
    loss = torch.nn.functional.cross_entropy(model(text).flatten(0, 1), text.roll(-1, 0).flatten())
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    ends.append(time.monotonic())
    if stops:
        break
with open(sys.argv[2], "w") as file:
    json.dump(ends, file)
