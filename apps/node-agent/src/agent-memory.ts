import { join } from "node:path";
import type { NodeAgentConfig } from "@ringrift/config";
import { EventLog, FileStore } from "@ringrift/history";
import { conditionTimes, type SavedCondition, savedConditionSchema } from "@ringrift/node-state/internal";
import { createStages, loadStages, type Stages } from "@ringrift/pipeline";
import { stageMemorySchema, stageTimes } from "@ringrift/pipeline/internal";
import type { ProgramContext } from "@ringrift/program";
import { maskReport } from "@ringrift/protocol/internal";
import { createStateFiles, type StateFiles } from "./state-files.ts";

/** Few, since an agent should be small; the others are in a file. */
const eventsInMemory = 100;

/** What an agent keeps over a restart. */
export interface AgentMemory {
  /** By node, so that several agents of one host keep apart. */
  readonly dataDir: string;
  /** What was corrupt. The agent goes on without it and reports it. */
  readonly damaged: string[];
  readonly files: StateFiles;
  readonly events: EventLog;
  readonly stages: Stages;
  saveStages(): void;
  /** The host's condition when the agent last ended. */
  loadCondition(onLateLoad: (saved: SavedCondition) => void): SavedCondition | null;
  saveCondition(condition: SavedCondition): void;
  close(): Promise<void>;
}

export function openAgentMemory(
  {
    dataDir: folder,
    nodeId,
    stagesFile,
    jobErrors,
  }: Pick<NodeAgentConfig, "dataDir" | "nodeId" | "stagesFile" | "jobErrors">,
  { log, clock, startedAtSeconds }: ProgramContext,
): AgentMemory {
  const dataDir = join(folder, "node-agent", nodeId);
  const damaged: string[] = [];
  const onProblem = (problem: string, during: "load" | "save"): void => {
    log.error(problem);
    if (during === "load") damaged.push(problem);
  };
  const files = createStateFiles(dataDir, { clock, onProblem });
  const stageFile = files.open("stages.json", stageMemorySchema, stageTimes);
  const savedStages = stageFile.load((late) => {
    recorded.restore(late.stages);
    saveStages();
  });
  const recorded = createStages(loadStages(stagesFile), savedStages?.stages, stagesFile);
  // This also covers failures that an older version stored.
  const stages: Stages = {
    ...recorded,
    reports: (now) => maskReport({ stages: recorded.reports(now) }, jobErrors).stages,
  };
  const saveStages = (): void => stageFile.save({ version: 1, stages: stages.memory() });
  // Reporting resets stored future times to now. Unless that is saved, every restart makes them fresh again.
  const loaded = JSON.stringify(stages.memory());
  stages.reports(clock.nowSeconds());
  if (JSON.stringify(stages.memory()) !== loaded) saveStages();
  const conditionFile = files.open<SavedCondition>("condition.json", savedConditionSchema, conditionTimes);
  let saved = "";
  const events = new EventLog({
    jobErrors,
    emitter: nodeId,
    start: Math.round(startedAtSeconds * 1000),
    store: new FileStore(join(dataDir, "events.jsonl"), { onProblem }),
    wallSeconds: clock.wallSeconds,
    inMemory: eventsInMemory,
  });
  return {
    dataDir,
    damaged,
    files,
    events,
    stages,
    saveStages,
    loadCondition: (onLateLoad) =>
      conditionFile.load((late) => {
        saved = "";
        onLateLoad(late);
      }),
    saveCondition: (condition) => {
      const text = JSON.stringify(condition);
      if (text === saved) return;
      saved = text;
      conditionFile.save(condition);
    },
    close: async () => {
      await Promise.all([stageFile.flushed(), conditionFile.flushed(), events.close()]);
    },
  };
}
