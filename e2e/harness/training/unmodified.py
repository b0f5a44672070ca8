"""unmodified.py default|logging|nan|silent|cpu

A Hugging Face Trainer job without ringrift.py, at 2 steps per second. All modes but `cpu` request a simulated GPU.
"""

import os, sys, time, torch
from transformers import Trainer, TrainingArguments

mode = sys.argv[1]


class Model(torch.nn.Linear):
    def forward(self, x):
        step = trainer.state.global_step
        time.sleep(3600 if mode == "silent" and step >= 80 else 0.5)
        return {"loss": 2 + super().forward(x).mean() * (float("nan") if mode == "nan" and step >= 90 else 0)}


options = {} if mode == "default" else dict(logging_steps=5)
if mode == "nan":
    options.update(save_steps=40, log_level="info")
args = TrainingArguments(f"out-{os.environ['SLURM_JOB_ID']}", use_cpu=True, **options)
trainer = Trainer(Model(1, 1), args, train_dataset=[{"x": torch.ones(1)}] * 80_000)
if mode != "cpu":
    open(f"gpu.{os.getpid()}", "w").close()
trainer.train()
