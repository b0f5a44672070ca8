"""Reports training progress to RingRift Health, so that `ringrift job ID` can identify a stalled rank.

    import ringrift

    for batch in ringrift.watch(loader):
        ...

Optionally, also report the loss and long-running phases:

    ringrift.loss(value)           # a number, not a GPU tensor: reading one would synchronize
    with ringrift.checkpoint():    # wrap checkpoint saving
    with ringrift.evaluation():    # wrap evaluation

Each rank writes its state to 512 bytes of shared memory, which the node agent reads. The module
starts no threads, opens no connections and never blocks. Without an agent, or after any error, it
is a no-op. Requires Python 3.8 or later and has no dependencies.
"""

import atexit
import os
import struct
import sys
from _thread import get_ident as _thread
from collections import defaultdict
from functools import partial, wraps
from math import isfinite, isnan
from numbers import Real
from opcode import opname
from time import monotonic as _now
from weakref import ref

__all__ = ["HuggingFace", "Lightning", "checkpoint", "evaluation", "loss", "watch"]

# The file: who writes it, how far it is, and how it ended. All numbers are little-endian. Its agent
# may be older or newer: a later version may only add fields after these.
_HEAD = struct.Struct("<8sIIiiQ")  # RINGRIFT, version, pid, rank, world, start in ticks after boot
_STATE = struct.Struct("<19d")  # in the order of _Rank.write; its first and last number are equal
_PHASE, _PHASE_AT = struct.Struct("<2d"), slice(64, 80)  # the phase and its time, within the state
_VALID, _VALID_AT = struct.Struct("<2d"), slice(192, 208)  # step and time of the last checkpoint with a finite loss
_LOADER, _LOADER_AT = struct.Struct("<2d"), slice(208, 224)  # cumulative loader seconds, and the time of their step
_PLACE_AT, _STATE_AT, _FLAGS_AT, _TEXT_AT, _SIZE = 16, 32, 184, 256, 512
_NO_LOOP, _INTERACTIVE, _OF_LIBRARY, _IN_GROUP, _OPENS_LOADER = 1, 2, 4, 8, 16  # the flags
_START = ".start"  # the file's suffix before the first loop, when a long wait is not a hang
_STARTING, _DATA, _STEP, _CHECKPOINT, _EVALUATION, _DONE = range(6)
_NONE = float("nan")
_RECENT = 100  # steps
_MAX_SITES = 64
_DECAY = 1 - 1 / _RECENT

_rank = None  # of this process, once an agent may read it


class _Updates:
    """A loop that updates the model after every `size` batches, and after its last batch."""

    ends_with_loader = True
    site = None  # where the script called `watch`

    def __init__(self, size=1):
        self.size, self.batches = size, 0  # batches since the last update

    def due(self):
        """How many updates the current batch completes."""
        return 1 if self.batches + 1 >= self.size else 0


class _AccelerateUpdates(_Updates):
    ends_with_loader = False

    def __init__(self, state):
        super().__init__(state["plugin_kwargs"]["num_steps"])
        self.state = state

    def due(self):
        return 1 if self.state.get("sync_gradients", True) else 0


class _ReportedUpdates(_Updates):
    """A callback sets `done` from its framework's step counter."""

    ends_with_loader, done = False, 0

    def due(self):
        return self.done


def _updates_for(accumulate):
    try:
        if accumulate is not None:
            return _Updates(max(1, int(accumulate)))
        if "accelerate.state" in sys.modules:  # the loader itself may be hidden behind tqdm or enumerate
            return _AccelerateUpdates(sys.modules["accelerate.state"].GradientState._shared_state)
    except Exception as error:
        _drop_any(error)
    return _Updates()


class _LoaderTime:
    """Cumulative time that training has waited for its data loader.

    Between two steps, frameworks also run collectives and blocking copies to the GPU, in which the healthy ranks wait for
    a slow one. In their loops, only the time inside PyTorch's DataLoader counts.
    """

    total = pending = 0.0  # of the completed steps, and of the current one
    is_measured = in_framework = is_fetching = False
    is_installed = False  # for the class, because a forked rank inherits the wrapper
    has_gradients = staticmethod(lambda: True)

    def __init__(self):
        self.sites, self.longest = {}, 0.0  # seconds spent in the loops of each `watch` call, and their maximum

    def configure(self, loop):
        self.in_framework = isinstance(loop, _Hooks)
        try:
            if "accelerate.state" in sys.modules:
                self.in_framework |= bool(sys.modules["accelerate.state"].GradientState._shared_state)
            self.has_gradients = getattr(sys.modules.get("torch"), "is_grad_enabled", self.has_gradients)
            if self.in_framework and not self.is_installed:
                iterator = sys.modules["torch.utils.data.dataloader"]._BaseDataLoaderIter
                iterator.__next__, _LoaderTime.is_installed = _timed_fetch(iterator.__next__), True
        except Exception as error:
            _drop_any(error)

    def add(self, seconds):
        self.pending += seconds
        self.is_measured = True

    def end_step(self, site, took):
        """The value for the file: -1 during an unmarked evaluation, and NaN if unknown."""
        pending, self.pending = self.pending, 0.0
        if not self.has_gradients():
            return -1
        # An evaluation can also disable gradients inside its steps. The loop that has run longest is the training.
        if len(self.sites) > _MAX_SITES:
            self.sites, self.longest = {}, 0.0
        self.sites[site] = seconds = self.sites.get(site, 0.0) + (took if took > 0 else 0)
        if seconds < self.longest:
            return -1
        self.longest = seconds
        self.total += pending
        return self.total if self.is_measured else _NONE


