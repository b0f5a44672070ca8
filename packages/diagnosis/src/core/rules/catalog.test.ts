import { logFindingSchema } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { outcome, scan, slurmStop, traceback } from "../../logs.test.kit.ts";
import { describeFinding } from "../description.ts";
import { logRules } from "./catalog.ts";

it("gives every rule a unique, transmittable ID, and a verdict only to causes", () => {
  expect(new Set(logRules.map(({ id }) => id)).size).toBe(logRules.length);
  for (const { id, role, verdict, phrases } of logRules) {
    expect(logFindingSchema.safeParse({ rule: id, line: 1, rank: null }).success).toBe(true);
    expect(verdict !== undefined, id).toBe(role === "cause");
    expect(phrases.join(""), id).toMatch(/^[ -~]*$/);
  }
});

it.each([
  ["RuntimeError: CUDA error: uncorrectable ECC error encountered", "node 2", "gpu_ecc"],
  ["pynvml.NVMLError_GpuIsLost: GPU is lost", "node 2", "gpu_lost"],
  [
    "RuntimeError: Unexpected error from cudaGetDeviceCount(). Error 802: system not yet initialized",
    "node 2",
    "fabric_manager",
  ],
  ["OSError: [Errno 28] No space left on device", "storage 2", "disk_full"],
  ["OSError: [Errno 122] Disk quota exceeded: 'a'", "storage 2", "disk_quota"],
  ["OSError: [Errno 116] Stale file handle", "storage 2", "stale_file_handle"],
  ["OSError: [Errno 5] Input/output error: 'a'", "storage 2", "io_error"],
  [
    "BrokenPipeError: [Errno 108] Cannot send after transport endpoint shutdown: 'a'",
    "storage 2",
    "mount_lost",
  ],
  [
    "RuntimeError: [enforce fail at inline_container.cc:1] . unexpected pos 64 vs 0",
    "storage 2",
    "checkpoint_write",
  ],
  [
    "botocore.exceptions.ClientError: An error occurred (SlowDown) when calling the GetObject operation",
    "storage 2",
    "object_store",
  ],
  ["RuntimeError: unable to write to file </torch_1_2_0>: No space left on device (28)", "job 2", "shm_full"],
  ["torch.OutOfMemoryError: CUDA out of memory.", "job 2", "gpu_oom"],
  ["RuntimeError: DefaultCPUAllocator: can't allocate memory", "job 2", "host_oom"],
  ["RuntimeError: CUDA error: device-side assert triggered", "job 2", "device_assert"],
  ["RuntimeError: op.preamble.length <= op.nbytes. 8 vs 4", "job -", "collective_mismatch"],
  [
    "torch.distributed.DistNetworkError: name: EADDRINUSE, message: address already in use",
    "job -",
    "port_in_use",
  ],
  ["KeyError: 'nccl_socket'", "job 2", "exception"],
  ["ValueError: unknown network type", "job 2", "exception"],
  ["project.BadRecipe: two optimizers", "job 2", "exception"],
  ["RuntimeError: CUDA error: unspecified launch failure", "unknown 2", "gpu_kernel_fault"],
  [
    "RuntimeError: CUDA error: uncorrectable NVLink error detected during the execution",
    "unknown -",
    "nvlink_error",
  ],
  ["RuntimeError: CUDA error: CUBLAS_STATUS_EXECUTION_FAILED", "unknown 2", "cuda_error"],
  ["RuntimeError: DataLoader worker (pid 5) is killed by signal: Killed.", "unknown 2", "loader_worker_died"],
  ["RuntimeError: PytorchStreamReader failed reading zip archive", "unknown 2", "corrupt_file"],
  ["requests.exceptions.ReadTimeout: no response", "unknown 2", "unclassified_error"],
  ["OSError: [Errno 107] Transport endpoint is not connected", "unknown 2", "unclassified_error"],
  ["RuntimeError: op.cpp:1 kernel error, error code is 6", "unknown 2", "unclassified_error"],
  ["RuntimeError: gloo made no progress", "unknown -", "communication_error"],
  ["ConnectionResetError: [Errno 104] Connection reset by peer", "unknown -", "peer_lost"],
  ["torch.distributed.DistStoreError: wait timeout after 600000ms", "unknown -", "rendezvous_failed"],
])("classifies the exception %s", (message, expected, rule) => {
  expect(scan(traceback(message, 2)).map((finding) => finding.rule)).toEqual([rule]);
  expect(outcome(traceback(message, 2))).toBe(expected);
});

