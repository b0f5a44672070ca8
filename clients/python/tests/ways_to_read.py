"""Reads data in every way, and prints what each way saw: plain, or as `ringrift.watch` gives it.

    python3 ways_to_read.py plain|watched standard|torch
"""

import asyncio
import collections.abc
import copy
import enum
import functools
import gc
import inspect
import itertools
import json
import multiprocessing
import os
import pickle
import queue
import signal
import sys
import tempfile
import threading
import time
import traceback
import types
import weakref
from unittest import mock

import ringrift

watch = ringrift.watch if "watched" in sys.argv else lambda loader, step=None: loader
events = []  # in the order in which they happened


class Loader:
    """A loader as people write them: in Python, with state, and with something to close."""

    batch_size = 2

    def __init__(self, data, sampler=None):
        self.data, self.sampler, self.epoch = data, sampler, 0

    def __iter__(self):
        self.epoch += 1
        return (self.data[i] for i in self.sampler or range(len(self.data)))

    def __len__(self):
        return len(self.data)

    def __del__(self):
        events.append("loader closed")

    @property
    def twice(self):
        return self.data * 2

    def longer(self, value):
        self.data = self.data + [value]
        return len(self)


class Batch:
    """Can be watched, and tells when it is let go."""

    alive = 0

    def __init__(self):
        Batch.alive += 1

    def __del__(self):
        Batch.alive -= 1


class Unsteady:
    """Fails once, and has more after its end, as a queue that is filled again."""

    def __init__(self):
        self.count = 0

    def __iter__(self):
        return self

    def __next__(self):
        self.count += 1
        if self.count == 3:
            raise OSError("lost for a moment")
        if self.count == 5:
            raise StopIteration
        return self.count


def stream(end=12):
    try:
        for i in range(end):
            yield i
        return "returned"
    finally:
        events.append("stream closed")


def error_of(action):
    try:
        return "no error: {!r}".format(action())
    except BaseException as error:
        return "{}: {}".format(type(error).__name__, error)


def a_stream_in_parts():
    source, seen = stream(), []
    for _ in range(5):
        for count, batch in enumerate(watch(source), 1):
            seen.append(batch)
            if count == 3:
                break
        else:
            seen.append("end")
    return seen


def a_watched_stream_in_parts():
    source = watch(stream())
    return [list(itertools.islice(source, 3)) for _ in range(5)]


def a_stream_in_an_evaluation():
    source, seen = stream(9), []
    list(watch([1]))
    with ringrift.evaluation():
        for batch in watch(source):
            seen.append(batch)
            if batch == 2:
                break
    return seen, list(source)


def an_iterator():
    batches = watch(iter([1, 2, 3]))
    seen = next(batches), next(batches), batches.__next__(), next(batches, "end"), next(batches, "end")
    return seen, iter(batches) is batches, batches.__iter__() is batches, hasattr(iter(watch([1])), "__next__")


def a_generator():
    def echo():
        got = yield 1
        try:
            yield got
        except KeyError:
            yield "caught"

    batches = watch(echo())
    seen = next(batches), batches.send(7), batches.throw(KeyError("mine")), batches.close(), next(batches, "end")
    kinds = collections.abc.Generator, types.GeneratorType, collections.abc.Iterator
    return seen, [isinstance(watch(stream()), kind) for kind in kinds], inspect.isgenerator(watch(stream()))


def a_generator_within_another():
    def outer():
        yield (yield from watch(stream(2)))

    left = outer()
    next(left)
    left.close()
    return list(outer()), events


def an_iterator_that_goes_on():
    batches, seen = watch(Unsteady()), []
    for _ in range(8):
        seen.append(error_of(lambda: next(batches)))
    return seen


def errors():
    def broken():
        yield 1
        try:
            {}["first"]
        except KeyError as error:
            raise ValueError("second") from error

    class Bad:
        def __iter__(self):
            raise KeyError("mine")

    try:
        list(watch(broken()))
    except ValueError as error:
        last = traceback.extract_tb(error.__traceback__)[-1]
        seen = str(error), repr(error.__cause__), repr(error.__context__), last.name, last.line
    return seen, error_of(lambda: list(watch(Bad()))), [error_of(lambda: list(watch(x))) for x in (None, 5, Bad)]