def _timed_fetch(fetch):
    @wraps(fetch)
    def __next__(iterator):
        rank = _rank
        timer = rank and rank.phase == _DATA and rank.thread == _thread() and rank.loader_time
        if not timer or not timer.in_framework or timer.is_fetching or not timer.has_gradients():
            return fetch(iterator)
        start = _now()
        try:
            timer.is_fetching = True  # a dataset can read from another loader
            return fetch(iterator)
        finally:
            timer.is_fetching = False
            timer.add(_now() - max(start, rank.phase_at))  # a marked pause restarts the phase

    return __next__


class _Rank:
    def __init__(self):
        self.pid = os.getpid()
        self.seq = self.step = self.steps = self.end = 0  # `step` counts optimizer updates, and `steps` batches
        self.offset = None  # the last `step` argument that was applied
        self.updates = _Updates()  # of the current loop
        self.recent_batches = self.recent_updates = 0.0  # decaying sums
        self.batches_per_step = 1
        self.loss_batch = self.finite_batch = -1  # the last batch with a loss, and with a finite one
        self.unconfirmed = None  # batch, step and time of a checkpoint that no finite loss covers yet
        self.phase, self.phase_at = _STARTING, _now()
        self.step_at = self.mean = self.longest = self.own = self.end_at = _NONE
        self.loss = self.loss_at = self.saved_step = self.saved_at = self.paused_until = _NONE
        self.pauses = {_CHECKPOINT: _NONE, _EVALUATION: _NONE}
        self.loop = None  # the one that counts
        self.outer = []  # those that go on when it is over, with their phases and updates
        self.pausing = 0
        self.exit_code = None  # until sys.exit is called
        self.worst = self.worst_before = self.loading = self.paused = 0.0
        self.loader_time = _LoaderTime()
        self.begun = self.phase_at
        self.left = None  # what a loop was doing when it was left
        self.cut = False  # whether something was raised through the last loop
        self.thread = None  # of its loop; None before the first one
        self.path = os.path.join(os.path.abspath(_folder()), os.urandom(12).hex())
        self.map = self.open(self.path + _START)
        self.map[_VALID_AT] = _VALID.pack(_NONE, _NONE)
        self.introduce()
        self.write()

    def open(self, path):
        """Fills the file before it is mapped: a page without memory behind it would end the process."""
        import mmap  # not every Python has it

        with open("/proc/self/stat", "rb") as stat:
            start = int(stat.read().rsplit(b")", 1)[1].split()[19])
        file = os.open(path, os.O_RDWR | os.O_CREAT | os.O_EXCL | os.O_CLOEXEC, 0o600)
        try:
            os.fchmod(file, 0o600)
            _share_with_agent(file, os.stat(_folder()).st_uid)
            head = _HEAD.pack(b"RINGRIFT", 1, self.pid, -1, -1, start)
            if os.write(file, head.ljust(_SIZE, b"\0")) < _SIZE:
                raise OSError
            return mmap.mmap(file, _SIZE)
        except BaseException:
            os.unlink(path)
            raise
        finally:
            os.close(file)

    def introduce(self):
        """Says which rank this is, and what kind of process."""
        if self.map is None:
            return
        joined = _place_in_group()
        struct.pack_into("<ii", self.map, _PLACE_AT, *(joined or _place(os.environ)))
        self.map[_FLAGS_AT] = (
            _NO_LOOP * (self.thread is None)
            | _INTERACTIVE * (hasattr(sys, "ps1") or hasattr(sys.modules["builtins"], "__IPYTHON__"))
            | _OF_LIBRARY * isinstance(self.loop, _Hooks)
            | _IN_GROUP * bool(joined)
        )

    def write(self):
        self.seq = seq = self.seq + 1
        try:
            _STATE.pack_into(
                self.map, _STATE_AT, seq,
                self.step, self.step_at, self.steps, self.phase, self.phase_at,
                self.mean * self.batches_per_step, self.longest, self.own * self.batches_per_step,
                self.pauses[_CHECKPOINT], self.pauses[_EVALUATION],
                self.loss, self.loss_at, self.saved_step, self.saved_at, self.paused_until,
                self.end, self.end_at, seq,
            )  # fmt: skip
        except Exception as error:
            _drop(error)
            self.map = None

    def enter(self, phase):
        self.phase, self.phase_at = phase, _now()
        self.write()

    def load(self, loop):
        """A loop asks for its next batch, so the step before is over."""
        if self.loop is not loop:
            return
        now = _now()
        if self.phase == _STEP:
            self.count(now)
        self.phase, self.phase_at = _DATA, now
        self.write()

    def work(self, loop):
        """A loop has its batch."""
        if self.loop is loop:
            now = _now()
            self.loading = now - self.phase_at
            if not (self.pausing or self.loader_time.in_framework):
                self.loader_time.add(self.loading)
            self.phase, self.phase_at = _STEP, now
            if self.map is not None:  # nothing else has changed, and this runs in each step
                self.map[_PHASE_AT] = _PHASE.pack(_STEP, now)

    def count(self, now):
        took = now - self.begun - self.paused
        self.begun = self.step_at = now
        self.paused = 0.0
        if self.map is not None:
            self.map[_LOADER_AT] = _LOADER.pack(self.loader_time.end_step(self.updates.site, took), now)
        done = self.updates.due()
        self.updates.batches += 1
        if done:
            self.advance(done)
        self.steps = steps = self.steps + 1
        if steps <= 2:  # they compile and fill caches
            return
        if steps == 3:
            self.mean = self.own = 0.0
        weight, mean = 1 / (steps - 2 if steps - 2 < _RECENT else _RECENT), self.mean
        usual = 10 * mean if 0 < 10 * mean < took else took  # one that was stuck is none
        self.mean += (usual - mean) * weight
        self.own += (self.loading - self.own) * weight
        if steps % _RECENT == 0:
            self.worst, self.worst_before = 0.0, self.worst
        if took > self.worst:
            self.worst = took
        self.longest = self.worst if self.worst > self.worst_before else self.worst_before

    def advance(self, done):
        """Counts optimizer updates. Batches per update are measured, because the last one of an epoch can have fewer."""
        self.step += done
        self.recent_batches = self.recent_batches * _DECAY + self.updates.batches
        self.recent_updates = self.recent_updates * _DECAY + done
        self.batches_per_step, self.updates.batches = self.recent_batches / self.recent_updates, 0

    def batch(self):
        """The number of the current batch, or of the last one between batches."""
        return self.steps + (self.phase == _STEP)

    def step_to_save(self):
        """A checkpoint includes the current batch's update if it follows the loss or ends an accumulation."""
        is_late = self.phase == _STEP and (self.loss_batch > self.steps or self.updates.batches > 0)
        return self.step + (self.updates.due() if is_late else 0)

    def set_loss(self, value, batch, is_reliable=True):
        # An invalid loss keeps the time of the first one.
        if isfinite(value) or not self.has_invalid_loss():
            self.loss_at = _now()
        self.loss, self.loss_batch = value, batch
        if not isfinite(value):
            self.unconfirmed = None
        elif is_reliable:
            self.finite_batch = max(batch, self.finite_batch)
            self.confirm()
        self.write()

    def has_invalid_loss(self):
        return not isfinite(self.loss) and not isnan(self.loss_at)

    def set_checkpoint(self, batch, step):
        self.saved_step, self.saved_at = step, _now()
        if not self.has_invalid_loss():
            self.unconfirmed = batch, step, self.saved_at
            self.confirm()

    def confirm(self):
        """The loss may be reported only at intervals, so a checkpoint after the last finite one proves nothing."""
        saved = self.unconfirmed
        if saved and saved[0] <= self.finite_batch and self.map is not None:
            self.map[_VALID_AT], self.unconfirmed = _VALID.pack(*saved[1:]), None

    def begin(self, loop, updates):
        """The loop that began last counts, so that one left in its middle stops nothing."""
        if self.loop is not None:
            self.outer.append((self.loop, self.phase, self.updates))
        self.loop, self.phase, self.updates = loop, _STARTING, updates
        self.loader_time.configure(loop)
        if not self.recent_updates:
            self.batches_per_step = updates.size
        self.begun, self.paused, self.exit_code, self.cut = _now(), 0.0, None, False
        self.phase_at = self.begun
        is_first, self.thread = self.thread is None, _thread()
        self.introduce()
        if is_first:
            try:
                os.rename(self.path + _START, self.path)
            except OSError as error:
                _drop(error)

    def leave(self, loop):
        if self.loop is loop:
            self.left = self.phase, self.step, self.steps, self.step_at
            if self.phase == _STEP:
                self.count(_now())
            elif self.updates.batches and self.updates.ends_with_loader:
                self.advance(1)
            self.loop, phase, self.updates = self.outer.pop() if self.outer else (None, _DONE, self.updates)
            self.enter(phase)
            self.loader_time.configure(self.loop)
        else:
            self.outer = [other for other in self.outer if other[0] is not loop]

    def finish(self, text):
        """Notes how the process ended; empty for as it should."""
        if self.end or self.pid != os.getpid() or self.map is None:
            return
        if text:
            data = text.encode("utf-8", "replace")[: _SIZE - _TEXT_AT - 1]
            self.map[_TEXT_AT : _TEXT_AT + len(data)] = data
            if self.phase == _DONE and self.left:  # the error has ended the loop
                self.phase, self.step, self.steps, self.step_at = self.left
        self.end, self.end_at = 2 if text else 1, _now()
        self.write()
        self.map = None  # loops that Python ends after this are no steps
        if self.thread is None and not text:  # it was no training
            os.unlink(self.path + _START)


