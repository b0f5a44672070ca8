import type { ClusterStore, OverviewOptions } from "@ringrift/cluster-state/internal";
import { shownRepairs } from "@ringrift/cluster-state/internal";
import type { JobRow, LiveAlerts, LiveHome, LiveNodePage, NodeHealth, Scheduler } from "@ringrift/protocol";
import { AlertedFaults } from "../alerted-faults.ts";
import { refusedNote } from "../refused-note.ts";
import type { AlertCardInputs } from "./alert-card.ts";
import { composeLiveAlerts } from "./live-alerts.ts";
import { type ChartSource, composeLiveHome } from "./live-home.ts";
import { composeLiveNodePage } from "./live-node-page.ts";

/** What the dashboard shows beside its summary. */
export interface LiveResponses {
  /** @internal The fleet with the faults of their firing alerts. */
  shownFleet(): readonly NodeHealth[];
  /** The overview page without its faults, and all jobs. It reads every node. */
  home(): { readonly home: LiveHome; readonly jobs: readonly JobRow[] };
  /** Null for an unknown node. */
  nodePage(id: string, scheduler: Scheduler | null, jobs: readonly JobRow[]): LiveNodePage | null;
  /** @param search Words that an alert must have to be shown. */
  alertsPage(search: string, scheduler: Scheduler | null, jobs: readonly JobRow[]): LiveAlerts;
}

export function receiversOf({ receivers, hasAlertmanager }: OverviewOptions): AlertCardInputs["receivers"] {
  if (hasAlertmanager?.() === true) return "alertmanager";
  return (receivers?.() ?? []).length > 0 ? "own" : "none";
}

export function createLiveResponses(options: OverviewOptions, store: ClusterStore): LiveResponses {
  const { nowSeconds, wallSeconds } = store;
  const shown = (nodes: readonly NodeHealth[]): readonly NodeHealth[] => {
    const alerted = new AlertedFaults(store.alertRows(), wallSeconds());
    return nodes.map((node) => alerted.addToNode(node));
  };
  const jobFacts = (): ChartSource => ({
    curves: store.jobs.curves,
    aheadSeconds: wallSeconds() - nowSeconds(),
  });
  const cardInputs = (
    scheduler: Scheduler | null,
    jobs: readonly JobRow[],
  ): Omit<AlertCardInputs, "node"> => ({
    ...store.leaderState.recovery,
    repairs: shownRepairs(store.leaderState.recovery, store.operators.decisions, wallSeconds()),
    isAlone: store.fleet().length === 1,
    alerts: store.alertRows(),
    scheduler,
    jobs,
    receivers: receiversOf(options),
    wallSeconds: wallSeconds(),
  });
  return {
    shownFleet: () => shown(store.fleet()),
    home: () => {
      const nodes = store.fleet();
      const { jobs } = store.jobs.snapshot(nodes).list();
      const home = composeLiveHome({
        ...jobFacts(),
        nodes: shown(nodes),
        jobs,
        alerts: store.alertRows(),
        ownHost: options.ownHost?.() ?? { address: null, joinOptions: null },
        hasReceivers: receiversOf(options) !== "none",
        wallSeconds: wallSeconds(),
      });
      const setupNote = refusedNote(options.mesh(), store) ?? home.setupNote;
      return { home: { ...home, setupNote }, jobs };
    },
    nodePage: (id, scheduler, jobs) => {
      const [node] = shown(store.ownNodes().filter((each) => each.id === id));
      if (node === undefined) return null;
      return composeLiveNodePage(node, { ...jobFacts(), ...cardInputs(scheduler, jobs), node: () => node });
    },
    alertsPage: (search, scheduler, jobs) => {
      const nodes = new Map(store.orchestrator.getNodes().map((node) => [node.id, node]));
      const inputs = { ...cardInputs(scheduler, jobs), node: (id: string) => nodes.get(id) ?? null };
      return composeLiveAlerts({ ...inputs, hasLeader: options.mesh().leaderId !== null }, search);
    },
  };
}
