import type { JobRow, LiveAlerts, LiveHome, LiveNodePage, NodeHealth, Scheduler } from "@ringrift/protocol";
import type { OverviewOptions } from "../../options.ts";
import type { ClusterStore } from "../../state/cluster-store.ts";
import { AlertedFaults } from "../alerted-faults.ts";
import { refusedNote } from "../refused-note.ts";
import { shownRepairs } from "../shown-repairs.ts";
import { composeLiveAlerts } from "./live-alerts.ts";
import { composeLiveHome, type JobFacts } from "./live-home.ts";
import type { NeedParts } from "./live-need.ts";
import { composeLiveNodePage } from "./live-node-page.ts";

/** What the page shows beside its summary. */
export interface LiveResponses {
  /** Every agent that is not retired, in any order. */
  fleet(): readonly NodeHealth[];
  /** @internal The same for display, with the faults of their firing alerts. */
  shownFleet(): readonly NodeHealth[];
  /** The first screen beside its faults, and all jobs. It looks at every node. */
  home(): { readonly home: LiveHome; readonly jobs: readonly JobRow[] };
  /** Null where there is no such node. */
  nodePage(id: string, scheduler: Scheduler | null, jobs: readonly JobRow[]): LiveNodePage | null;
  /** @param search Words that an alert must have to be shown. */
  alertsPage(search: string, scheduler: Scheduler | null, jobs: readonly JobRow[]): LiveAlerts;
}

export function receiversOf({ receivers, hasAlertmanager }: OverviewOptions): NeedParts["receivers"] {
  if (hasAlertmanager?.() === true) return "alertmanager";
  return (receivers?.() ?? []).length > 0 ? "own" : "none";
}

export function createLiveResponses(options: OverviewOptions, store: ClusterStore): LiveResponses {
  const { nowSeconds, wallSeconds } = store;
  const fleet = (): readonly NodeHealth[] =>
    store.ownNodes().filter(({ role, retired }) => role === "agent" && retired === null);
  const shown = (nodes: readonly NodeHealth[]): readonly NodeHealth[] => {
    const alerted = new AlertedFaults(store.alertRows(), wallSeconds());
    return nodes.map((node) => alerted.addToNode(node));
  };
  const jobFacts = (): JobFacts => ({ curves: store.jobCurves, aheadSeconds: wallSeconds() - nowSeconds() });
  const needParts = (scheduler: Scheduler | null, jobs: readonly JobRow[]): Omit<NeedParts, "node"> => ({
    alerts: store.alertRows(),
    drains: store.leaderState.recovery.drains,
    remedies: store.leaderState.recovery.remedies,
    schedulable: store.leaderState.recovery.schedulable,
    repairs: shownRepairs(store.leaderState.recovery, store.operators.decisions, wallSeconds()),
    scheduler,
    isAlone: fleet().length === 1,
    jobs,
    receivers: receiversOf(options),
    wallSeconds: wallSeconds(),
  });
  return {
    fleet,
    shownFleet: () => shown(fleet()),
    home: () => {
      const nodes = fleet();
      const { jobs } = store.jobList(nodes);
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
      return composeLiveNodePage(node, { ...jobFacts(), ...needParts(scheduler, jobs), node: () => node });
    },
    alertsPage: (search, scheduler, jobs) => {
      const nodes = new Map(store.orchestrator.getNodes().map((node) => [node.id, node]));
      return composeLiveAlerts(
        {
          ...needParts(scheduler, jobs),
          node: (id) => nodes.get(id) ?? null,
          hasLeader: options.mesh().leaderId !== null,
        },
        search,
      );
    },
  };
}