def _folder():
    return os.environ.get("RINGRIFT_RUNS") or "/run/ringrift/runs"


def _share_with_agent(file, agent):
    """The agent owns the directory. Unless it is root or this user, it may need an ACL entry to read the file."""
    if agent not in (0, os.geteuid()):
        # Tag, permissions and ID of the owner, the agent, the group, the mask and others.
        entries = (0x01, 6, 0), (0x02, 4, agent), (0x04, 0, 0), (0x10, 4, 0), (0x20, 0, 0)
        acl = struct.pack("<I", 2) + b"".join(struct.pack("<HHI", *entry) for entry in entries)
        try:
            os.setxattr(file, "system.posix_acl_access", acl)
        except (AttributeError, OSError) as error:  # no ACLs here; an agent with CAP_DAC_OVERRIDE needs none
            _drop(error)


def _has_folder():
    return os.access(_folder() + "/.", os.F_OK)  # `isdir` would drop the TimeoutError of a signal's handler


def _place_in_group():
    """Rank and world, where torch.distributed has joined this process with others."""
    try:
        dist = sys.modules["torch.distributed"]
        if dist.is_initialized() and dist.get_world_size() > 1:
            return int(dist.get_rank()), int(dist.get_world_size())
    except Exception as error:
        _drop_any(error)


