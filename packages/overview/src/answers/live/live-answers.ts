import type { JobRow, LiveAlerts, LiveHome, LiveNodePage, NodeHealth, Scheduler } from "@ringrift/protocol";
import type { KnownCluster } from "../../memory/known-cluster.ts";
import type { OverviewOptions } from "../../options.ts";
import { AlertedFaults } from "../alerted-faults.ts";
import { refusedNote } from "../refused-note.ts";
import { shownRepairs } from "../shown-repairs.ts";
import { composeLiveAlerts } from "./live-alerts.ts";
import { composeLiveHome, type JobFacts } from "./live-home.ts";
import type { NeedParts } from "./live-need.ts";
import { composeLiveNodePage } from "./live-node-page.ts";

/** What the page shows beside its summary. */
export interface LiveAnswers {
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

export function createLiveAnswers(options: OverviewOptions, known: KnownCluster): LiveAnswers {
  const { nowSeconds, wallSeconds } = known;
  const fleet = (): readonly NodeHealth[] =>
    known.ownNodes().filter(({ role, retired }) => role === "agent" && retired === null);
  const shown = (nodes: readonly NodeHealth[]): readonly NodeHealth[] => {
    const alerted = new AlertedFaults(known.alertRows(), wallSeconds());
    return nodes.map((node) => alerted.addToNode(node));
  };
  const jobFacts = (): JobFacts => ({ curves: known.jobCurves, aheadSeconds: wallSeconds() - nowSeconds() });
  const needParts = (scheduler: Scheduler | null, jobs: readonly JobRow[]): Omit<NeedParts, "node"> => ({
    alerts: known.alertRows(),
    drains: known.memory.recovery.drains,
    remedies: known.memory.recovery.remedies,
    schedulable: known.memory.recovery.schedulable,
    repairs: shownRepairs(known.memory.recovery, known.operators.decisions, wallSeconds()),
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
      const { jobs } = known.jobList(nodes);
      const home = composeLiveHome({
        ...jobFacts(),
        nodes: shown(nodes),
        jobs,
        alerts: known.alertRows(),
        ownHost: options.ownHost?.() ?? { address: null, joinOptions: null },
        hasReceivers: receiversOf(options) !== "none",
        wallSeconds: wallSeconds(),
      });
      const setupNote = refusedNote(options.mesh(), known) ?? home.setupNote;
      return { home: { ...home, setupNote }, jobs };
    },
    nodePage: (id, scheduler, jobs) => {
      const [node] = shown(known.ownNodes().filter((each) => each.id === id));
      if (node === undefined) return null;
      return composeLiveNodePage(node, { ...jobFacts(), ...needParts(scheduler, jobs), node: () => node });
    },
    alertsPage: (search, scheduler, jobs) => {
      const nodes = new Map(known.orchestrator.getNodes().map((node) => [node.id, node]));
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
