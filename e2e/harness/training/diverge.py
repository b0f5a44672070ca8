"""diverge.py FRAMEWORK first|resume

An epoch has 10 batches of at least 0.1 s, and 3 optimizer steps. A checkpoint follows each epoch. The first run ends at
step 6. The resumed run has a NaN loss from step 14, and continues until it is killed.
"""

import ringrift
import glob, sys, time, torch
from torch.utils.data import DataLoader

framework, resumes = sys.argv[1], sys.argv[2] == "resume"
epochs, accumulate = 10_000 if resumes else 2, 4
samples = [{"x": torch.ones(1)}] * 10


class Model(torch.nn.Linear):
    def forward(self, x):
        time.sleep(0.1)
        return {"loss": 2 + super().forward(x).mean() * (float("nan") if completed() >= 13 else 0)}


model = Model(1, 1)
if framework == "trainer":
    from transformers import Trainer, TrainingArguments

    batches = dict(per_device_train_batch_size=1, gradient_accumulation_steps=accumulate, num_train_epochs=epochs)
    args = TrainingArguments("out", use_cpu=True, save_strategy="epoch", logging_steps=3, report_to=[], **batches)
    trainer = Trainer(model, args, train_dataset=samples, callbacks=[ringrift.HuggingFace()])
    completed = lambda: trainer.state.global_step
    trainer.train(resume_from_checkpoint=resumes)
elif framework == "lightning":
    import lightning.pytorch as pl

    class Module(pl.LightningModule):
        def __init__(self):
            super().__init__()
            self.model = model

        def training_step(self, batch):
            return self.model(**batch)["loss"]

        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.01)

    options = dict(accelerator="cpu", logger=False, enable_progress_bar=False, accumulate_grad_batches=accumulate)
    trainer = pl.Trainer(max_epochs=epochs, callbacks=[ringrift.Lightning()], **options)
    completed = lambda: trainer.global_step
    trainer.fit(Module(), DataLoader(samples), ckpt_path=glob.glob("checkpoints/*")[0] if resumes else None)
else:
    from accelerate import Accelerator

    accelerator = Accelerator(cpu=True, gradient_accumulation_steps=accumulate)
    model, optimizer, loader = accelerator.prepare(model, torch.optim.SGD(model.parameters(), 0.01), DataLoader(samples))
    step = start = torch.load("step.pt") if resumes else 0
    completed = lambda: step
    for epoch in range(epochs):
        for batch in ringrift.watch(loader, step=start):
            with accelerator.accumulate(model):
                loss = model(**batch)["loss"]
                accelerator.backward(loss)
                optimizer.step()
                optimizer.zero_grad()
            step += accelerator.sync_gradients
            ringrift.loss(loss.item())
        with ringrift.checkpoint():
            torch.save(step, "step.pt")