def when_things_end():
    for batch in watch(stream()):
        if batch == 1:
            break
    events.append("after break")
    for _ in watch(Loader([1])):
        events.append("step")
    events.append("after the loop")
    loader = Loader([1, 2])
    loader = watch(loader)
    batches = iter(loader)
    del loader
    events.append("after del")
    next(batches)
    del batches
    events.append("after del of its iterator")
    try:
        for _ in watch(stream()):
            raise KeyError
    except KeyError:
        events.append("after an error")
    return events


def memory():
    def source():
        for _ in range(5):
            alive.append(Batch.alive)
            yield Batch()

    alive = []
    for batch in watch(source()):
        del batch
        alive.append(Batch.alive)
    for batch in watch(map(lambda _: Batch(), range(3))):
        last = weakref.ref(batch)
        del batch
        alive.append(last() is None)
    batches = watch(source())
    batch = next(batches)
    alive.append(Batch.alive)
    del batch
    return alive, Batch.alive


def attributes():
    loader = Loader([1, 2, 3])
    same = watch(loader)
    same.mine, loader.theirs = 1, 2
    list(same)
    seen = loader.mine, same.theirs, loader.epoch, same.epoch, same.batch_size, same.twice, same.longer(4), len(loader)
    del same.mine
    object.__setattr__(same, "direct", 5)
    Loader.__init__(same, [1], "sampler")
    return seen, hasattr(loader, "mine"), vars(same), vars(loader), error_of(lambda: same.missing), "twice" in dir(same)


def slots():
    class Slots:
        __slots__ = ("data",)

        def __iter__(self):
            return iter(self.data)

    loader = Slots()
    same = watch(loader)
    same.data = [1, 2]
    return list(loader), list(same), error_of(lambda: setattr(same, "other", 1)), hasattr(same, "__dict__")


def attributes_made_up():
    class Any:
        def __getattr__(self, name):
            return "made up " + name

        def __iter__(self):
            return iter([1])

    same = watch(Any())
    return same.loader, same._loop, same.step, list(same), error_of(lambda: len(same))


def classes_that_know_their_children():
    class Meta(type):
        def __new__(meta, *args):
            events.append(args[0])
            return super().__new__(meta, *args)

    class Known(metaclass=Meta):
        def __init_subclass__(cls):
            raise TypeError("has no children")

        def __iter__(self):
            return iter([1, 2])

    return list(watch(Known())), isinstance(watch(Known()), Known), Known.__subclasses__(), events


def equality():
    class Equal:
        def __init__(self, name):
            self.name = name

        def __eq__(self, other):
            return isinstance(other, Equal) and self.name == other.name

        def __hash__(self):
            return hash(self.name)

        def __iter__(self):
            return iter(self.name)

    loader, other = Loader([]), Loader([])
    same = watch(loader)
    return [
        same == loader, loader == same, same == watch(loader), same != loader, same == other,
        {loader: 1}.get(same), {same: 1}.get(loader), same in [loader], hash(same) == hash(loader),
        watch(Equal("a")) == Equal("a"), Equal("a") == watch(Equal("a")), watch(Equal("a")) == watch(Equal("b")),
        len({watch(Equal("a")), Equal("a"), Equal("b")}),
    ]  # fmt: skip


def weak_references():
    loader = watch(Loader([1]))
    weak, table = weakref.ref(loader), weakref.WeakKeyDictionary({loader: 1})
    seen = weak() is loader, table[loader]
    del loader
    return seen, weak() is None, len(table)


def builtin_containers():
    seen = []
    for data in ([3, 1, 2], (3, 1, 2), range(3), {"a": 1}, {"a"}, "text", b"bytes", [], (), {}, range(0)):
        same, kind = watch(data), type(data)
        seen.append([
            repr(same), str(same), "{}".format(same), len(same), bool(same), same == data, data == same,
            1 in same if kind is not str else "t" in same, sorted(same), list(same), [*same], list(enumerate(same)),
            isinstance(same, kind), same.__class__ is kind, type(same).__name__,
            error_of(lambda: kind(same) == data),
            error_of(lambda: same[1]), error_of(lambda: same[:2]), error_of(lambda: list(reversed(same))),
            error_of(lambda: same + same), error_of(lambda: data + same), error_of(lambda: same * 2),
            error_of(lambda: {**same}), error_of(lambda: hash(same) == hash(data)), error_of(lambda: next(same)),
            copy.copy(same) == data, copy.deepcopy(same) == data, type(pickle.loads(pickle.dumps(same))) is kind,
        ])  # fmt: skip
    data = [1]
    same = watch(data)
    same.append(2)
    same += [3]
    same[0] = 0
    data.append(4)
    return seen, list(same), data


