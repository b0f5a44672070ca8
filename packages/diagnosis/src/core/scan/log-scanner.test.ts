import { logFindingSchema, maxFindingsPerLog } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import {
  caught,
  lines,
  outcome,
  peerClosed,
  prefixed,
  scan,
  slurmStop,
  steps,
  torchrun,
  traceback,
  watchdog,
} from "../../logs.test.kit.ts";
import { diagnoseLogs } from "../judge/diagnosis.ts";
import { logRules } from "../rules/catalog.ts";
import { maxPieceBytes } from "./line-filter.ts";
import { createLogScanner } from "./log-scanner.ts";

const seed = Number(process.env.FUZZ_SEED ?? 1);
let state = seed;
function below(limit: number): number {
  state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
  return Math.floor((state / 2 ** 32) * limit);
}

const secret = "Hunter2";
const parts = [
  steps(1),
  " 10%|█   | 1/10 [00:01<00:09, 1.0it/s]",
  traceback(`ValueError: é ${secret}`, 1),
  traceback(`${secret}Error: bad`),
  traceback(peerClosed, 0),
  traceback(`torch.OutOfMemoryError: CUDA out of memory. Tried to allocate 2.00 GiB ${secret}`, 2),
  caught(`OSError: [Errno 28] No space left on device: '${secret}'`),
  `${secret}:1:2 [0] NCCL WARN NET/IB : Got async event : port error`,
  watchdog(3),
  torchrun([1, -9], [0, 1]),
  slurmStop(" DUE TO TIME LIMIT"),
];
const logs = Array.from({ length: 80 }, () =>
  lines(...Array.from({ length: 1 + below(5) }, () => parts[below(parts.length)] ?? "")),
);
const stripped = (log: string | Uint8Array) => scan(log).map((finding) => logFindingSchema.parse(finding));

describe(`random logs (seed ${seed})`, () => {
  it("give the same findings in chunks of any size", () => {
    for (const log of logs) {
      const bytes = Buffer.from(
        "x".repeat(below(2) * (maxPieceBytes - below(60))) +
          log.replaceAll("Error", "\x1b[1;31mError\x1b[0m"),
      );
      const scanner = createLogScanner();
      for (let start = 0, end = 0; start < bytes.length; start = end) {
        end = start + below([3, 50, 9000][below(3)] ?? 0);
        scanner.push(bytes.subarray(start, end));
      }
      expect(scanner.end().findings).toEqual(scan(bytes));
    }
  });

  it.each<[string, (log: string) => string]>([
    ["CRLF", (log) => log.replaceAll("\n", "\r\n")],
    ["no-break spaces", (log) => log.replace(/ /g, () => " \u00a0\u202f\u2007".charAt(below(4)))],
    ["color", (log) => log.replace(/\w+/g, (word) => `\x1b[3${below(8)}m${word}\x1b[0m`)],
    ["a progress bar before each line", (log) => prefixed("\r 5%|█ | 1/20\r", log)],
    ["timestamps", (log) => prefixed("[2026-01-01 00:00:00,123] ", log)],
    ["CRI prefixes", (log) => prefixed("2026-01-01T00:00:00.123456789Z stderr F ", log)],
    ["srun labels", (log) => prefixed(" 12: ", log)],
    ["torchrun prefixes", (log) => prefixed("[default4]:", log)],
    ["pdsh prefixes", (log) => prefixed("192.0.2.1: ", log)],
    ["Ray prefixes", (log) => prefixed("(RayTrainWorker pid=7, ip=192.0.2.1) ", log)],
    [
      "Docker's JSON",
      (log) => log.replace(/.*\n/g, (line) => `${JSON.stringify({ log: line, stream: "stderr" })}\n`),
    ],
  ])("give the same findings with %s", (_, change) => {
    for (const log of logs) expect(stripped(change(log)), log).toEqual(stripped(log));
  });

  it("leave no text in a stripped finding, and need none for the verdict", () => {
    for (const log of logs) {
      expect(JSON.stringify(stripped(log))).not.toContain(secret);
      const { verdict, rank } = diagnoseLogs([stripped(log)]);
      expect(`${verdict} ${rank ?? "-"}`).toBe(outcome(log));
    }
  });

  it("give few, valid and printable findings when mixed with junk", () => {
    const phrases = logRules.flatMap((rule) => rule.phrases);
    for (const log of logs) {
      const junk = Array.from({ length: 60 }, () => [
        Buffer.from(Array.from({ length: below(30) }, () => below(256))),
        Buffer.from(
          `${phrases[below(phrases.length)]}${"9".repeat(below(30))}${log.slice(below(log.length)).slice(0, 90)}`,
        ),
      ]);
      const findings = scan(Buffer.concat(junk.flat()));
      expect(findings.length).toBeLessThanOrEqual(maxFindingsPerLog);
      for (const finding of findings) {
        logFindingSchema.parse(finding);
        expect(finding.text).not.toMatch(/\p{Cc}/u);
      }
    }
  });
});

it("numbers lines as grep does, and finds a message at the end of a very long one", () => {
  const log = `a\rb\r\n\n${"#".repeat(1_000_000)} CUDA out of memory`;
  expect(scan(log)).toMatchObject([
    { rule: "gpu_oom", line: 3, text: expect.stringMatching(/^….* CUDA out of memory$/) },
  ]);
});

it("takes the rank of an NCCL message from the launcher's list of PIDs", () => {
  const log = lines("gpu-7:103:9 [3] NCCL WARN Cuda failure 'out of memory'", torchrun([0, 1], [3, 1]));
  expect(scan(log)[0]).toMatchObject({ rule: "gpu_oom", rank: 3, host: "gpu-7" });
});

it("finds a message after a flood, and the flood's own message again after training went on", () => {
  const flood = "NCCL WARN Connection closed by remote peer\n".repeat(6000);
  expect(outcome(flood + traceback("KeyError: 1", 2))).toBe("job 2");
  expect(outcome(lines(flood, steps(1), "NCCL WARN Connection closed by remote peer"))).toBe("unknown -");
});
