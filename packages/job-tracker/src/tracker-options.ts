import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import type { EventOccurrence } from "@ringrift/protocol";
import type { RequeueIntent, RequeuePolicy, SchedulerReading } from "@ringrift/protocol/internal";
import type { JobHistorySources } from "./history/job-history.ts";
import type { NodeLookup } from "./job-snapshot.ts";

export interface TrackerOptions extends JobHistorySources {
  readonly isServer: boolean;
  readonly orchestrator: HealthCheckOrchestrator;
  readonly speedWindowSeconds: number;
  readonly nodes: NodeLookup;
  slurmReading?(): SchedulerReading | undefined;
  requeueMode(): RequeuePolicy["mode"] | undefined;
  requeueIntents(): readonly RequeueIntent[];
  emit(event: EventOccurrence): void;
  nowSeconds(): number;
  wallSeconds(): number;
}
