"""Trainings with Lightning, Trainer and Accelerate. The arguments name the library, and what rank 1 does where."""

import ringrift
from common import *
from work import work

library, place, what = sys.argv[1].split("-")


def at(here):
    if here == place and (what == "works" or dist.get_rank() == 1):
        work(3600) if what == "works" else time.sleep(3600)


class Samples(Dataset):
    def __init__(self, name, size):
        self.name, self.size = name, size

    def __len__(self):
        return self.size

    def __getitem__(self, index):
        self.given = getattr(self, "given", 0) + 1
        if self.given == self.size // 4:
            at(self.name)
        time.sleep(0.05)
        return {"x": torch.ones(1), "labels": torch.ones(1)}


class Model(torch.nn.Linear):
    def forward(self, x, labels):
        return {"loss": ((super().forward(x) - labels) ** 2).mean()}


train, check = Samples("data", 200), Samples("evaluation", 8)
if library == "lightning":
    import lightning.pytorch as pl

    class Module(pl.LightningModule):
        def __init__(self):
            super().__init__()
            self.model = Model(1, 1)

        def training_step(self, batch, index):
            if index == 49:  # within an accumulation, so the other rank finishes this batch
                at("step")
            return self.model(**batch)["loss"]

        def validation_step(self, batch):
            self.log("loss", self.model(**batch)["loss"], sync_dist=True)

        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.01)

        def on_save_checkpoint(self, checkpoint):
            at("checkpoint")

    # It starts its second rank by itself.
    callbacks = [pl.callbacks.ModelCheckpoint(save_weights_only=True), ringrift.Lightning()]
    quiet = dict(logger=False, enable_progress_bar=False, num_sanity_val_steps=0)
    trainer = pl.Trainer(accelerator="cpu", devices=2, strategy="ddp", max_epochs=2, accumulate_grad_batches=4, callbacks=callbacks, **quiet)
    trainer.fit(Module(), DataLoader(train), DataLoader(check))
elif library == "trainer":
    from transformers import Trainer, TrainingArguments

    class Saver(Trainer):
        def save_model(self, *args, **kwargs):
            at("checkpoint")
            super().save_model(*args, **kwargs)

    each = dict(eval_strategy="epoch", save_strategy="epoch", per_device_train_batch_size=1, per_device_eval_batch_size=1)
    args = TrainingArguments("out", use_cpu=True, ddp_backend="gloo", num_train_epochs=2, eval_on_start=False, report_to=[], **each)
    Saver(Model(1, 1), args, train_dataset=train, eval_dataset=check, callbacks=[ringrift.HuggingFace()]).train()
else:
    from accelerate import Accelerator

    accelerator, model = Accelerator(cpu=True), Model(1, 1)
    model, loader = accelerator.prepare(model, DataLoader(train))
    for epoch in range(2):
        for batch in ringrift.watch(loader):
            accelerator.backward(model(**batch)["loss"])
        at("checkpoint")
        accelerator.wait_for_everyone()
at("end")
dist.barrier()
