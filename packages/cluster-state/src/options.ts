import type { Retirement } from "@ringrift/decisions/internal";
import type { EventLog } from "@ringrift/history";
import type { JobIndex } from "@ringrift/history/internal";
import type { StoredJob } from "@ringrift/job-tracker/internal";
import type { MeshStatus } from "@ringrift/mesh";
import type { NotificationFacts } from "@ringrift/notify";
import type { LeaderView, ThresholdValues } from "@ringrift/protocol";
import type { JobErrorDetail } from "@ringrift/protocol/internal";
import type { SavedOverview } from "./state/saved-overview-schema.ts";

/** The server or agent that serves the API. */
export interface Identity {
  readonly id: string;
  readonly role: "server" | "agent";
  readonly version: string;
  readonly startedAtSeconds: number;
  readonly clusterId: string;
  readonly elector: string;
}

/** The host of this server. */
export interface OwnHost {
  /** The address to suggest while other hosts cannot reach the server; null if the host has none. */
  readonly address: string | null;
  /** The options with which a remote agent joins; null if the server is only reachable locally. */
  readonly joinOptions: string | null;
  /** The command that prints the join command, if `ringrift up` manages this server. */
  readonly inviteCommand?: string | undefined;
  /** The server runs in Kubernetes, which starts the agents. */
  readonly isInPod?: boolean;
}

export interface OverviewOptions {
  readonly identity: Identity;
  readonly mesh: () => MeshStatus;
  /** True from a stall until this server reaches its peers again. It decides and records nothing meanwhile. */
  readonly isWaking?: () => boolean;
  /** Configured number of agents; 0 counts those known and not retired. */
  readonly expectedNodes: number;
  readonly thresholds: ThresholdValues;
  /** All events known to this process. A server also records cluster events here. */
  readonly eventLog: EventLog;
  /** The stored job history. Without it, the history is composed from the latest 10,000 events. */
  readonly jobIndex?: JobIndex<StoredJob>;
  /** How much of a job's error is published; `masked` by default. */
  readonly jobErrors?: JobErrorDetail;
  /** The monotonic clock, used for ages. */
  readonly nowSeconds: () => number;
  /** The host's wall clock, for all timestamps that leave this process; `nowSeconds` by default. */
  readonly wallSeconds?: () => number;
  /** Publishes this server's view to the other nodes while it is the leader. */
  readonly publishView?: (view: LeaderView) => void;
  /** Publishes the retired nodes to the agents. */
  readonly publishRetired?: (retired: ReadonlyMap<string, Retirement>) => void;
  /** The state saved by this server's previous run. */
  readonly saved?: SavedOverview | null;
  /** The names of the notification receivers. */
  readonly receivers?: () => readonly string[];
  /** Whether notifications are sent through Alertmanager. */
  readonly hasAlertmanager?: () => boolean;
  /** This server's host. By default, it is assumed to be unreachable for others. */
  readonly ownHost?: () => OwnHost;
  /** @internal By name, how long each receiver waits for automation. */
  readonly deadlines?: () => ReadonlyMap<string, number>;
  /** @internal */
  readonly receiverFacts?: () => Pick<NotificationFacts, "standbys" | "targetTags" | "criticalOnly">;
  /** @internal The result of probing the host of an agent that is down. */
  readonly isHostReachable?: (node: string) => boolean | undefined;
}
