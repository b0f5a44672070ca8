"""slow-loader.py FRAMEWORK: 10 steps on 2 ranks under torchrun. Rank 0 takes 0.3 s to load each sample."""

import ringrift
import os, sys, time, torch
from torch.utils.data import DataLoader, Dataset

framework = sys.argv[1]


class Samples(Dataset):
    def __len__(self):
        return 20

    def __getitem__(self, index):
        time.sleep(0.3 if os.environ["RANK"] == "0" else 0)
        return {"x": torch.ones(1), "labels": torch.ones(2)}


class Model(torch.nn.Linear):
    # With labels and keyword arguments, the Trainer gathers token counts between two steps.
    def forward(self, x, labels, **_):
        return {"loss": super().forward(x).mean()}


model = Model(1, 1)
if framework == "trainer":
    from transformers import Trainer, TrainingArguments

    options = dict(per_device_train_batch_size=1, num_train_epochs=1, logging_steps=1, ddp_backend="gloo")
    args = TrainingArguments("out", use_cpu=True, report_to=[], **options)
    Trainer(model, args, train_dataset=Samples(), callbacks=[ringrift.HuggingFace()]).train()
elif framework == "lightning":
    import lightning.pytorch as pl

    class Module(pl.LightningModule):
        def __init__(self):
            super().__init__()
            self.model = model

        def on_after_batch_transfer(self, batch, _):
            torch.distributed.barrier()
            return batch

        def training_step(self, batch):
            return self.model(**batch)["loss"]

        def configure_optimizers(self):
            return torch.optim.SGD(self.parameters(), 0.01)

    options = dict(accelerator="cpu", devices=2, strategy="ddp", logger=False, enable_progress_bar=False)
    pl.Trainer(max_epochs=1, callbacks=[ringrift.Lightning()], **options).fit(Module(), DataLoader(Samples()))
else:
    from accelerate import Accelerator, DataLoaderConfiguration

    config = DataLoaderConfiguration(dispatch_batches=framework == "dispatcher")
    accelerator = Accelerator(cpu=True, dataloader_config=config)
    model, loader = accelerator.prepare(model, DataLoader(Samples()))
    for batch in ringrift.watch(loader):
        accelerator.backward(model(**batch)["loss"])
torch.distributed.destroy_process_group()
