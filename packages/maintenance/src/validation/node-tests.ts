import { lookup } from "node:dns/promises";
import type { ProcessState } from "@ringrift/files/internal";
import { byteText, hostTrees, isDcgmRunner } from "@ringrift/probe-kit/internal";
import type { Fault } from "@ringrift/protocol";
import { durationText, errorText, isNvlinkXid } from "@ringrift/protocol/internal";
import type { DcgmConfig, MaintenanceConfig, NcclConfig, SiteTestConfig } from "../config/config-schema.ts";
import { hostCommand, needsChroot } from "../host/host-command.ts";
import { judgeDcgm } from "./core/dcgm-verdict.ts";
import { judgeNccl } from "./core/nccl-verdict.ts";
import { judgeSiteTest } from "./core/site-verdict.ts";
import { failed, type TestedGpu, untested, type Verdict } from "./core/verdict.ts";
import { parametersText } from "./test-parameters.ts";
import { maxOutputBytes, runTestProcess, type TestRun } from "./test-process.ts";

export interface TestVerdict extends Verdict, Partial<Pick<TestRun, "survivors">> {}

export interface PlannedTest {
  readonly name: string;
  readonly coversGpus: boolean;
  /** If it cannot test, that is only a note. */
  readonly isOptional?: boolean;
  run(signal: AbortSignal): Promise<TestVerdict>;
}

/** A test that consists of one command. */
export interface NodeTest {
  readonly name: string;
  readonly coversGpus: boolean;
  readonly program: string;
  readonly directories: readonly string[];
  readonly installStep: string;
  readonly timeoutSeconds: number;
  run(command: readonly string[], signal: AbortSignal): Promise<TestRun>;
  judge(run: TestRun): Verdict;
}

const dcgmTimeoutsSeconds = [300, 900, 3600, 4 * 3600];
/** The host engine's own timeout only matters if dcgmi is killed. */
const engineMarginSeconds = 30;
const ncclDirectories = [
  "/opt/nccl-tests/build",
  "/opt/nccl_tests/build",
  "/usr/local/nccl-tests/build",
  "/usr/local/cuda/bin",
];

/** The enabled tests, in the order in which they run. */
export function nodeTests(
  { dcgm, nccl, tests }: MaintenanceConfig,
  gpus: readonly TestedGpu[],
  hostRoot: string,
  faults: readonly Fault[],
): readonly NodeTest[] {
  return [
    ...(dcgm.enabled ? [dcgmTest(dcgm, gpus, hostRoot)] : []),
    ...(nccl.enabled ? [ncclTest(nccl, gpus, faults.find(isNvlinkXid))] : []),
    ...tests.map(siteTest),
  ];
}

export async function runNodeTest(
  test: NodeTest,
  hostRoot: string,
  signal: AbortSignal,
): Promise<TestVerdict> {
  const command = hostCommand(hostRoot, test.program, test.directories);
  if (command === null) return untested(`${test.program} was not found.`, test.installStep);
  try {
    const run = await test.run(command, signal);
    const { notes = [], ...verdict } = verdictOf(test, run);
    const truncation = run.isTruncated
      ? [`Only the last ${byteText(maxOutputBytes)} of output were read.`]
      : [];
    return { ...verdict, notes: [...truncation, ...notes], survivors: run.survivors };
  } catch (error) {
    return untested(
      `Failed to run ${test.program}: ${errorText(error)}`,
      "Check that the file is executable, and check the test's settings in maintenance.yaml.",
    );
  }
}

function verdictOf(test: NodeTest, run: TestRun): Verdict {
  // What an aborted test printed may result from the abort, or from the job that caused it.
  if (run.end === "aborted") return untested("Aborted.", "");
  const verdict = test.judge(run);
  if (run.code !== null || verdict.outcome === "failed") return verdict;
  return run.end === "timed_out"
    ? untested(
        `Timed out after ${durationText(test.timeoutSeconds)}.`,
        "Check the kernel log for Xid errors. If the test needs longer, raise its timeoutSeconds in maintenance.yaml.",
      )
    : untested(
        `${test.program} was killed by ${run.killedBy}.`,
        "Check the kernel log for a crash or an out-of-memory kill.",
      );
}

