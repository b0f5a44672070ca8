"""Runs a training again and again. Each time a signal's handler raises an error at the next place in it.

Prints how many places it tried, and those at which the script did not get the error.
"""

import gc
import json
import os
import sys

import ringrift


class Loader:
    def __iter__(self):
        return iter([1, 2])


def training():
    loader = ringrift.watch(Loader())
    for _ in loader:
        ringrift.loss(0.5)
        with ringrift.evaluation():
            list(ringrift.watch([1]))
    cycle = [iter(loader)]
    list(cycle[0])
    cycle.append(cycle)
    del loader, cycle
    gc.collect()


def interrupt(place):
    """The name of the function in which the error was lost; "" where it came through, None after the last place."""
    seen = []

    def handler(frame, event, _):
        # Python runs a handler when a function begins, and after a call of code in C.
        if event in ("call", "c_return") and frame.f_globals is not globals():
            seen.append(frame.f_code.co_name)
            if len(seen) > place:
                raise TimeoutError

    sys.setprofile(handler)
    try:
        training()
    except TimeoutError:
        return ""
    finally:
        sys.setprofile(None)
    return seen[place] if len(seen) > place else None


def in_new_process(place):
    reading, writing = os.pipe()
    if os.fork() == 0:
        os.write(writing, json.dumps(interrupt(place)).encode())
        os._exit(0)
    os.close(writing)
    os.wait()
    with open(reading) as answer:
        return json.load(answer)


gc.freeze()
lost = []
for name in iter(lambda: in_new_process(len(lost)), None):
    lost.append(name)
print(json.dumps({"places": len(lost), "lost": sorted(set(filter(None, lost)))}))
