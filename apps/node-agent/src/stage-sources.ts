import { createHash } from "node:crypto";
import type { CommandSource, FolderSource, StageDefinition, Stages } from "@ringrift/pipeline";
import { createSchedule, type ScheduledCheck } from "@ringrift/probes";
import { createProgramRunner, type ProgramRun } from "@ringrift/probes/internal";
import type { ProgramContext } from "@ringrift/program";
import { folderScript } from "./folder-script.ts";
import { type StageSignal, signalOfCommand, signalOfFolder } from "./stage-signal.ts";

/** A folder is looked at this often within its limit, but not more often than an agent may cost. */
const looksPerLimit = 20;
const longestPauseSeconds = 300;
/** A file is future-dated beyond this, which covers small clock skew and writes during a scan. */
const futureSeconds = 60;
const maxOutputBytes = 64 * 1024;

interface StageSourcesOptions extends Pick<ProgramContext, "clock" | "log"> {
  readonly nodeId: string;
  readonly stages: Pick<Stages, "record" | "recordScan" | "setUnclear">;
  /** `ok`: whether the stage succeeded; null where that is unknown. */
  readonly onSignal: (stage: string, ok: boolean | null) => void;
  /** Runs the script that looks at a folder; this program's own Node unless given. */
  readonly node?: string;
  /** How long a folder may take to answer; 10 s unless given. */
  readonly folderTimeoutMs?: number;
}

export interface StageSources {
  /** Looks at the sources of these stages from now on. Those that did not change go on undisturbed. */
  watch(definitions: readonly StageDefinition[]): void;
  stop(): void;
}

type Look = ScheduledCheck<StageSignal>;
type Run = (signal: AbortSignal) => Promise<ProgramRun>;

/** Looks at the folders and runs the commands from which stages have their signals. */
export function createStageSources(options: StageSourcesOptions): StageSources {
  const { nodeId, stages, onSignal, clock, log } = options;
  const { node = process.execPath, folderTimeoutMs = 10_000 } = options;
  const { nowSeconds, wallSeconds } = clock;
  /** One for each folder and command, for good: while one hangs, no other definition starts a second one. */
  const runs = new Map<string, Run>();
  let looks: ReadonlyMap<string, Look> = new Map();

  function take(stage: string, signal: StageSignal): void {
    const now = nowSeconds();
    if (signal.kind === "unclear") stages.setUnclear(stage, signal.reason, now);
    else if (signal.kind === "data") stages.recordScan(stage, signal.scan, now, wallSeconds());
    else
      stages.record(
        stage,
        signal.kind === "success" ? { success: true } : { success: false, error: signal.reason },
        now,
      );
    onSignal(stage, signal.kind === "unclear" ? null : signal.kind !== "failure");
  }

  const schedule = createSchedule<StageSignal>({
    nodeId,
    checks: [],
    onOutcome: (signal, stage) => take(stage, signal),
    onError: (error, stage) => log.error({ err: error, stage }, "failed to poll stage source"),
  });

  /** Stages with the same source share its runs. */
  function runOf(key: string, make: () => Run): Run {
    const known = runs.get(key);
    if (known !== undefined) return known;
    const start = make();
    let current: Promise<ProgramRun> | null = null;
    const run: Run = (signal) => {
      current ??= start(signal).finally(() => {
        current = null;
      });
      return current;
    };
    runs.set(key, run);
    return run;
  }

  function folderLook(name: string, limitSeconds: number, { folder }: FolderSource): Look {
    const run = runOf(folder, () => {
      const processName = `stage-${createHash("sha256").update(folder).digest("hex").slice(0, 8)}`;
      const start = createProgramRunner({
        program: node,
        processName,
        timeoutMs: folderTimeoutMs,
        nowSeconds,
      });
      return (signal) =>
        start(["-e", folderScript, folder, processName, String(wallSeconds() + futureSeconds)], signal);
    });
    return {
      name,
      intervalSeconds: Math.min(longestPauseSeconds, Math.max(1, limitSeconds / looksPerLimit)),
      run: async (signal) => signalOfFolder(await run(signal)),
    };
  }

  function commandLook(name: string, { command, everySeconds, timeoutSeconds }: CommandSource): Look {
    const [program = "", ...args] = command;
    const run = runOf(JSON.stringify([command, timeoutSeconds]), () => {
      const timeoutMs = timeoutSeconds * 1000;
      const start = createProgramRunner({ program, timeoutMs, nowSeconds, maxOutputBytes, contained: true });
      return (signal) => start(args, signal);
    });
    return { name, intervalSeconds: everySeconds, run: async (signal) => signalOfCommand(await run(signal)) };
  }

  return {
    watch: (definitions) => {
      const next = new Map<string, Look>();
      for (const definition of definitions) {
        const { name, limitHours, from } = definition;
        if (from === undefined) continue;
        const key = JSON.stringify(definition);
        const look = "folder" in from ? folderLook(name, limitHours * 3600, from) : commandLook(name, from);
        next.set(key, looks.get(key) ?? look);
      }
      looks = next;
      schedule.replace([...looks.values()]).catch((error: unknown) => log.error({ err: error }, "stages"));
    },
    stop: () => schedule.stop(),
  };
}
