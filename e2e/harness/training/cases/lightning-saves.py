# Lightning with ringrift.Lightning(): a large model needs 80 s to be saved
from work import work
import time, torch, warnings; warnings.filterwarnings("ignore")
import lightning.pytorch as pl, ringrift
from lightning.pytorch.callbacks import ModelCheckpoint
from torch.utils.data import DataLoader, TensorDataset
class Model(pl.LightningModule):
    def __init__(s): super().__init__(); s.l = torch.nn.Linear(1, 1)
    def training_step(s, batch, i): time.sleep(0.05); return s.l(batch[0]).sum()
    def configure_optimizers(s): return torch.optim.SGD(s.parameters(), 0.0)
    def on_save_checkpoint(s, checkpoint): work(80)
saver = ModelCheckpoint("checkpoints", every_n_train_steps=200)
pl.Trainer(accelerator="cpu", max_epochs=1, enable_progress_bar=False, logger=False, enable_model_summary=False, callbacks=[saver, ringrift.Lightning()],
    default_root_dir="checkpoints").fit(Model(), DataLoader(TensorDataset(torch.zeros(5000, 1)), batch_size=1))
