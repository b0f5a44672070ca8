"""Trains a small language model until SIGTERM, then prints when each step ended. The argument: its threads."""

import json
import signal
import sys
import time

import ringrift
import torch

WORDS, WIDTH = 512, 128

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
    text = torch.randint(WORDS, (32, 2))
    loss = torch.nn.functional.cross_entropy(model(text).flatten(0, 1), text.roll(-1, 0).flatten())
    optimizer.zero_grad()
    loss.backward()
    optimizer.step()
    ends.append(time.monotonic())
    if stops:
        break
print("ends", json.dumps(ends), flush=True)