def _place(env):
    """Rank and world, as the launcher says; -1 where none does."""
    # A task may start its own ranks. On the first node their local numbers are those of the run.
    is_own = env.get("LOCAL_RANK") != env.get("SLURM_LOCALID", env.get("OMPI_COMM_WORLD_LOCAL_RANK"))
    is_first = env.get("NODE_RANK", env.get("SLURM_PROCID", "0")) == "0"
    for names in (
        ("RANK", "WORLD_SIZE"),
        ("LOCAL_RANK" if is_own and is_first else "RANK", "WORLD_SIZE"),
        ("SLURM_PROCID", "SLURM_NTASKS"),
        ("OMPI_COMM_WORLD_RANK", "OMPI_COMM_WORLD_SIZE"),
    ):
        if env.get(names[0], "").isdigit():
            return [int(env[name]) if env.get(name, "").isdigit() else -1 for name in names]
    return -1, -1


def _here():
    """The rank that this process is; None where nobody would read it."""
    global _rank
    if _rank is None:
        try:
            data = sys.modules.get("torch.utils.data")
            if data and data.get_worker_info():
                return None  # a worker that loads data is no rank
            _rank = _Rank()
            _note_end(_rank)
        except Exception as error:
            _drop_any(error)
    return _rank


def _is_main_thread():
    """An error or `sys.exit` in any other thread ends only that thread."""
    threading = sys.modules.get("threading")
    return threading is None or threading.main_thread().ident == _thread()


def _note_end(rank):
    show, leave = sys.excepthook, sys.exit

    def fail(error):
        rank.finish("{}: {}".format(type(error).__name__, str(error)[:100]).rstrip(": "))

    @wraps(show)
    def excepthook(kind, error, trace):
        try:
            if _is_main_thread():
                fail(error)
        except Exception:
            pass
        show(kind, error, trace)

    @wraps(leave)
    def exit(*code):
        if _is_main_thread():
            rank.exit_code = code[0] if code and code[0] is not None else 0
        leave(*code)

    def at_exit():
        code = rank.exit_code
        try:
            # The script may have set a hook of its own since. Shells and test runners go on after an error.
            if hasattr(sys, "last_value") and not hasattr(sys, "ps1") and "pytest" not in sys.modules:
                fail(sys.last_value)
            elif code is not None or not rank.cut or rank.phase != _DONE:  # Python shows the code of a SystemExit to nobody
                rank.finish("exit code {}".format(code) if isinstance(code, int) and code else str(code or "")[:100])
        except Exception:
            pass

    sys.excepthook, sys.exit = excepthook, exit
    atexit.register(at_exit)


