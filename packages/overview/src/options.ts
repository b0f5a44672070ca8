import type { EventLog } from "@ringrift/history";
import type { JobIndex } from "@ringrift/history/internal";
import type { MeshStatus } from "@ringrift/mesh";
import type { Retirement } from "@ringrift/orchestrator";
import type { LeaderView, OpenFault, ThresholdValues } from "@ringrift/protocol";
import type { Automation, JobErrorDetail } from "@ringrift/protocol/internal";
import type { OwnHost } from "./api/first-run/next-steps.ts";
import type { StoredJob } from "./job-history/job-records.ts";
import type { SavedOverview } from "./state/saved-overview-schema.ts";

/** The program that answers. */
export interface Identity {
  readonly id: string;
  readonly role: "server" | "agent";
  readonly version: string;
  readonly startedAtSeconds: number;
  readonly clusterId: string;
  readonly elector: string;
}

export interface OverviewOptions {
  readonly identity: Identity;
  readonly mesh: () => MeshStatus;
  /** True while this server has not heard the others since it stood still. It decides and records nothing then. */
  readonly isWaking?: () => boolean;
  /** Configured number of agents; 0 counts those known and not retired. */
  readonly expectedNodes: number;
  readonly thresholds: ThresholdValues;
  /** Every event that this program knows. A server records in it what happens in the cluster. */
  readonly eventLog: EventLog;
  /** The stored job history. Without it, the history is composed from the latest 10,000 events. */
  readonly jobIndex?: JobIndex<StoredJob>;
  /** What is published of job errors; `masked` by default. */
  readonly jobErrors?: JobErrorDetail;
  /** By which ages are counted; it never jumps. */
  readonly nowSeconds: () => number;
  /** The host's present clock, for all times that leave this program; `nowSeconds` by default. */
  readonly wallSeconds?: () => number;
  /** Sends what this server decided as the leader to the others. */
  readonly publishView?: (view: LeaderView) => void;
  /** Tells the agents which nodes are retired. */
  readonly publishRetired?: (retired: ReadonlyMap<string, Retirement>) => void;
  /** What an earlier run of this server knew. */
  readonly saved?: SavedOverview | null;
  /** Names of those who get messages about alerts. */
  readonly receivers?: () => readonly string[];
  /** Whether an Alertmanager sends them. */
  readonly hasAlertmanager?: () => boolean;
  /** This host. By default no other program reaches it. */
  readonly ownHost?: () => OwnHost;
  /** @internal For the status and the dashboard. */
  readonly automation?: () => Automation;
  /** Faults of the cluster that this program finds besides. */
  readonly moreFaults?: () => readonly OpenFault[];
}