def items_by_number():
    class Numbered:
        def __getitem__(self, index):
            return [1, 2, 3][index]

    return list(watch(Numbered())), watch(Numbered())[1], 3 in watch(Numbered())


def copies():
    loader = watch(Loader([1, 2]))
    seen = []
    for same in (copy.copy(loader), copy.deepcopy(loader), pickle.loads(pickle.dumps(loader))):
        same.data = same.data + [3]
        seen.append([type(same) is Loader, list(same), list(loader)])
    batches = watch(iter([1, 2, 3]))
    next(batches)
    first, second = itertools.tee(watch(iter([1, 2])))
    seen += [list(copy.copy(batches)), list(batches), list(first), list(second)]
    return seen, error_of(lambda: pickle.dumps(watch(stream()))), error_of(lambda: copy.copy(watch(stream())))


def built_again():
    loader = watch(Loader([1, 2, 3]))
    again = type(loader)(loader.data, sampler=[2, 0])

    class Child(type(loader)):
        def __len__(self):
            return 100 + super().__len__()

    @functools.singledispatch
    def kind(_):
        return "other"

    kind.register(Loader)(lambda _: "loader")
    parameters = list(inspect.signature(loader.__init__).parameters)
    seen = list(again), again.sampler, list(loader.__class__([1])), len(Child([1])), list(Child([1])), kind(loader)
    names = type(loader).__name__, type(loader).__module__, type(loader).batch_size, repr(type(loader))
    return seen, names, parameters, isinstance(again, Loader), isinstance(Loader([]), type(loader))


def a_loader_that_names_another_class():
    """As Accelerate's do. To go on from a checkpoint, it asks for their true class."""

    class Shard:
        __class__ = property(lambda _: Loader)

        def __iter__(self):
            return iter([1, 2])

        def __getattr__(self, name):
            events.append(name)
            raise AttributeError(name)

    same = watch(Shard())
    return list(same), isinstance(same, Shard), isinstance(same, Loader), same.__class__, hasattr(same, "x"), events


def questions_to_its_class():
    class Own(Loader):
        pass

    kind = type(watch(Own([1])))
    kind.batch_size = 7
    seen = issubclass(kind, Loader), issubclass(Own, kind), issubclass(Loader, kind), Own.batch_size
    return seen, kind == Own, Own == kind, kind != Own, kind == Loader, kind in (list, Own), {Own: 1}.get(kind)


def classes_made_on_the_way():
    class Once:
        def __iter__(self):
            return iter([1])

    list(watch(Once()))
    weak = weakref.ref(Once)
    del Once
    gc.collect()
    gc.collect()
    return weak()


def watched_twice():
    loader = watch(watch(Loader([1, 2, 3])), step=5)
    return list(loader), list(watch(iter(watch(loader)))), len(loader)


def loops_in_turns():
    first, second = watch(Loader([1, 2, 3])), watch(stream(5))
    seen = list(zip(first, second)), list(zip(second, first)), [(a, b) for a in first for b in first]
    cycle = itertools.islice(itertools.cycle(watch([1, 2])), 5)
    chain = itertools.chain(watch(iter([1])), watch(range(2)))
    return seen, list(cycle), list(chain), list(map(max, watch([1, 5]), watch([3, 4]))), sum(watch(range(4)))


def files():
    with tempfile.NamedTemporaryFile("w+") as file:
        file.write("a\nb\nc\n")
        file.flush()
        opened = watch(open(file.name))
        with opened as lines:
            seen = lines is opened, next(lines), list(lines)
        return seen, lines.closed, error_of(lambda: next(lines))