def _forget():
    """A process that was forked, such as a worker of a loader, is not the rank."""
    global _rank
    if _rank:
        _rank.map = None
    _rank = None


if hasattr(os, "register_at_fork"):  # not on Windows
    os.register_at_fork(after_in_child=_forget)


def _drop(error):
    """Drops an error of this file. A signal's handler may run in the midst of it: its error is the script's."""
    trace = error.__traceback__
    while trace.tb_next:
        trace = trace.tb_next
    if trace.tb_frame.f_globals is not globals():
        del error  # with its traceback it would be a cycle, which keeps the script's loader alive
        raise


def _drop_any(error):
    """Also drops an error of code that this file calls. A handler is known by the frame that Python gives it."""
    trace = error.__traceback__
    while trace.tb_next:
        caller, trace = trace.tb_frame, trace.tb_next
        code = trace.tb_frame.f_code
        deleted = dict.fromkeys(code.co_varnames[: code.co_argcount], caller)  # some begin with `del signum, frame`
        for value in {**deleted, **trace.tb_frame.f_locals}.values():
            if any(given is caller for given in (value if type(value) is tuple else [value])):
                del error
                raise


def _safe(function):
    @wraps(function)
    def safe(*args):
        try:
            return function(*args)
        except Exception as error:
            _drop(error)

    return safe


@_safe
def _opens_loader(opens):
    """A loader may hang while it starts its workers. This flag leaves the phase unchanged."""
    if _rank and _rank.map is not None and _rank.loop is None:
        _rank.map[_FLAGS_AT] = _rank.map[_FLAGS_AT] & ~_OPENS_LOADER | _OPENS_LOADER * opens


class _Loop:
    """The loader behind a stand-in and, if it is an iterator, the rank that shows its steps."""

    rank, mark = None, False  # the rank is False where nobody reads it

    def __init__(self, loader, step, accumulate, site):
        self.loader, self.step, self.accumulate, self.site = loader, step, accumulate, site
        self.ask, self.kept = partial(next, loader), []

    def begin(self, stand_in):
        rank = _here()
        if rank is None:
            self.rank = False
        elif not rank.pausing:
            updates = _updates_for(self.accumulate)
            updates.site = self.site
            # Weak, or the rank would keep the loader alive. Python drops the error of a signal's handler
            # in such a callback, so it exists only while the loop is open.
            self.rank, self.mark = rank, ref(stand_in, partial(_let_go, rank))
            rank.begin(self.mark, updates)
            step, self.step = self.step, None
            if step is not None and int(step) != rank.offset:  # each epoch may pass the same one
                rank.step = rank.offset = int(step)
        return self.rank

    @_safe
    def leave(self):
        rank, mark, self.rank, self.mark = self.rank, self.mark, None, False
        if rank and rank.map is not None:
            rank.leave(mark)


def _let_go(rank, mark):
    """The script drops a loop before its end: by `break` or `return`, or in a call or a `raise` that did not come back."""
    if rank.map is None or _drop is None:  # at its end, Python may clear this file before the script
        return
    try:
        rank.leave(mark)
        frame = sys._getframe(1)  # fails where no code of the script runs
        name = opname[frame.f_code.co_code[frame.f_lasti]]
        rank.cut = "CALL" in name or "RAISE" in name
    except Exception as error:
        _drop(error)


class _StandIn:
    """Takes the place of a loader, and passes on all but its loops.

    It is no child of the loader's class. That class may have code that runs for each child, and code
    in C would read the child's own empty list in place of the user's.
    """

    __slots__ = "_loop", "__dict__", "__weakref__"

    def __init_subclass__(cls):
        """Python calls this in place of the hook of the loader's class."""

    def __iter__(self):
        loop = _loop(self)
        _opens_loader(True)
        try:
            batches = iter(loop.loader)
        finally:
            _opens_loader(False)
        watched = self if batches is loop.loader else watch(batches, loop.step, loop.accumulate)
        if type(type(watched)) is _Type:
            _loop(watched).site = loop.site
        return watched

    def __getattribute__(self, name):
        if name in ("__iter__", "__next__"):
            return object.__getattribute__(self, name)
        return getattr(_loop(self).loader, name)

    def __setattr__(self, name, value):
        setattr(_loop(self).loader, name, value)

    def __delattr__(self, name):
        delattr(_loop(self).loader, name)

    __del__ = tuple  # hides that of the loader's class, and runs no Python


_loop = _StandIn._loop.__get__


