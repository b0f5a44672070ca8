import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { NodeAgentConfig } from "@ringrift/config";
import {
  createHostActions,
  createValidationCheck,
  failureFaults,
  listSlurmJobs,
  type MaintenanceRecord,
  maintenanceRecordSchema,
  NodeMaintenance,
  withAgentFaults,
} from "@ringrift/maintenance/internal";
import type { Clock } from "@ringrift/program";
import { RingRiftError } from "@ringrift/protocol";
import type { Maintenance, MaintenanceAnswer, MaintenanceOrder } from "@ringrift/protocol/internal";
import type { AgentMemory } from "./agent-memory.ts";
import type { Host } from "./host.ts";

/** A server waits 10 s for a response. */
const abortWaitMs = 8000;
const stopWaitMs = 2000;

export interface AgentMaintenance {
  answer(order: MaintenanceOrder): Promise<MaintenanceAnswer>;
  tick(): void;
  /** Clears the fault of a failed validation. */
  acceptFailure(): Promise<void>;
  stop(): Promise<void>;
}

/** Connects validations and repairs to the agent's report, events and data directory. */
export function createAgentMaintenance(
  config: NodeAgentConfig,
  clock: Clock,
  { files }: AgentMemory,
  host: Host,
): AgentMaintenance {
  const file = files.open<MaintenanceRecord>("maintenance.json", maintenanceRecordSchema);
  const bootId = readBootId(config.hostRoot);
  const isValidationRunning = createValidationCheck(config);
  let record: MaintenanceRecord = file.load((saved) => maintenance.restore(saved)) ?? { version: 1 };
  let isTestingLocally = false;

  function reported(): Maintenance {
    const { version: _, failure: __, retest: ___, ...rest } = record;
    return isTestingLocally ? { ...rest, isTestingLocally } : rest;
  }
  function publish(): void {
    host.set({ maintenance: reported() });
    host.setFaults("validation", failureFaults(record));
  }
  async function update(change: Partial<MaintenanceRecord>): Promise<string | null> {
    record = { ...record, ...change };
    file.save(record);
    publish();
    await file.flushed();
    return file.problem();
  }

  if (bootId !== null) host.set({ bootId });
  const actions = createHostActions(config);
  const maintenance = new NodeMaintenance({
    nowSeconds: clock.nowSeconds,
    wallSeconds: clock.wallSeconds,
    host: {
      ...actions,
      validate: async (...args) => withAgentFaults(await actions.validate(...args), host.report.faults()),
    },
    bootId,
    record: () => record,
    update,
    onFinished: (validation) =>
      host.emit("event", { name: "VALIDATION_FINISHED", data: { nodeId: config.nodeId, ...validation } }),
  });
  publish();
  return {
    answer: async (order) => {
      if (order.type === "list_slurm_jobs")
        return { maintenance: reported(), slurmJobs: await listSlurmJobs(join(config.hostRoot, "proc")) };
      if (order.type === "approve_reboot" && file.readProblem() !== null)
        throw new RingRiftError(
          `The agent cannot rule out an earlier reboot approval. ${file.readProblem()}`,
          { code: "NODE_BUSY" },
        );
      const executed = maintenance.execute(order);
      const rebootBy = await (order.type === "abort" ? within(abortWaitMs, executed) : executed);
      return { maintenance: reported(), rebootBy };
    },
    tick: () => {
      maintenance.tick();
      if (isTestingLocally === (record.validation?.result !== null && isValidationRunning())) return;
      isTestingLocally = !isTestingLocally;
      publish();
    },
    acceptFailure: async () => {
      if (record.failure !== undefined) await update({ failure: undefined });
    },
    stop: () => within(stopWaitMs, maintenance.abort("The agent was stopped.").then(file.flushed)),
  };
}

function within<Value>(timeoutMs: number, work: Promise<Value>): Promise<Value | undefined> {
  return Promise.race([work, sleep(timeoutMs, undefined, { ref: false })]);
}

function readBootId(hostRoot: string): string | null {
  try {
    return readFileSync(join(hostRoot, "proc/sys/kernel/random/boot_id"), "utf8").trim().slice(0, 60) || null;
  } catch {
    return null;
  }
}
