"""Steps, rates and checkpoints in the progress file, with a simulated clock."""

import json

from .script_case import ScriptCase

PRELUDE = """
import json, ringrift, struct, sys
from math import nan
from ringrift import checkpoint, loss, watch
from types import SimpleNamespace as Fields
clock = 1
ringrift._now = lambda: clock
def save(*step):
  with checkpoint(*step): pass
def wait(seconds):
  global clock
  clock += seconds
def batches(count): return (wait(2) for _ in range(count))
def read():
  offsets = dict(step=40, seconds=80, loss=120, saved=136, valid=192, loader=208)
  return {name: round(struct.unpack_from("<d", ringrift._rank.map, at)[0], 6) for name, at in offsets.items()}
"""

TORCH = """
class Fetcher:
  def __init__(self, source): self.source = source
  def __iter__(self): return self
  def __next__(self): return next(self.source)
gradients = True
sys.modules["torch"] = Fields(is_grad_enabled=lambda: gradients)
sys.modules["torch.utils.data.dataloader"] = Fields(_BaseDataLoaderIter=Fetcher)
"""


class StepsTest(ScriptCase):
    def check(self, script: str, **expected: object) -> None:
        output = self.python(self.runs, "-c", f"{PRELUDE}{script}\nprint(json.dumps(read()))")
        found = json.loads(output.replace("NaN", "null"))
        self.assertEqual({name: found[name] for name in expected}, expected)

    def test_the_resume_step_is_applied_once(self) -> None:
        self.check("data = watch(range(5), step=100)\nfor _ in range(3): list(data)", step=115)
        self.check("for step in 100, 200, 200: list(watch(range(5), step=step))", step=210)

    def test_accumulated_batches_are_one_step(self) -> None:
        self.check("for _ in watch(range(16), step=10, accumulate=4): clock += 1\nsave()", step=14, seconds=4, saved=14)
        self.check("for _ in range(2): list(watch(watch(range(10), accumulate=4), step=1))", step=7)

    def test_an_invalid_accumulation_counts_batches(self) -> None:
        self.check("for size in 0, -1, 'x', nan: list(watch(range(2), accumulate=size))", step=8)

    def test_accelerate_decides_when_a_step_ends(self) -> None:
        script = """
state = dict(plugin_kwargs=dict(num_steps=4))
sys.modules["accelerate.state"] = Fields(GradientState=Fields(_shared_state=state))
for i in watch(range(10)): state["sync_gradients"] = i % 4 == 3"""
        self.check(script, step=2)

    def test_a_checkpoint_after_the_loss_includes_its_step(self) -> None:
        self.check("for _ in watch(range(5)): loss(1); save()", saved=5)
        self.check("for _ in watch(range(5)): save(); loss(1)", saved=4)
        self.check("for _ in watch(range(5)): save(77)", saved=77)

    def test_a_checkpoint_is_valid_only_if_a_finite_loss_covers_it(self) -> None:
        script = """
for step in watch(range(1, 101)):
  if step % {} == 0: loss(nan if step >= {} else 1)
  if step % 20 == 0: save(step)"""
        for interval, invalid, valid in (1, 61, 60), (1, 60, 40), (25, 55, 40), (1, 5, None):
            self.check(script.format(interval, invalid), saved=100, valid=valid)

    def test_a_recovery_does_not_validate_a_checkpoint_with_an_invalid_loss(self) -> None:
        self.check("for _ in watch([1]): loss(1); save(1); loss(nan); save(2); loss(1); loss(nan)", valid=1)

    def test_a_filtered_trainer_loss_does_not_validate_a_checkpoint(self) -> None:
        script = """
sys.modules["transformers"] = Fields(TrainerCallback=object)
callback, state = ringrift.HuggingFace(), Fields(global_step=10)
args = None, state, Fields(should_evaluate=False, should_save=True)
callback.on_train_begin(*args)
for state.global_step, value, norm in (11, 2, 1), (12, 2, nan), (13, 0, nan):
  callback.on_step_begin(*args), callback.on_step_end(*args)
  callback.on_log(*args, logs=dict(loss=value, grad_norm=norm)), callback.on_save(*args)"""
        self.check(script, step=13, saved=13, valid=11)

    def test_lightning_reads_a_gpu_loss_only_after_its_copy_has_arrived(self) -> None:
        script = """
sys.modules["pytorch_lightning"] = Fields(Callback=object)
stream = Fields(record_event=lambda: Fields(query=lambda: batch > 10))
sys.modules["torch"] = Fields(cuda=Fields(current_stream=lambda device: stream))
tensor = Fields(detach=lambda: tensor, device=Fields(type="cuda"), to=lambda _, non_blocking: non_blocking and 0.5)
callback, trainer = ringrift.Lightning(), Fields(global_step=100, accumulate_grad_batches=4)
args = trainer, Fields(automatic_optimization=True)
callback.on_train_start(*args)
for batch in range(1, 17):
  callback.on_train_batch_start(*args)
  clock += 1
  trainer.global_step += batch % 4 == 0
  callback.on_train_batch_end(*args, dict(loss=tensor))
  assert (read()["loss"] == 2) == (batch > 10)"""
        self.check(script, step=104, seconds=4, loss=2)

    def test_loader_time_covers_completed_steps(self) -> None:
        self.check("for _ in range(2):\n  for _ in watch(batches(3)): wait(10)", loader=12)
        self.check("data = watch(batches(9))\nfor _ in range(3): next(data)", step=2, loader=4)

    def test_loader_time_excludes_marked_pauses(self) -> None:
        script = """
def saving():
  while True:
    with checkpoint(): wait(100)
    yield wait(2)
data = watch(saving())
next(data), next(data)"""
        self.check(script, loader=2)
        script = """
data = watch(batches(4))
next(data)
with ringrift.evaluation(): next(data), list(watch(batches(5)))
list(data)"""
        self.check(script, loader=6)

    def test_loader_time_excludes_loops_without_gradients(self) -> None:
        self.check(TORCH + "for gradients in True, False: list(watch(batches(3)))", loader=-1)
        self.check(TORCH + "for gradients in True, False, True: list(watch(batches(3)))", loader=12)

    def test_loader_time_is_that_of_the_longest_loop(self) -> None:
        script = """
class Loader:
  def __iter__(self): return batches(3)
def train(): [wait(10) for _ in watch(Loader())]
def validate(): list(watch(Loader()))
"""
        self.check(script + "train(), validate()", loader=-1)
        self.check(script + "train(), validate(), train()", loader=12)
        self.check(script + "validate(), train()", loader=12)

    def test_a_callback_counts_only_the_training_thread_in_the_pytorch_loader(self) -> None:
        script = """
from threading import Thread
sys.modules["transformers"] = Fields(TrainerCallback=object)
callback, state = ringrift.HuggingFace(), Fields(global_step=0)
args, other = (None, state, Fields(should_evaluate=False, should_save=False)), Fetcher(batches(99))
callback.on_train_begin(*args)
for state.global_step, _ in enumerate({}, 1):
  thread = Thread(target=next, args=[other])
  thread.start(), thread.join(), wait(10)
  gradients = False; next(other); gradients = True
  callback.on_step_begin(*args), next(other), callback.on_step_end(*args)"""
        self.check(TORCH + script.format("Fetcher(Fetcher(batches(3)))"), loader=6)
        self.check(TORCH + script.format("batches(3)"), loader=None)

    def test_loader_time_excludes_the_collectives_of_accelerate(self) -> None:
        script = """
sys.modules["accelerate.state"] = Fields(GradientState=Fields(_shared_state=dict(plugin_kwargs={})))
list(watch(wait(10) for _ in Fetcher(batches(3))))"""
        self.check(TORCH + script, loader=6)
