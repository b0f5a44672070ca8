import { describe, expect, it } from "vitest";
import {
  caught,
  lines,
  peerClosed,
  prefixed,
  scan,
  slurmStop,
  steps,
  torchrun,
  traceback,
  watchdog,
} from "../logs.test.kit.ts";
import { describeLead } from "./description.ts";
import { diagnoseLogs } from "./judge/diagnosis.ts";

function explain(...logs: readonly string[]): string {
  const diagnosis = diagnoseLogs(logs.map(scan));
  const lead = describeLead(diagnosis);
  return `${diagnosis.verdict}: ${lead?.summary}. ${lead?.action}`;
}

const raisedIn = (file: string, name: string, message: string): string =>
  traceback(`  File "/env/lib/python3.12/${file}", line 1, in ${name}\n    call()\n${message}`);
const oom = (figures: string, size = 1): string =>
  traceback(`RuntimeError: CUDA out of memory. Tried to allocate ${size}.00 GiB${figures}`);
const recent = (processes: readonly number[], allocated: number): string =>
  `. GPU 2 has a total capacity of 80.00 GiB of which 0 bytes is free. ${processes.map((size) => `Process 1${size} has ${size}.00 GiB memory in use. `).join("")}Of the allocated memory ${allocated}.00 GiB is allocated by PyTorch, and 9.00 MiB is reserved by PyTorch but unallocated.`;
const old = (allocated: number, rest: string): string =>
  ` (GPU 2; 80.00 GiB total capacity; ${allocated}.00 GiB already allocated; 0 bytes free; ${rest})`;
const occupied = /^unknown: .*another process holds [67]\d[.\d]* GiB of GPU 2/;
const ownOom = /^job: CUDA out of memory/;
const bareOom = "RuntimeError: CUDA error: out of memory";
const barrier = "site-packages/torch/distributed/distributed_c10d.py";
const nccl = (reason: string, kind = "ncclSystemError"): string =>
  raisedIn(
    barrier,
    "barrier",
    `torch.distributed.DistBackendError: NCCL error in: x.cpp:1\n${kind}: failed\nLast error:\n${reason}`,
  );
const nvls = "Failed to bind NVLink SHARP (NVLS) Multicast memory of size 2 : CUDA error 401";
const banner = "[INFO] Setting ds_accelerator to cuda (auto detect)";
const exit = (code: number, task = 0): string =>
  `srun: error: gpu-1: task ${task}: Exited with exit code ${code}`;
const first = "KeyError: 'lr'";
const second = "TypeError: not callable";
const noSpace = "OSError: [Errno 28] No space left on device";
const output = "working\n".repeat(30);
const timeLimit = slurmStop(" DUE TO TIME LIMIT");

const cases: Readonly<
  Record<string, readonly (readonly [name: string, expected: RegExp, ...log: string[]])[]>
