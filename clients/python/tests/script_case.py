"""Runs training scripts in child processes, because importing ringrift installs process-wide hooks."""

import os
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

TESTS = Path(__file__).resolve().parent


class ScriptCase(unittest.TestCase):
    """`runs` is the progress directory of a node with an agent, and `missing` that of a node without one."""

    maxDiff = None

    def setUp(self) -> None:
        directory = tempfile.TemporaryDirectory(prefix="ringrift-client-")
        self.addCleanup(directory.cleanup)
        self.runs = Path(directory.name, "runs")
        self.missing = Path(directory.name, "missing")
        self.runs.mkdir()

    def execute(self, runs: Path, *command: str) -> subprocess.CompletedProcess:
        env = {name: os.environ[name] for name in ("PATH", "LD_LIBRARY_PATH") if name in os.environ}
        env.update(PYTHONPATH=str(TESTS.parent), PYTHONDONTWRITEBYTECODE="1", RINGRIFT_RUNS=str(runs))
        return subprocess.run(command, env=env, capture_output=True, text=True, timeout=300)

    def python(self, runs: Path, *args: str) -> str:
        """Returns the output of a script that must succeed with nothing on stderr."""
        result = self.execute(runs, sys.executable, *args)
        self.assertEqual((result.returncode, result.stderr), (0, ""))
        return result.stdout
