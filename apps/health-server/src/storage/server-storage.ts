import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ClusterState, SavedOverview } from "@ringrift/cluster-state/internal";
import type { HealthServerConfig } from "@ringrift/config";
import { createSqliteStore, EventLog, type SqliteStore } from "@ringrift/history";
import type { HistorySpace, JobIndex } from "@ringrift/history/internal";
import { jobProjection, type StoredJob } from "@ringrift/job-tracker/internal";
import type { SavedOutage } from "@ringrift/notify";
import { savedOutageSchema } from "@ringrift/notify/internal";
import { type Clock, createStateFile, type ProgramContext, type StateFile } from "@ringrift/program";
import { type SavedScheduledNodes, savedScheduledNodesSchema } from "@ringrift/recovery/internal";
import { type UsageSpace, UsageStore, usageSpace } from "@ringrift/usage/internal";
import { z } from "zod";
import { type ClusterFile, createClusterFile } from "./cluster-file.ts";
import { type DataVolume, openDataVolume } from "./data-volume.ts";
import type { Handover } from "./handover-policy.ts";
import { provideSortDirectory } from "./sort-directory.ts";

const saveIntervalSeconds = 10;

/** The space that a server's data takes. */
export interface ServerDisk {
  readonly volume: DataVolume;
  readonly history: HistorySpace;
  readonly usage: UsageSpace;
}

/** A server's persistent state, except for its election state. */
export interface ServerStorage {
  readonly dataDir: string;
  /** Descriptions of the files that failed to load. The server runs without them. */
  readonly damaged: readonly string[];
  /** The nodes and the leader's last view. */
  readonly cluster: ClusterFile;
  /** Whether the receivers have been notified that there is no leader. */
  readonly outage: StateFile<SavedOutage>;
  /** The nodes that Slurm or Kubernetes has listed. */
  readonly scheduledNodes: StateFile<SavedScheduledNodes>;
  /** Every event of the cluster, and one-minute averages. */
  readonly store: SqliteStore;
  readonly events: EventLog;
  readonly jobs: JobIndex<StoredJob>;
  readonly usage: UsageStore;
  readonly disk: ServerDisk;
  /** The cluster's latest handover by a leader that could not store. */
  readonly handover: StateFile<Handover>;
}

export function openServerStorage(
  config: Pick<HealthServerConfig, "dataDir" | "nodeId" | "jobErrors">,
  { log, clock, startedAtSeconds, version }: ProgramContext,
): ServerStorage {
  const dataDir = join(config.dataDir, "health-server", config.nodeId);
  provideSortDirectory(dataDir);
  const damaged: string[] = [];
  const onProblem = (problem: string, during: "load" | "save"): void => {
    log.error(problem);
    if (during === "load") damaged.push(problem);
  };
  const stateFile = <Value extends object>(name: string, schema: z.ZodType<Value>, times: string[] = []) =>
    createStateFile(join(dataDir, name), { schema, times, clock, onProblem });
  const volume = openDataVolume(dataDir);
  const spareBytes = volume.reserveBytes;
  const usage = new UsageStore({
    path: join(dataDir, "usage.db"),
    spareBytes,
    onReplaced: (problem) => onProblem(problem, "load"),
  });
  const store = createSqliteStore({
    path: join(dataDir, "history.db"),
    // The disk budget limits its size.
    maxBytes: Number.POSITIVE_INFINITY,
    spareBytes,
    // `historyDamage` reports a replaced database.
    onProblem: (problem) => log.error(problem),
    replica: { isExpected: existsSync(join(dataDir, "cluster.json")) },
  });
  return {
    dataDir,
    damaged,
    cluster: createClusterFile(join(dataDir, "cluster.json"), { clock, onProblem }),
    outage: stateFile("no-leader.json", savedOutageSchema),
    scheduledNodes: stateFile("scheduled-nodes.json", savedScheduledNodesSchema),
    store,
    usage,
    disk: { volume, history: store.space, usage: usageSpace(usage) },
    handover: stateFile("handover.json", z.object({ id: z.int(), to: z.string(), at: z.number() }), ["at"]),
    jobs: store.jobIndex(jobProjection(version, config.jobErrors)),
    events: new EventLog({
      jobErrors: config.jobErrors,
      emitter: config.nodeId,
      start: Math.round(startedAtSeconds * 1000),
      store,
      wallSeconds: clock.wallSeconds,
    }),
  };
}

/** Returns a function that saves the cluster state: immediately after an urgent change, and otherwise every 10 s. */
export function createClusterSaver(
  file: StateFile<SavedOverview>,
  cluster: Pick<ClusterState, "urgentPart" | "toSave">,
  { nowSeconds }: Pick<Clock, "nowSeconds">,
): () => void {
  let savedPart = "";
  let savedAt = Number.NEGATIVE_INFINITY;
  return () => {
    const urgent = cluster.urgentPart();
    if (urgent === savedPart && nowSeconds() - savedAt < saveIntervalSeconds) return;
    savedPart = urgent;
    savedAt = nowSeconds();
    file.save(cluster.toSave());
  };
}