def asynchronous():
    async def source():
        for i in range(3):
            await asyncio.sleep(0)
            yield i

    async def read():
        return [i async for i in watch(source())], await watch(source()).__anext__()

    return asyncio.run(read()), isinstance(watch(source()), collections.abc.AsyncIterator)


def threads():
    """One thread that reads ahead, then several that share an iterator."""
    ahead = queue.Queue(2)
    thread = threading.Thread(target=lambda: [ahead.put(batch) for batch in itertools.chain(watch(stream()), [None])])
    thread.start()
    seen = list(iter(ahead.get, None))
    thread.join()

    class Shared:
        def __iter__(self):
            return self

        def __next__(self):
            batch = source.get()
            if batch is None:
                raise StopIteration
            return batch

    source = queue.Queue()
    shared, parts = watch(Shared()), [[] for _ in range(4)]
    workers = [threading.Thread(target=part.extend, args=(shared,)) for part in parts]
    for worker in workers:
        worker.start()
    for i in range(2000):
        source.put(i)
    for _ in workers:
        source.put(None)
    for worker in workers:
        worker.join()
    return seen, sorted(itertools.chain(*parts)) == list(range(2000))


def signals():
    """A signal whose handler raises an error, as for a time limit, in loops that then go on."""

    def handler(*_):
        if expected:
            expected.clear()
            raised.append(1)
            raise TimeoutError

    def read(source):
        seen = []
        while True:
            try:
                expected.append(1)
                for batch in source:
                    seen.append(batch[0])
                expected.clear()
                return seen == list(range(len(seen))), len(seen)
            except TimeoutError:
                raised.pop()

    expected, raised = [], []
    gc.collect()  # the handler's error would be lost in a `__del__` of an earlier way
    signal.signal(signal.SIGALRM, handler)
    signal.setitimer(signal.ITIMER_REAL, 0.002, 0.002)
    try:
        # What is written in C lets no handler run until it has made its batch.
        slow = read(watch(enumerate(map(sum, itertools.repeat(range(20_000), 300)))))
        return slow, read(watch(zip(range(100_000)))), raised
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)


def two_signals():
    """The same at each pair of places where Python may run a handler. The loader is freed at once."""

    class Numbers(itertools.chain):
        """Written in C, and allows a weak reference."""

    def handler(frame, event, _):
        if event in ("call", "c_return") and frame.f_globals is vars(ringrift):
            waits[0] -= 1
            if waits[0] < 0:
                del waits[0]
                raise TimeoutError

    results = set()
    gc.disable()  # the handler's error would be lost in what it frees
    for waits in map(list, itertools.product(range(100), range(20))):
        source, seen = watch(Numbers(range(3))), []
        for _ in range(3):
            sys.setprofile(handler if waits else None)
            try:
                for batch in source:
                    seen.append(batch)
            except TimeoutError:
                pass
            sys.setprofile(None)
        source = weakref.ref(source)
        results.add((tuple(seen), source() is None or sys.version_info < (3, 11)))  # there profiling keeps it
    gc.enable()
    return results


def child(loader, results):
    results.put([type(loader).__name__, list(loader), list(watch(loader))])


def other_processes():
    seen = []
    for method in ("fork", "spawn"):
        context = multiprocessing.get_context(method)
        results = context.Queue()
        process = context.Process(target=child, args=(watch(Loader([1, 2])), results))
        process.start()
        seen.append(results.get())
        process.join()
    batches = watch(iter(range(4)))
    next(batches)
    reading, writing = os.pipe()
    if os.fork() == 0:  # in the middle of a loop
        os.write(writing, repr(list(batches)).encode())
        os._exit(0)
    os.wait()
    return seen, os.read(reading, 99).decode(), list(batches)


def classes_and_mocks():
    class Colour(enum.Enum):
        RED = 1
        BLUE = 2

    loader = mock.MagicMock()
    loader.__iter__.return_value = [1, 2]
    loader.__len__.return_value = 2
    return list(watch(Colour)), len(watch(Colour)), list(watch(loader)), len(watch(loader))