def _next(self):
    """The `__next__` of a stand-in for an iterator."""
    loop = _loop(self)
    if loop.kept:
        batch = loop.kept[0]  # no `pop`: Python may run a signal's handler after each call
        del loop.kept[0]
        return batch
    box = defaultdict(loop.ask)
    try:
        try:
            rank = loop.rank
            if rank is None:
                rank = loop.begin(self)
            if rank:
                rank.load(loop.mark)
        except Exception as error:
            _drop(error)
        # This asks for the batch and keeps it. A signal that came meanwhile may raise an error right after.
        batch = box[0]
        try:
            if rank:
                rank.work(loop.mark)
        except Exception as error:
            _drop(error)
        return batch
    except BaseException:
        if box:
            loop.kept += [box[0]]
        loop.leave()
        raise


class _Type(type):
    """The class of all stand-ins for one class. Whoever uses it gets that class."""

    def __new__(meta, name, bases, names, **kwargs):
        return type(name, tuple(map(_own_type, bases)), names, **kwargs)

    def __call__(cls, *args, **kwargs):  # a library builds the loader again, with its own sampler
        return watch(_own_type(cls)(*args, **kwargs))

    def __getattribute__(cls, name):
        return getattr(_own_type(cls), name)

    def __setattr__(cls, name, value):
        setattr(_own_type(cls), name, value)

    def __instancecheck__(cls, other):
        return isinstance(other, _own_type(cls))

    def __subclasscheck__(cls, other):
        return issubclass(other, _own_type(cls))

    def __eq__(cls, other):
        """Not to a class such as list: `copy` would then give a stand-in to that class's code in C."""
        return cls is other or _own_type(cls) is _own_type(other) and bool(_noted(cls, "_ancestors"))

    def __hash__(cls):
        return hash(_own_type(cls))

    def mro(cls):
        """`isinstance` looks here for the true class of a loader whose `__class__` names another, as Accelerate's do."""
        return [cls, _StandIn, *_noted(cls, "_ancestors"), object]


def _noted(cls, name):
    return vars(type)["__dict__"].__get__(cls)[name]


def _own_type(cls):
    return _noted(cls, "_own") if type(cls) is _Type else cls


def _own(value):
    """The user's own object, where this is a stand-in."""
    return _loop(value).loader if type(type(value)) is _Type else value


def _pass_on(name):
    """Python looks up a method such as `__len__` in the class alone."""

    def method(self, *args, **kwargs):
        loader = _own(self)
        result = getattr(type(loader), name)(loader, *map(_own, args), **kwargs)
        return self if result is loader and name == "__enter__" else result

    return method


_types = {}  # weak references to the classes of stand-ins, by the class of the loader
_NOT_PASSED_ON = {*vars(_StandIn), *"""
    __class__ __new__ __init__ __getattr__ __init_subclass__ __subclasshook__ __class_getitem__
""".split()}  # fmt: skip


def _make_type(own):
    names = {"__slots__": (), "_own": own, "__module__": own.__module__, "__qualname__": own.__qualname__}
    for name in dir(own):
        if name[:2] == name[-2:] == "__" and name not in _NOT_PASSED_ON:
            method = getattr(own, name, 0)
            if method is None or callable(method):
                names[name] = None if method is None else _pass_on(name)
    if "__next__" in names:
        names["__next__"] = _next
    if "__add__" in names:  # for `[1] + batches`
        names.setdefault("__radd__", lambda self, other: other + _own(self))
    if hasattr(own, "__getattr__"):  # the loader has been asked already
        names["__getattr__"] = object.__getattribute__
    try:
        return type.__new__(_Type, own.__name__, (_StandIn,), {**names, "_ancestors": own.__mro__[:-1]})
    except TypeError:  # Python refuses those whose fields a stand-in lacks, such as list
        return type.__new__(_Type, own.__name__, (_StandIn,), {**names, "_ancestors": ()})


def _type_for(own):
    known = _types.get(own)
    made = known and known()
    if made is None:
        made = _make_type(own)
        _types[own] = ref(made, partial(_types.pop, own))  # a WeakValueDictionary would run Python when it ends
    return made


def _must_stay(loader, caller):
    """Whether libraries would misread a stand-in for this."""
    own = type(loader)
    if hasattr(own, "__array__"):  # NumPy would shuffle it wrongly, so a loop must take it before anybody keeps it
        following = (opname[code] for code in caller.f_code.co_code[caller.f_lasti :: 2])
        return next(name for name in following if name.startswith(("GET_ITER", "STORE", "RETURN", "POP"))) != "GET_ITER"
    data = sys.modules.get("torch.utils.data")
    if data and own in (list, tuple, dict):  # Lightning takes several loaders apart by the exact type
        return isinstance(next(iter(loader.values() if own is dict else loader), None), data.DataLoader)
    return False


