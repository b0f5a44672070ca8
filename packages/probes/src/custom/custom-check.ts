import { hostProbe, type Probe, ProbeError } from "@ringrift/probe-kit";
import { createProgramRunner, type ProgramRun } from "@ringrift/probe-kit/internal";
import { advise } from "@ringrift/protocol/internal";
import { type CheckDefinition, loadChecksFile, standardCheck } from "./check-definition.ts";
import { type ChecksFolder, loadChecksFolder, type RefusedCheck } from "./checks-folder.ts";
import { judgePlugin, type PluginRun } from "./plugin-output.ts";

const maxOutputBytes = 64 * 1024;
/** Time to kill what overran and to say so. */
const marginSeconds = 5;

/** Where a user's own checks are defined; null where there are none. */
export interface CustomCheckPlaces {
  readonly checksFile: string | null;
  readonly checksDir: string | null;
}

/** The checks that a user brings, from a YAML file and a folder of programs. */
export interface CustomChecks {
  readonly probes: readonly Probe[];
  /**
   * Reads both places again. A check that did not change stays the same probe and goes on undisturbed; one that is gone or
   * changed is ended. After an error everything is as it was.
   *
   * @throws ProbeError `CHECKS_INVALID` naming each mistake in the file.
   */
  reload(): void;
}

/**
 * Makes them. A program of the folder that may not run becomes a check that is `unknown` and says what to do.
 * @throws ProbeError `CHECKS_INVALID` naming each mistake in the file.
 */
export function createCustomChecks(places: CustomCheckPlaces, nowSeconds: () => number): CustomChecks {
  let current = new Map<string, Probe>();
  const reload = (): void => {
    const next = new Map<string, Probe>();
    const { definitions, refused } = loadDefinitions(places);
    for (const definition of definitions) {
      const key = JSON.stringify(definition);
      next.set(key, current.get(key) ?? createCustomCheck(definition, nowSeconds));
    }
    for (const check of refused) {
      const key = JSON.stringify(check);
      next.set(key, current.get(key) ?? createRefusedCheck(check, nowSeconds));
    }
    for (const [key, probe] of current) if (!next.has(key)) probe.close?.();
    current = next;
  };
  reload();
  return {
    get probes() {
      return [...current.values()];
    },
    reload,
  };
}

/** Reads what defines them, without running anything. @throws ProbeError `CHECKS_INVALID` naming each mistake in file or folder. */
export function checkCustomChecks(places: CustomCheckPlaces): void {
  const { refused } = loadDefinitions(places);
  if (refused.length === 0) return;
  const actions = new Set(refused.map(({ action }) => action));
  throw new ProbeError(
    "CHECKS_INVALID",
    refused.map(({ reason }) => reason).join("\n"),
    [...actions].join("\n"),
  );
}

function loadDefinitions({ checksFile, checksDir }: CustomCheckPlaces): ChecksFolder {
  const fromFile = checksFile === null ? [] : loadChecksFile(checksFile);
  if (checksDir === null) return { definitions: fromFile, refused: [] };
  const { definitions, refused } = loadChecksFolder(checksDir, new Set(fromFile.map(({ name }) => name)));
  return { definitions: [...fromFile, ...definitions], refused };
}

/** The check that stands for a program that may not run. */
function createRefusedCheck({ name, reason, action }: RefusedCheck, nowSeconds: () => number): Probe {
  return hostProbe(
    {
      name: `custom.${name}`,
      title: `Custom check ${name}`,
      reads: "the custom checks directory",
      intervalSeconds: standardCheck.intervalSeconds,
      timeoutSeconds: standardCheck.timeoutSeconds,
      cost: "nothing",
      check: async () => ({
        judgement: { faults: [], absence: "unknown", reason, remedy: [advise.task(action)] },
      }),
    },
    nowSeconds,
  );
}

/** The check that runs a user's program: one run at a time, ended with all it started at its time-out. */
export function createCustomCheck(definition: CheckDefinition, nowSeconds: () => number): Probe {
  const [program = "", ...args] = definition.command;
  const name = `custom.${definition.name}`;
  const { timeoutSeconds, confirmRuns, severity } = definition;
  const closing = new AbortController();
  const call = createProgramRunner({
    program,
    timeoutMs: timeoutSeconds * 1000,
    nowSeconds,
    maxOutputBytes,
    contained: true,
  });
  const probe = hostProbe(
    {
      name,
      title: `Custom check ${definition.name}`,
      reads: `${program}: exit code and output`,
      intervalSeconds: definition.intervalSeconds,
      timeoutSeconds: timeoutSeconds + marginSeconds,
      cost: "depends on the command",
      startsProgram: true,
      confirmRuns,
      async check(signal) {
        return {
          judgement: judgePlugin(
            definition.name,
            runOf(program, await call(args, AbortSignal.any([signal, closing.signal]))),
            severity,
          ),
        };
      },
    },
    nowSeconds,
  );
  return { ...probe, close: () => closing.abort() };
}

function runOf(program: string, run: ProgramRun): PluginRun {
  switch (run.kind) {
    case "exited":
      return run;
    case "missing":
      return { kind: "no_answer", reason: `${program} does not exist` };
    case "failed":
      return { kind: "no_answer", reason: `${program}: ${run.reason}` };
    case "too_long":
      return { kind: "no_answer", reason: `killed after its output exceeded ${run.limitBytes} bytes` };
    case "timed_out":
      return { kind: "no_answer", reason: `timed out after ${run.afterSeconds} s and was killed` };
    case "hung":
      return { kind: "no_answer", reason: `hung for ${Math.round(run.forSeconds)} s and cannot be killed` };
  }
}
