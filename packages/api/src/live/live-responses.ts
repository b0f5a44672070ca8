import { schedulerOf } from "@ringrift/cluster-monitor/internal";
import { type ClusterState, shownRepairs } from "@ringrift/cluster-state/internal";
import type {
  JobRow,
  LiveAlerts,
  LiveHome,
  LiveNodePage,
  LiveSummary,
  NodeHealth,
  Scheduler,
} from "@ringrift/protocol";
import { withAlertedFaults } from "../alerted-faults.ts";
import { refusedNote } from "../status/refused-note.ts";
import { composeSituation } from "../status/situation.ts";
import { statusPipeline } from "../status/status.ts";
import type { AlertCardInputs } from "./alert-card.ts";
import { receiversOf } from "./alert-impact.ts";
import { composeLiveAlerts } from "./live-alerts.ts";
import { type ChartSource, composeLiveHome } from "./live-home.ts";
import { composeLiveNodePage } from "./live-node-page.ts";
import { composeLiveSummary } from "./live-summary.ts";

/** What the dashboard shows. `jobs` are those that faults may affect. */
export interface LiveResponses {
  live(scheduler: Scheduler | null, jobs?: readonly JobRow[]): LiveSummary;
  /** @internal The fleet with the faults of their firing alerts. */
  shownFleet(): readonly NodeHealth[];
  /** The overview page without its faults, and the jobs that it was composed from; by default all. */
  home(jobs?: readonly JobRow[]): { readonly home: LiveHome; readonly jobs: readonly JobRow[] };
  /** Null for an unknown node. */
  nodePage(id: string): LiveNodePage | null;
  /** @param search Words that an alert must have to be shown. */
  alertsPage(search: string, scheduler: Scheduler | null, jobs: readonly JobRow[]): LiveAlerts;
}

export function createLiveResponses({
  store,
  automation,
}: Pick<ClusterState, "store" | "automation">): LiveResponses {
  const { options, orchestrator, nowSeconds, wallSeconds } = store;
  const node = (id: string): NodeHealth | null => orchestrator.getNodeHealth(id);
  const shown = (nodes: readonly NodeHealth[]): readonly NodeHealth[] =>
    withAlertedFaults(nodes, store.alertRows(), wallSeconds());
  const charts = (): ChartSource => ({
    curves: store.jobs.curves,
    aheadSeconds: wallSeconds() - nowSeconds(),
  });
  const cardInputs = (scheduler: Scheduler | null, jobs: readonly JobRow[]): AlertCardInputs => ({
    ...store.leaderState.recovery,
    repairs: shownRepairs(store.leaderState.recovery, store.operators.decisions, wallSeconds()),
    isAlone: store.index().fleetSize === 1,
    alerts: store.alertRows(),
    scheduler,
    jobs,
    node,
    receivers: receiversOf(options),
    wallSeconds: wallSeconds(),
  });
  return {
    live: (scheduler, jobs = []) => {
      const mesh = options.mesh();
      return composeLiveSummary({
        ...composeSituation(store, mesh),
        identity: options.identity,
        automation: store.isServer ? automation() : undefined,
        mesh,
        pipeline: statusPipeline(store.gate(), [], options.thresholds),
        node,
        scheduler,
        jobs,
        receivers: receiversOf(options),
        wallSeconds: wallSeconds(),
      });
    },
    shownFleet: () => shown(store.fleet()),
    home: (jobs = [...store.jobs.snapshot().list(store.fleet()).jobs]) => {
      const home = composeLiveHome({
        ...charts(),
        nodes: shown(store.fleet()),
        jobs,
        alerts: store.alertRows(),
        ownHost: options.ownHost?.() ?? { address: null, joinOptions: null },
        hasReceivers: receiversOf(options) !== "none",
        wallSeconds: wallSeconds(),
      });
      const setupNote = refusedNote(options.mesh(), store) ?? home.setupNote;
      return { home: { ...home, setupNote }, jobs };
    },
    nodePage: (id) => {
      const [own] = shown(store.nodes([id]));
      if (own === undefined) return null;
      const jobs = [...store.jobs.snapshot().rowsOf(orchestrator.jobs.idsOn(id))];
      return composeLiveNodePage(own, {
        ...charts(),
        ...cardInputs(schedulerOf(orchestrator.reports()), jobs),
        node: () => own,
      });
    },
    alertsPage: (search, scheduler, jobs) =>
      composeLiveAlerts(
        { ...cardInputs(scheduler, jobs), hasLeader: options.mesh().leaderId !== null },
        search,
      ),
  };
}