def watch(loader, step=None, accumulate=None):
    """Wraps a data loader and reports its steps. Everything else is delegated to the loader.

    `step` is the number of steps already completed, when resuming from a checkpoint.
    `accumulate` is the number of batches per optimizer step. The default is 1, or Accelerate's setting.
    """
    if _rank is None and not _has_folder():
        return loader  # nobody would read the steps
    try:
        if type(type(loader)) is _Type:
            if step is None and accumulate is None:
                return loader
            inner = _loop(loader)
            loader, step, accumulate = inner.loader, inner.step if step is None else step, accumulate or inner.accumulate
        caller = sys._getframe(1)
        if _must_stay(loader, caller):
            return loader
        watched = object.__new__(_type_for(type(loader)))
        _StandIn._loop.__set__(watched, _Loop(loader, step, accumulate, (caller.f_code.co_filename, caller.f_lineno)))
    except Exception as error:
        _drop_any(error)
        return loader
    try:  # the same attributes, also for who calls `object.__setattr__`, as PyTorch and Lightning do
        object.__setattr__(watched, "__dict__", object.__getattribute__(loader, "__dict__"))
    except (AttributeError, TypeError):
        pass
    return watched


def loss(value):
    """Reports the loss, including NaN. Tensors are ignored because reading one may block."""
    if _rank and isinstance(value, Real):
        try:
            _rank.set_loss(float(value), _rank.batch())
        except Exception as error:
            _drop_any(error)


class _Pause:
    rank = None

    def __init__(self, phase, step=None):
        self.phase, self.step = phase, step

    @_safe
    def __enter__(self):
        self.rank = rank = _rank if _rank and _rank.thread and not _rank.pausing else None
        # The steps go on while another thread saves.
        self.beside = rank and rank.thread != _thread() and rank.loop is not None
        if rank:
            self.saved = rank.batch(), self.step if isinstance(self.step, Real) else rank.step_to_save()
        if rank and not self.beside:
            self.before, rank.pausing = rank.phase, 1
            rank.enter(self.phase)
            self.at = rank.phase_at

    @_safe
    def __exit__(self, kind, error, trace):
        rank = self.rank
        if rank and self.beside:
            if kind is None and self.phase == _CHECKPOINT:
                rank.set_checkpoint(*self.saved)
        elif rank:
            rank.pausing = 0
            rank.paused_until = _now()
            took = rank.paused_until - self.at
            rank.paused += took
            if kind is None:
                rank.pauses[self.phase] = max(took, rank.pauses[self.phase])
                if self.phase == _CHECKPOINT:
                    rank.set_checkpoint(*self.saved)
            rank.enter(self.before)


def checkpoint(step=None):
    """Context manager that marks checkpoint saving, during which other ranks may wait.

    `step` is the checkpoint's step number. The default is the number of completed steps.
    """
    return _Pause(_CHECKPOINT, step)


def evaluation():
    """Context manager that marks evaluation, during which other ranks may wait."""
    return _Pause(_EVALUATION)


class _Hooks:
    """The loop of a library."""

    _rank = _pause = None

    def __reduce__(self):  # for a library that starts the ranks itself
        return self._make, ()

    @_safe
    def _begin(self, state):
        self._leave()  # of a training that an error ended
        self._end()
        self._rank = _here()
        if self._rank:
            self._rank.begin(self, _ReportedUpdates(getattr(state, "accumulate_grad_batches", 1)))
            self._rank.step = getattr(state, "global_step", 0)
            self._rank.load(self)

    @_safe
    def _work(self):
        if self._rank:
            self._rank.work(self)

    @_safe
    def _load(self, step):
        rank = self._rank
        if rank and rank.loop is self:
            done = max(0, step - rank.step) if rank.phase == _STEP else 0
            rank.step, rank.updates.done = step - done, done
            rank.load(self)
            rank.updates.done = 0

    @_safe
    def _end(self):
        if self._rank:
            self._rank.leave(self)

    @_safe
    def _introduce(self):
        if _here():
            _rank.introduce()

    def _enter(self, phase):
        if not self._pause or self._pause.phase != phase:
            self._leave()
            self._pause = _Pause(phase)
            self._pause.__enter__()

    def _leave(self, done=None):
        """`done` is the pause that has come to its end. Any other was broken off."""
        pause, self._pause = self._pause, None
        if pause:
            pause.__exit__(None if pause.phase == done else Exception, None, None)


