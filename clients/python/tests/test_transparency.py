"""A script behaves the same with and without `ringrift.watch`."""

import json
import re
import sys

from .script_case import TESTS, ScriptCase

ENDINGS = {
    "an error": "for i in watch(range(3)): {}[i]",
    "an exit code": "for i in watch(range(3)): sys.exit(3)",
    "an exit message": "for i in watch(range(3)): sys.exit('no data')",
    "an invalid exit call": "for i in watch(range(3)): sys.exit(1, 2)",
    "Ctrl+C": "for i in watch(range(3)): os.kill(os.getpid(), signal.SIGINT); time.sleep(9)",
    "an unfinished loop": "it = watch(iter([1, 2])); next(it); sys.kept = [ringrift, sys.modules['__main__']]",
    "a reference cycle": "class L(list): pass\nit = L([1]); it.append(iter(watch(it))); next(it[1])",
    "an excepthook": "sys.excepthook = lambda *error: print(error[:2])\nfor i in watch([1]): {}[i]",
    "a later excepthook": "for i in watch([1]): sys.excepthook = lambda *error: print(error[:2]); {}[i]",
    "sys.exit as a value": "for i in watch([1]): print(pickle.loads(pickle.dumps(sys.exit)).__name__)",
}


class TransparencyTest(ScriptCase):
    def test_every_access_pattern_reads_the_same_data(self) -> None:
        script = str(TESTS / "ways_to_read.py")
        plain = self.python(self.runs, script, "plain", "standard")
        self.assertNotIn("Traceback", plain)
        for runs in self.runs, self.missing:
            watched = self.python(runs, script, "watched", "standard")
            self.assertEqual(json.loads(watched), json.loads(plain))
        self.assertTrue(list(self.runs.iterdir()))

    def test_attributes_copies_and_errors_are_those_of_the_loader(self) -> None:
        script = """
import copy, ringrift
class Loader(list): batch_size = 7
loader = ringrift.watch(Loader([1, 2]))
print(len(loader), loader.batch_size, list(copy.copy(loader)), list(ringrift.watch(iter([3]))))
class Bad:
  def __iter__(self): raise KeyError("mine")
try: list(ringrift.watch(Bad()))
except KeyError as error: print(error)"""
        self.assertEqual(self.python(self.runs, "-c", script), "2 7 [1, 2] [3]\n'mine'\n")

    def test_an_error_from_a_signal_handler_always_reaches_the_script(self) -> None:
        for runs, places in (self.runs, 200), (self.missing, 10):
            result = json.loads(self.python(runs, str(TESTS / "signal_anywhere.py")))
            self.assertEqual(result["lost"], [])
            self.assertGreater(result["places"], places)

    def test_errors_from_inspecting_a_loss_or_loader_are_dropped_unless_a_handler_raised_them(self) -> None:
        script = """
import ringrift, signal
class Loss(float):
  def __float__(self): raise TimeoutError
class Late(float):
  def __float__(self): signal.raise_signal(signal.SIGALRM)
def forgets(number, frame): del number, frame; 1 / 0
class Meta(type):
  def __dir__(cls): raise TimeoutError
class Loader(list, metaclass=Meta): pass
for i in ringrift.watch(Loader([1])): ringrift.loss(Loss()); print(i)
for handler in lambda *_: 1 / 0, forgets:
  signal.signal(signal.SIGALRM, handler)
  try: ringrift.loss(Late())
  except ZeroDivisionError: print("the handler's")"""
        self.assertEqual(self.python(self.runs, "-c", script), "1\nthe handler's\nthe handler's\n")

    def test_a_script_exits_with_the_same_status_and_output(self) -> None:
        for name, code in ENDINGS.items():
            with self.subTest(name):
                self.assertEqual(self.outcome(code, "watched"), self.outcome(code, "plain"))

    def outcome(self, code: str, mode: str) -> tuple:
        script = f"""
import os, pickle, ringrift, signal, sys, time
watch = ringrift.watch if "watched" in sys.argv else lambda loader: loader
{code}"""
        result = self.execute(self.runs, sys.executable, "-c", script, mode)
        own_frames = r'(?m)^ {2}File ".*ringrift\.py".*\n( {4}.*\n)*'
        return result.returncode, result.stdout, re.sub(own_frames, "", result.stderr)