> = {
  "GPU memory": [
    ["held by a stranger, in a container", occupied, oom(recent([70, 10], 9))],
    ["held by the only listed process", occupied, oom(recent([70], 9))],
    ["held by a stranger, with HIP", occupied, oom(recent([], 9)).replace("CUDA", "HIP")],
    ["held by a stranger, in PyTorch 2.1", occupied, oom(recent([70, 10], 9)).replace("capacity", "capacty")],
    ["held by a stranger, in PyTorch 1.13", occupied, oom(old(9, "10.00 GiB reserved in total by PyTorch"))],
    ["held by a stranger, in PyTorch 1.1", occupied, oom(old(9, "1.00 GiB cached"))],
    [
      "held by a stranger, in a wrapped message",
      occupied,
      oom(recent([70, 10], 9)).replace(/(.{70,}?) /g, "$1\n"),
    ],
    ["held outside PyTorch by the process itself", ownOom, oom(recent([80], 9))],
    ["mostly the job's own", ownOom, oom(recent([70, 10], 69))],
    ["in the job's own cache", ownOom, oom(old(9, "69.00 GiB cached"))],
    ["too small even without the stranger", ownOom, oom(recent([70, 10], 9), 500)],
    ["missing at the first barrier", /^unknown: .*initialization/, raisedIn(barrier, "barrier", bareOom)],
    [
      "missing for NCCL's first barrier",
      /^unknown: .*initialization/,
      "a:1:2 [0] NCCL WARN Cuda failure 2 'out of memory'",
      nccl("Cuda failure 2 'out of memory'"),
    ],
    ["missing at a later barrier", ownOom, steps(1), raisedIn(barrier, "barrier", bareOom)],
  ],
  "another run begins": [
    ["with a framework's banner", /TypeError/, caught(first), banner, caught(second)],
    [
      "with the log's first line",
      /TypeError/,
      "09:00 reading the corpus",
      caught(first),
      "11:30 reading the corpus",
      caught(second),
    ],
    ["when the script dies again", /TypeError/, traceback(first), traceback(second)],
    [
      "when another rank dies after srun's report",
      /TypeError/,
      traceback(first, 0),
      exit(1),
      banner,
      traceback(second, 1),
    ],
    ["when the dead rank times out", /timed out/, traceback(first, 0), banner, watchdog(0)],
    [
      "when a dead and canceled job raises",
      /TypeError/,
      traceback(first, 0),
      slurmStop(""),
      traceback(second, 0),
    ],
    ["before a second cancellation", /time limit/, traceback(first, 0), slurmStop(""), timeLimit],
    [
      "with a resume after a requeue",
      /TypeError/,
      slurmStop(" DUE TO NODE FAILURE"),
      "Resuming from step-1",
      traceback(second),
    ],
    [
      "when another script dies",
      /TypeError/,
      traceback(first),
      traceback(second).replace("train.py", "b.py"),
    ],
    ["after a usage error", /TypeError/, "train.py: error: unrecognized arguments: -x", traceback(second)],
    ["and finishes", /^none/, traceback(first, 0), banner, "Training completed"],
    ["and prints no error", /^none/, traceback(first), banner, output],
    ["and is interrupted", /Ctrl-C/, traceback(first), banner, traceback("KeyboardInterrupt")],
  ],
  "no other run begins": [
    [
      "when a slow rank starts",
      /KeyError/,
      traceback(first, 0),
      banner,
      output,
      traceback(second, 1),
      torchrun([0, 1]),
    ],
    [
      "when a slow rank without a prefix starts",
      /KeyError/,
      traceback(first),
      banner,
      output,
      torchrun([0, 1]),
    ],
    [
      "when a slow node starts",
      /KeyError/,
      traceback(first, 0),
      exit(1),
      banner,
      traceback(peerClosed, 8),
      exit(1, 1),
    ],
    [
      "when the other ranks wait until the time limit",
      /KeyError/,
      traceback(first, 0),
      banner,
      output,
      timeLimit,
    ],
    [
      "when a wrapper reports the failure",
      /^storage/,
      traceback(noSpace),
      traceback("RuntimeError: failed").replace("train.py", "run.py"),
    ],
    [
      "when a usage error left a file missing",
      /command line/,
      "prepare.py: error: unrecognized arguments: -x",
      traceback("FileNotFoundError: data"),
    ],
    ["when a starting job is stopped", /time limit/, timeLimit, banner],
    [
      "when the next command lacks a file",
      /^storage/,
      traceback(noSpace),
      banner,
      traceback("FileNotFoundError: last.pt").replace("train.py", "eval.py"),
    ],
  ],
  "an exception": [
    [
      "in an HTTP client",
      /^unknown: .*HTTP/,
      raisedIn("site-packages/httpx/_client.py", "send", "RuntimeError: closed"),
    ],
    [
      "for a reset download",
      /^unknown: .*HTTP/,
      raisedIn("http/client.py", "read", "ConnectionResetError: Connection reset by peer"),
    ],
    [
      "for a missing object",
      /^job/,
      raisedIn("site-packages/s3fs/core.py", "info", "FileNotFoundError: b/k"),
    ],
    ["for a wrong argument to a client", /^job/, raisedIn("site-packages/requests/api.py", "get", second)],
    ["with its text on the next line", /^job/, traceback("RuntimeError: \n\n    Shapes differ", 2)],
    [
      "with a known message on the next line",
      /^storage/,
      traceback("RuntimeError: \n  Disk quota exceeded", 2),
    ],
    [
      "that wraps its cause",
      /KeyError/,
      caught(first),
      "The above exception was the direct cause of the following exception:",
      traceback("RuntimeError: \n  worker failed"),
    ],
    [
      "that two ranks print at once",
      /^job: .*\(TypeError/,
      traceback("TypeErrorTypeError: : not callablenot callable"),
    ],
    [
      "for full shared memory",
      /^job: Shared/,
      raisedIn("site-packages/torch/storage.py", "_share_fd_cpu_", noSpace),
    ],
    ["for a shared memory segment", /^job: Shared/, traceback(`${noSpace}: '/psm_1a'`)],
    [
      "for a full disk in a worker",
      /^storage/,
      raisedIn("multiprocessing/pool.py", "get", `${noSpace}: '/data/x'`),
    ],
    [
      "for a preempted Ray node",
      /^scheduler/,
      traceback("ray.exceptions.ActorDiedError: died\n\tthe actor's node was preempted: spot"),
    ],
    [
      "for a Ray node that may have been preempted",
      /^unknown/,
      traceback("ray.exceptions.NodeDiedError: This can happen if the node was preempted, or crashed"),
    ],
  ],
  "a message": [
    [
      "before results is handled",
      /^none/,
      "b.pt: CUDA out of memory",
      "accuracy 0.6",
      "accuracy 0.7",
      "Wrote scores.csv",
    ],
    [
      "before results counts if the job then fails",
      ownOom,
      "b.pt: CUDA out of memory",
      "saved a",
      "saved b",
      "saved c",
      exit(1),
    ],
    ["of SIGINT is an interrupt", /Ctrl-C/, "Received Signals.SIGINT death signal, shutting down workers"],
    [
      "of an irreproducible NaN names the GPU",
      /^unknown: .*GPU 3/,
      "Unexpected result nan on rank 1",
      "Rank 1, node a, device 3, iteration #9: Possible transient error!!",
    ],
    ["of a bad srun option blames the job", /^job: Slurm/, "srun: unrecognized option '--gpu=8'"],
    [
      "of a bad credential does not",
      /^unknown/,
      "srun: error: Task launch for 1.0 failed on node a: Invalid job credential",
    ],
  ],
  "a shell error": [
    ["counts at the end", /^job: .*shell/, "run.sh: line 4: DATA: unbound variable"],
    ["counts in dash", /^job: .*shell/, "/var/spool/job1/slurm_script: 4: trian: not found"],
    [
      "counts with exit code 127",
      /^job: .*shell/,
      "bash: ./train: No such file or directory",
      output,
      exit(127),
    ],
    ["is survived", /^none/, "run.sh: line 4: htop: command not found", output],
    ["does not explain a later exit", /^unknown/, "run.sh: line 4: htop: command not found", output, exit(1)],
    [
      "does not explain an earlier timeout",
      /^unknown/,
      watchdog(0),
      "run.sh: line 9: mail: command not found",
    ],
  ],
  NCCL: [
    ["blames the node for NVLS", /^node/, prefixed("[rank1]: ", nccl(nvls))],
    ["can quote a stale warning for a lost peer", /^unknown/, nccl(nvls, "ncclRemoteError")],
    ["can quote a stale warning at shutdown", /^unknown/, "Training completed", nccl(nvls)],
    [
      "blames the network for libfabric",
      /^network/,
      nccl("NET/OFI Request completed with error. Error: UNDELIVERABLE"),
    ],
    ["explains a libfabric setup error", /^unknown: libfabric/, nccl("NET/OFI Couldn't open AV. RC: -22")],
    ["points to an unknown last error", /its last error/, nccl("Proxy call failed")],
    ["can have no last error", /without a specific/, nccl("\nException raised from check at x.cpp:1")],
    [
      "shows the silent one of 64 ranks",
      /Rank 40 did not/,
      ...Array.from({ length: 64 }, (_, rank) => (rank === 40 ? "" : watchdog(rank))),
    ],
    ["shows a silent last rank", /Rank 2 did not/, "world_size=3", watchdog(0), watchdog(1)],
    ["shows no silent rank in one node's log", /Find the rank/, watchdog(8), watchdog(9)],
  ],
};

describe.each(Object.entries(cases))("%s", (_, rows) => {
  it.each(rows.map(([name, expected, ...log]) => [name, expected, lines(...log)] as const))(
    "%s",
    (_name, expected, log) => {
      expect(explain(log)).toMatch(expected);
      expect(explain(prefixed(" 3: ", log))).toMatch(expected);
    },
  );
});

it("looks for the silent rank in all logs", () => {
  expect(explain(watchdog(1), watchdog(2))).toContain("Rank 0 did not");
  expect(explain(lines(watchdog(1), watchdog(2)), watchdog(0))).toContain("Find the rank");
});

it("keeps the last frame in the user's code", () => {
  const log = raisedIn("json/decoder.py", "decode", first).replace(
    "main()",
    'main()\n  File "/app/data.py", line 31, in load',
  );
  expect(scan(log)[0]?.location).toEqual({ file: "/app/data.py", line: 31, function: "load" });
});

it.each(["/app/ringrift.py", "ringrift.py"])("does not count %s as the user's code", (file) => {
  const log = raisedIn("torch/utils/data/dataloader.py", "__next__", first).replace(
    "main()",
    `main()\n  File "/app/with_ringrift.py", line 31, in main\n  File "${file}", line 155, in __next__`,
  );
  expect(scan(log)[0]?.location?.file).toBe("/app/with_ringrift.py");
});
