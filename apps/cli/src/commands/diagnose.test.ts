import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, relative } from "node:path";
import { gzipSync } from "node:zlib";
import { afterAll, expect, it } from "vitest";
import { main } from "../cli.test.kit.ts";
import { diagnoseFiles } from "../diagnose/log-report.ts";
import { diagnoseScreen } from "../screens/diagnose-screen.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-diagnose-"));
afterAll(() => rmSync(directory, { recursive: true }));

function fileWith(content: string | Uint8Array): string {
  const path = join(directory, "job.log");
  writeFileSync(path, content);
  return path;
}

const log = `step 1 loss 2.0
[rank3]: \x1b[31mRuntimeError\x1b[0m: CUDA error: uncorrectable ECC error encountered\x07
Root Cause (first observed failure):
  host      : gpu-17
  rank      : 3 (local_rank: 3)
  exitcode  : 1 (pid: 7)
`;

function run(input: string, ...args: readonly string[]) {
  return spawnSync(process.execPath, [main, "diagnose", ...args], {
    input,
    encoding: "utf8",
    env: { NO_COLOR: "1" },
  });
}

it("shows the verdict, rank, next step and deciding lines of standard input", () => {
  const { status, stdout } = run(log, "-");
  expect(status).toBe(0);
  expect(stdout).toMatch(
    /^Verdict +node .*\nCause +Uncorrectable ECC.*\nFirst failing rank +3\nNext step .*--exclude=gpu-17\n/,
  );
  expect(stdout).toContain(
    "stdin:2  (cause, rank 3)\n    [rank3]: RuntimeError: CUDA error: uncorrectable ECC error encountered\n",
  );
});

const bars = (count: number): string => "\r 5%|█ | 1/20 [00:01<00:19, 1.00it/s]".repeat(count);
const withCr = (text: string): string => text.replaceAll("\n", "\r");

it.each([
  ["CR line endings", withCr(`\n${log}`), 3],
  ["CR line endings and a progress bar", withCr(`${bars(3)}\n${log}`), 3],
  ["CR line endings in several chunks", withCr("ordinary output\n".repeat(600_000) + log), 600_002],
  ["a long progress bar", `${bars(10_000)}\n${log}`, 3],
  ["a counter that redraws its line", `${"working\r".repeat(50_000)}\n${log}`, 3],
])("numbers the lines of a log with %s", (_, text, line) => {
  expect(run("", fileWith(text)).stdout).toContain(`job.log:${line}  (cause, rank 3)`);
});

it("prints the verdict and rank as JSON", () => {
  const file = fileWith(log);
  expect(JSON.parse(run("", file, "--json").stdout)).toMatchObject({
    schema: "ringrift.diagnosis/1",
    verdict: "node",
    rank: 3,
    evidence: [{ file, line: 2, rule: "gpu_ecc" }, { rule: "root_cause" }],
  });
});

it("fails without a readable file", () => {
  expect(run("")).toMatchObject({ status: 64, stderr: expect.stringContaining("missing required argument") });
  expect(run("", "absent.log")).toMatchObject({
    status: 1,
    stdout: "",
    stderr: "Failed to read absent.log: no such file\n",
  });
});

function treeWith(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(directory, "tree-"));
  for (const [name, content] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), content);
  }
  return root;
}

const bug = 'Traceback (most recent call last):\n  File "train.py", line 9, in <module>\nKeyError: 1\n';

it("reads the last attempt of every node in torchrun's directory", async () => {
  const root = treeWith({
    "none_old/attempt_0/0/stderr.log": log,
    "none_a/attempt_9/0/stderr.log": log,
    "none_a/attempt_10/0/stdout.log": "step 1\n",
    "none_b/attempt_10/0/error.json": JSON.stringify({ message: { extraInfo: { py_callstack: bug } } }),
  });
  for (const path of ["", "0/stderr.log"]) utimesSync(join(root, "none_old/attempt_0", path), 1, 1);
  for (const run of ["none_a", "none_b"]) utimesSync(join(root, run, "attempt_10"), 9, 9);
  const report = await diagnoseFiles([root]);
  expect(report.files).toHaveLength(2);
  expect(diagnoseScreen(report)).toMatch(
    /KeyError\)\nLocation +train.py:9 in <module>\n.*Skipped.*attempt_9 and 1 more/s,
  );
});

