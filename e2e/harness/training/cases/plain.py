"""Trainings without PyTorch. The argument names one."""

import os
import subprocess
import sys
import threading
import time

import ringrift
from work import work


def train(steps, at_last=lambda: None):
    for step in ringrift.watch(range(steps)):
        time.sleep(0.05)
        if step == steps - 1:
            at_last()


def hang():
    time.sleep(3600)


def finishes_and_stays():
    train(60)
    hang()


def hangs_as_its_loader_begins_again():
    class Loader:
        def __iter__(self):
            hang()

    train(60)
    list(ringrift.watch(Loader()))


def one_fails_at_once():
    train(5 if os.environ["RANK"] == "0" else 6, lambda: 1 / 0 if os.environ["RANK"] == "0" else hang())


def hangs_at_its_start():
    hang()


def prepares_for_long():
    work(3600)


def hangs_after_an_evaluation():
    train(60, lambda: work(70))
    train(60, hang)


def hangs_beside_a_logger():
    def log():
        while True:
            time.sleep(20)
            with open(os.devnull, "w") as file:
                file.write("x" * 1_000_000)

    threading.Thread(target=log, daemon=True).start()
    train(60, hang)


def waits_for_its_job():
    """A server that the job has started is no child of the rank."""
    subprocess.run(["sh", "-c", '"$0" -c "from work import work; work(3600)" &', sys.executable])
    train(60, hang)


def fails_and_does_not_end():
    threading.Thread(target=hang).start()
    train(60, lambda: 1 / 0)


def one_is_started_again():
    if os.environ["RANK"] != "1":
        train(100, hang)
    elif "AGAIN" in os.environ:
        hang()
    else:
        train(100)
        subprocess.Popen(["sh", "-c", 'sleep 3; AGAIN=1 exec "$@"', "sh", sys.executable, *sys.argv])
        os.kill(os.getpid(), 9)


def one_does_not_end():
    train(60)
    if os.environ["RANK"] == "2":
        hang()


globals()[sys.argv[1].replace("-", "_")]()
