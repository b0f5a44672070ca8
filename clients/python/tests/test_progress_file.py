"""The client creates its progress file where it can, and is a no-op elsewhere."""

import os
import sys
from pathlib import Path

from .script_case import ScriptCase

LOOP = "import ringrift; print(list(ringrift.watch([1, 2])))"


class ProgressFileTest(ScriptCase):
    def test_the_file_is_preallocated_and_private_with_any_umask(self) -> None:
        self.python(self.runs, "-c", f"import os; os.umask(0); {LOOP}")
        (stat,) = [file.stat() for file in self.runs.iterdir()]
        self.assertEqual((stat.st_mode, stat.st_size), (0o100600, 512))

    def test_watch_returns_the_loader_itself_without_an_agent(self) -> None:
        script = "import ringrift; data = [1]; print(ringrift.watch(data) is data)"
        self.assertEqual(self.python(self.missing, "-c", script), "True\n")

    def test_training_continues_when_the_directory_is_not_writable(self) -> None:
        script = """
import ringrift
for i in ringrift.watch(range(3)):
  ringrift.loss(1)
  ringrift.loss("text")
  with ringrift.checkpoint(): pass
print("trained")"""
        for runs in self.missing, Path("/proc"), Path("/dev/null"):
            self.assertEqual(self.python(runs, "-c", script), "trained\n")
        self.assertEqual(os.listdir(self.runs.parent), ["runs"])

    def test_no_empty_file_is_left_on_a_full_file_system(self) -> None:
        if self.execute(self.runs, "sh", "-c", "unshare --mount true").returncode != 0:
            self.skipTest("requires permission to mount")
        script = """
mount -t tmpfs -o size=4k none "$RINGRIFT_RUNS"
head -c 4096 /dev/zero > "$RINGRIFT_RUNS/full"
"$0" -c "$1"
ls "$RINGRIFT_RUNS"
"""
        result = self.execute(self.runs, "unshare", "--mount", "sh", "-ec", script, sys.executable, LOOP)
        self.assertEqual(result.stdout + result.stderr, "[1, 2]\nfull\n")

    def test_training_continues_without_mmap_and_fork_hooks(self) -> None:
        script = f"import os, sys; del os.register_at_fork; sys.modules['mmap'] = None; {LOOP}"
        self.assertEqual(self.python(self.runs, "-c", script), "[1, 2]\n")