def errors_of_the_module():
    """Whatever fails in the module, the loop goes on."""
    seen = [list(watch([1], step="text")), list(watch([1]))]
    for name in ("_now", "_STATE", "_DATA", "_here", "_Rank"):
        before = getattr(ringrift, name)
        setattr(ringrift, name, None)
        with ringrift.checkpoint():
            seen.append(error_of(lambda: list(watch(range(3)))))
        ringrift.loss(1)
        setattr(ringrift, name, before)
    return seen


def data_loaders():
    import torch
    from torch.utils.data import DataLoader, IterableDataset, SubsetRandomSampler, TensorDataset

    class Numbers(IterableDataset):
        def __iter__(self):
            return iter(range(6))

    def numbers(batches):
        return [batch[0].tolist() if isinstance(batch, list) else batch.tolist() for batch in batches]

    data, seen = TensorDataset(torch.arange(10)), []
    for workers in ({}, {"num_workers": 2}, {"num_workers": 1, "multiprocessing_context": "spawn"}):
        torch.manual_seed(1)
        loader = watch(DataLoader(data, batch_size=2, shuffle=True, **workers))
        seen.append([numbers(loader), len(loader), isinstance(loader, DataLoader), loader.batch_size])
    seen.append(numbers(watch(DataLoader(Numbers(), batch_size=4))))
    seen.append(numbers(DataLoader(watch(Numbers()), batch_size=4, num_workers=1)))
    seen.append(isinstance(watch(Numbers()), IterableDataset))

    loader = DataLoader(data, batch_size=2, num_workers=1, persistent_workers=True)
    pids = set()
    for _ in range(3):
        for batch in watch(loader):
            if batch[0][0] == 4:
                break
        pids.add(loader._iterator._workers[0].pid)
    loader = watch(loader)
    worker = loader._iterator._workers[0]
    seen.append([len(pids), worker.is_alive()])
    del loader, batch
    gc.collect()
    worker.join(5)
    seen.append(worker.is_alive())

    loader = watch(DataLoader(data, batch_size=2))
    again = type(loader)(loader.dataset, batch_size=5, sampler=SubsetRandomSampler([3]))
    seen.append([numbers(again), error_of(lambda: setattr(loader, "batch_size", 3)), len(loader)])
    seen.append([numbers(same) for same in (copy.copy(loader), pickle.loads(pickle.dumps(loader)))])
    tensor = watch(torch.arange(3))
    seen.append([[int(i) for i in tensor], (tensor + 1).tolist(), (1 + tensor).tolist(), tensor.sum().item(), len(tensor)])
    return seen


def arrays():
    import numpy
    import torch

    rows, tensor = watch(numpy.arange(12).reshape(6, 2)), watch(torch.arange(3))
    numpy.random.RandomState(1).shuffle(rows)
    seen = [row.tolist() for row in rows], torch.from_numpy(rows).tolist(), torch.sum(tensor)
    return seen, [(i, row.tolist()) for i, row in enumerate(watch(rows))]


def several_loaders():
    """Lightning takes them apart in this way."""
    from torch.utils._pytree import tree_flatten
    from torch.utils.data import DataLoader

    loader = DataLoader(range(4))
    return [len(tree_flatten(watch(both))[0]) for both in ([loader] * 2, (loader,) * 2, {"a": loader, "b": loader})]


STANDARD = [
    a_stream_in_parts, a_watched_stream_in_parts, a_stream_in_an_evaluation, an_iterator, a_generator,
    a_generator_within_another, an_iterator_that_goes_on, errors, when_things_end, memory, attributes, slots,
    attributes_made_up, classes_that_know_their_children, equality, weak_references, builtin_containers,
    items_by_number, copies, built_again, a_loader_that_names_another_class, questions_to_its_class,
    classes_made_on_the_way, watched_twice, loops_in_turns, files, asynchronous, threads, signals,
    two_signals, other_processes, classes_and_mocks, errors_of_the_module,
]  # fmt: skip
if sys.version_info < (3, 10):
    STANDARD.remove(signals)  # a plain loop loses batches there

if __name__ == "__main__":
    results = {}
    for way in [data_loaders, arrays, several_loaders] if "torch" in sys.argv else STANDARD:
        events.clear()
        try:
            results[way.__name__] = repr(way())
        except Exception as error:
            results[way.__name__] = "".join(traceback.format_exception(type(error), error, error.__traceback__))
    print(json.dumps(results))