it.each([
  [slurmStop(" DUE TO TIME LIMIT"), "scheduler -"],
  [slurmStop(" DUE TO PREEMPTION"), "scheduler -"],
  [slurmStop(""), "scheduler -"],
  [slurmStop(" DUE TO NODE FAILURE, SEE SLURMCTLD LOG FOR DETAILS"), "node -"],
  [slurmStop("").replace("JOB 7", "STEP 7.0"), "unknown -"],
  ["slurmstepd: error: Detected 1 oom_kill event in StepId=7.0.", "job -"],
  ["a:1:2 [0] NCCL WARN NET/IB : Got async event : port error", "network -"],
  ["a:1:2 [0] NCCL WARN NET/IB: Got completion from peer b<1> with status=12 opcode=0", "network -"],
  ["a:1:2 [0] NCCL WARN NET/IB: Got completion from peer b<1> with status=5 opcode=0", "unknown -"],
  ["a:1:2 [0] NCCL WARN socketStartConnect: Connect to b<1> failed : No route to host", "network -"],
  ["a:1:2 [0] NCCL WARN Call to posix_fallocate failed : No space left on device", "job -"],
  ["run.sh: line 3: 4242 Killed                  python train.py", "unknown -"],
  ["[rank: 3] Child process with PID 7 terminated with code -9.", "unknown 3"],
  ["mpirun noticed that process rank 5 with PID 0 on node a exited on signal 11", "unknown 5"],
  ["['python', '--local_rank=3'] exits with return code = -9", "unknown -"],
  ["ERROR:launcher:Rank 2 crashed with exit code -7.", "unknown 2"],
  ["container trainer terminated with exit status 137", "unknown -"],
  ["train.py: error: unrecognized arguments: --lr", "job -"],
])("classifies the message %s", (line, expected) => {
  expect(outcome(line)).toBe(expected);
});

it.each([
  "a:1:2 [0] NCCL WARN NET/IB : Got async event : port active",
  "a:1:2 [0] NCCL INFO Call to connect returned Connection refused, retrying",
  "[W101 00:00:00.0 socket.cpp:1] [c10d] The client socket has failed to connect to a:1 (errno: 101 - Network is unreachable).",
  "x.py:1: UserWarning: CUDA out of memory, using a smaller batch",
  "If you see CUDA out of memory, reduce the batch size",
  "Uncorrectable ECC errors: 0",
  "MeanSquaredError: 0.25",
  "Test error: 0.25",
  "Process finished with exit code 0",
  "a:1:2 [0] NCCL WARN Failed to open libibverbs.so",
  "a:1:2 [0] NCCL WARN NET/OFI Initializing plugin failed",
  "NVRM: Xid (PCI:0000:3b:00): 13, Graphics Exception",
  "NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus. [SIMULATED]",
  "NVRM: Xid (PCI:0000:3b:00): 48, An uncorrectable ECC error has been detected on GPU in FECS [SIMULATED]",
  "iteration 4/10 | number of nan iterations: 0",
  "TORCH_NCCL_ASYNC_ERROR_HANDLING=1",
])("finds no failure in %s", (line) => {
  expect(outcome(line)).toBe("none -");
});

it("describes a finding from its numbers, and ignores an unknown rule or exception class", () => {
  const summaryOf = (log: string) => scan(log).map((finding) => describeFinding(finding)?.summary);
  expect(summaryOf("CUDA out of memory. Tried to allocate 132.00 MiB.")).toEqual([
    "CUDA out of memory (tried to allocate 132 MiB)",
  ]);
  expect(summaryOf(traceback("KeyError: 1"))).toEqual(["The job raised an exception (KeyError)"]);
  expect(
    describeFinding({ rule: "exception", line: 1, rank: null, exception: "Secret" })?.summary,
  ).not.toContain("Secret");
  expect(describeFinding({ rule: "of_a_later_version", line: 1, rank: null })).toBeNull();
});