/** The tools' own errors do not point to MIG. */
function explainMig(verdict: Verdict, gpus: readonly TestedGpu[]): Verdict {
  const partitioned = gpus.filter(({ migEnabled }) => migEnabled).map(({ index }) => index);
  if (verdict.outcome !== "could_not_test" || partitioned.length === 0) return verdict;
  return {
    ...verdict,
    summary: `The test needs whole GPUs, but MIG is enabled on GPU ${partitioned.join(", ")}. ${verdict.summary}`,
    nextStep: "Disable MIG for the validation, or replace this test with a site test in maintenance.yaml.",
  };
}

function dcgmTest(config: DcgmConfig, gpus: readonly TestedGpu[], hostRoot: string): NodeTest {
  const { level, host, args, env, timeoutSeconds = dcgmTimeoutsSeconds[level - 1] ?? 0 } = config;
  // The test of a simulated host must not stop a diagnostic on the real machine.
  const isRealHost = hostTrees(hostRoot).ownPid !== null;
  const isDelegate = (entry: ProcessState): boolean => isRealHost && isDcgmRunner("/proc", entry);
  return {
    name: "dcgm",
    coversGpus: true,
    program: config.path,
    directories: [],
    installStep:
      "Install NVIDIA DCGM on the node. Alternatively, set dcgm.path, or set dcgm.enabled to false, in /etc/ringrift/maintenance.yaml.",
    timeoutSeconds,
    async run(command, signal) {
      const engine =
        host === undefined ? [] : ["--host", needsChroot(hostRoot) ? await resolved(host) : host];
      const argv = [...command, "diag", "-r", String(level), "-j", ...engine, ...args];
      const start = (...more: string[]): Promise<TestRun> =>
        runTestProcess({ argv: [...argv, ...more], env, timeoutSeconds, isDelegate }, signal);
      const run = await start("--timeout", String(Math.ceil(timeoutSeconds) + engineMarginSeconds));
      // Early releases of version 3 lack the option.
      return /PARSE ERROR.*--timeout/.test(run.stderr + run.stdout) && !signal.aborted ? await start() : run;
    },
    judge: (run) => explainMig(judgeDcgm(run, gpus, config), gpus),
  };
}

/** The name of a Kubernetes Service resolves in this pod, but not under the host's root. */
async function resolved(address: string): Promise<string> {
  const [, name, port = ""] = /^([\w.-]+\.svc(?:\.[\w.-]*)?)(:\d+)?$/.exec(address) ?? [];
  if (name === undefined) return address;
  const found = await lookup(name);
  return `${found.family === 6 ? `[${found.address}]` : found.address}${port}`;
}

function ncclTest(config: NcclConfig, gpus: readonly TestedGpu[], nvlinkFault: Fault | undefined): NodeTest {
  const { args, env, timeoutSeconds } = config;
  // Later options override these. Older builds reject -T, so the timeout is enforced from outside.
  const defaults = ["-b", "1G", "-e", "1G", "-f", "2", "-g", String(gpus.length), "-c", "1"];
  const parameters = parametersText(config);
  return {
    name: "nccl",
    coversGpus: true,
    program: config.path,
    directories: ncclDirectories,
    installStep:
      "Install nccl-tests on the node. Alternatively, set nccl.path, or set nccl.enabled to false, in /etc/ringrift/maintenance.yaml.",
    timeoutSeconds,
    run: (command, signal) =>
      runTestProcess({ argv: [...command, ...defaults, ...args], env, timeoutSeconds }, signal),
    judge: (run) =>
      run.end === "timed_out" && nvlinkFault !== undefined
        ? failed(
            `The all-reduce hung for ${durationText(timeoutSeconds)}. Before the test: ${nvlinkFault.summary}.`,
            "Reboot the node, then validate again.",
          )
        : explainMig(judgeNccl(run, gpus, { ...config, parameters }), gpus),
  };
}

function siteTest({ name, command: [program = "", ...args], env, timeoutSeconds }: SiteTestConfig): NodeTest {
  return {
    name,
    coversGpus: false,
    program,
    directories: [],
    installStep: "Install it on the node, or correct or remove the test in maintenance.yaml.",
    timeoutSeconds,
    run: (command, signal) => runTestProcess({ argv: [...command, ...args], env, timeoutSeconds }, signal),
    judge: judgeSiteTest,
  };
}