it("reads only the logs of the latest job in a plain directory, and follows no directory link", async () => {
  const root = treeWith({
    "slurm-9.out": log,
    "slurm-10.out": bug,
    "a/rank3.txt": "",
    "vocab.txt": log,
    "log.py": log,
  });
  symlinkSync(root, join(root, "loop.log"));
  const { files } = await diagnoseFiles([root]);
  expect(files.map(({ file }) => relative(root, file))).toEqual(["a/rank3.txt", "slurm-10.out"]);
});

it("quotes NCCL's last error, and the error of an earlier run", async () => {
  const nccl = bug.replace("KeyError: 1", "RuntimeError: NCCL error\nLast error:\nProxy call failed");
  const file = fileWith(`${bug}Setting OMP_NUM_THREADS environment variable\n${nccl}`);
  expect(diagnoseScreen(await diagnoseFiles([file]))).toMatch(
    /last error: Proxy call failed.*earlier run.*KeyError/s,
  );
});

it("explains an unusable directory and an unsupported archive", async () => {
  await expect(diagnoseFiles([treeWith({ "model.pt": "" })])).rejects.toThrow("no log files");
  await expect(diagnoseFiles([treeWith({ [`${"a/".repeat(9)}b.log`]: "" })])).rejects.toThrow("levels deep");
  await expect(diagnoseFiles([fileWith(Buffer.from("28b52ffd0000", "hex"))])).rejects.toThrow("zstdcat");
});

const long = "step 0 loss 2.0\n".repeat(50_000) + log;
it.each([
  ["UTF-16LE", Buffer.from(`\ufeff${long}`, "utf16le")],
  ["UTF-16BE", Buffer.from(`\ufeff${long}`, "utf16le").swap16()],
  ["gzip", gzipSync(long, { level: 0 })],
  ["truncated gzip", gzipSync(long).subarray(0, -8)],
])("reads %s", async (_, content) => {
  expect(await diagnoseFiles([fileWith(content)])).toMatchObject({
    verdict: "node",
    rank: 3,
    files: [{ lines: 50_006 }],
  });
});

it.each([
  ["is empty", "\n"],
  ["contains binary data", Buffer.from(Array.from({ length: 999 }, (_, index) => index % 256))],
])("does not present a file that %s as a healthy job", async (note, content) => {
  const screen = diagnoseScreen(await diagnoseFiles([fileWith(content)]));
  expect(screen).toContain(note);
  expect(screen).not.toContain("no failure");
});

const iteration = (step: number, loss = "1.5"): string => `iter ${step}: loss ${loss}, time 9ms\n`;
const crash = 'Traceback (most recent call last):\n  File "train.py", line 1, in <module>\nKeyError: 1\n';

it("shows the progress of standard input, with and without a failure", async () => {
  expect(run(iteration(1200), "-").stdout).toMatch(/^Verdict +none.*\nProgress +step 1,200, loss 1.5\n/);
  const report = await diagnoseFiles([
    fileWith(`Epoch 2: 9%|# | 9/99 [00:01<00:09, 1.0it/s, v_num=0]\n${crash}`),
  ]);
  expect(diagnoseScreen(report)).toContain("epoch 2, step 9\n");
  expect(diagnoseScreen(await diagnoseFiles([fileWith(iteration(7, "-inf"))]))).toContain("loss -Infinity");
});

it.each([
  ["no training", [crash], null, null],
  ["an infinite loss", [iteration(7, "-inf")], 7, "NaN"],
  ["no final line feed", [iteration(7).trim()], 7, 1.5],
  ["a cut number", ["step:7 - train/loss:1.5\nstep:8 - train/loss:1."], 8, 1.5],
  ["several ranks", [iteration(7), iteration(9, "1.25"), iteration(8)], 9, 1.25],
  [
    "Trainer's two streams",
    ["{'loss': 1.5, 'learning_rate': 0.1, 'epoch': 1}\n", "9%|# | 9/99 [00:01<00:09, 1.0it/s]"],
    9,
    1.5,
  ],
  ["appended runs", [iteration(90) + crash + iteration(3)], 3, 1.5],
  ["a last run without a step", [`${iteration(90)}${crash}nohup: ignoring input\n${crash}`], null, null],
  ["a flood after the last step", [iteration(7) + `${"x".repeat(999)}\n`.repeat(6000)], 7, 1.5],
  ["a long run", [(" ".repeat(999) + iteration(7)).repeat(6000) + iteration(8)], 8, 1.5],
])("reports the progress of a directory with %s", async (_, logs, step, loss) => {
  const root = treeWith(Object.fromEntries(logs.map((text, index) => [`${index}.log`, text])));
  expect((await diagnoseFiles([root])).progress).toEqual({ step, loss });
});