def HuggingFace():
    """`trainer.add_callback(ringrift.HuggingFace())`."""
    from transformers import TrainerCallback

    class Callback(_Hooks, TrainerCallback):
        _make = staticmethod(HuggingFace)

        def _next(self, control):
            if control.should_evaluate:
                self._enter(_EVALUATION)
            elif control.should_save:
                self._enter(_CHECKPOINT)

        def on_train_begin(self, args, state, control, **_):
            self._begin(state)

        def on_step_begin(self, args, state, control, **_):
            self._leave()  # another callback may have called it off
            self._work()

        def on_step_end(self, args, state, control, **_):
            self._load(state.global_step)
            self._next(control)

        def on_epoch_end(self, args, state, control, **_):
            self._next(control)

        def on_prediction_step(self, args, state, control, **_):
            if self._rank and self._rank.loop is self:  # before the first step, or of a further dataset
                self._enter(_EVALUATION)

        def on_evaluate(self, args, state, control, **_):
            self._leave(_EVALUATION)
            self._next(control)

        def on_predict(self, args, state, control, **_):
            self._leave(_EVALUATION)

        def on_save(self, args, state, control, **_):
            self._enter(_CHECKPOINT)  # nobody says beforehand that the best model is saved
            self._leave(_CHECKPOINT)

        def on_log(self, args, state, control, logs=None, **_):
            value, norm = map((logs or {}).get, ("loss", "grad_norm"))
            # By default, the Trainer omits non-finite losses and logs 0 if none is left.
            # A non-finite norm alone is normal with fp16 loss scaling.
            if not (isinstance(value, Real) and isinstance(norm, Real)) or isfinite(norm):
                loss(value)
            elif value == 0 and getattr(args, "logging_nan_inf_filter", True):
                loss(float("nan"))
            elif _rank:  # the mean can hide NaN in the interval's last steps
                _rank.set_loss(float(value), _rank.batch(), is_reliable=False)

        def on_train_end(self, args, state, control, **_):
            self._leave()
            self._end()

    return Callback()


class _TensorLoss:
    """Reports loss tensors without waiting for a GPU: each is copied asynchronously, and read once it has arrived."""

    pending = None

    def add(self, trainer, module, outputs):
        self.poll()
        try:
            value = outputs.get("loss") if isinstance(outputs, dict) else outputs
            if self.pending or value is None:
                return
            value, copied = value.detach(), None
            if value.device.type == "cuda":
                stream = sys.modules["torch"].cuda.current_stream(value.device)
                value, copied = value.to("cpu", non_blocking=True), stream.record_event()
            elif value.device.type != "cpu":
                return
            # Lightning has divided the loss by this number.
            scale = trainer.accumulate_grad_batches if module.automatic_optimization else 1
            self.pending = value, copied, scale, _rank.batch()
        except Exception as error:
            _drop_any(error)
        self.poll()

    def poll(self):
        try:
            if self.pending:
                value, copied, scale, batch = self.pending
                if copied is None or copied.query():
                    self.pending = None
                    _rank.set_loss(float(value) * scale, batch)
        except Exception as error:
            _drop_any(error)


def _save_checkpoint(trainer, *args, **kwargs):
    with checkpoint(getattr(trainer, "global_step", None)):
        return type(trainer).save_checkpoint(trainer, *args, **kwargs)


def Lightning():
    """`Trainer(callbacks=[ringrift.Lightning()])`."""
    if "pytorch_lightning" in sys.modules:
        from pytorch_lightning import Callback as Base
    else:
        from lightning.pytorch import Callback as Base

    class Callback(_Hooks, Base):
        _make = staticmethod(Lightning)

        def setup(self, trainer, *_, **__):
            self._introduce()

        def on_train_start(self, trainer, module):
            self._loss = _TensorLoss()
            self._begin(trainer)
            if self._rank:  # Lightning has no hook at the end of a checkpoint, and none for one of weights alone
                vars(trainer).setdefault("save_checkpoint", partial(_save_checkpoint, trainer))

        def teardown(self, trainer, *_, **__):
            if getattr(vars(trainer).get("save_checkpoint"), "func", None) is _save_checkpoint:
                del trainer.save_checkpoint

        def on_train_batch_start(self, trainer, module, *_):
            self._work()
            if self._rank:
                self._loss.poll()

        def on_train_batch_end(self, trainer, module, outputs=None, *_):
            self._load(trainer.global_step)
            if self._rank and not self._rank.updates.batches:  # once per optimizer step
                self._loss.add(trainer, module, outputs)

        def on_validation_start(self, trainer, module):
            self._enter(_EVALUATION)

        def on_validation_end(self, trainer, module):
            self._leave(_EVALUATION)

        def on_train_end(self, trainer, module):
            self._end()

    return Callback()


def _announce():
    """A run can hang before its first loop. What multiprocessing starts is most often a worker, so it waits for one."""
    processes = sys.modules.get("multiprocessing.process")
    if _has_folder() and (processes is None or processes.current_process().name == "MainProcess"):
        _here()


_safe(_announce)()
