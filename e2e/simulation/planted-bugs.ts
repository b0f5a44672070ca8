import { readFileSync } from "node:fs";
import { registerHooks } from "node:module";

/** A path below `packages`, a text that occurs once in it, and its replacement. */
type Edit = readonly [string, string, string];

export interface PlantedBug {
  /** The number of the guarantee that it breaks. */
  readonly guarantee: number;
  readonly needsExposure?: boolean;
  readonly needsBusyCluster?: true;
  readonly edits: readonly Edit[];
}

/** Bugs, mostly of version 0.2.0, which show that the simulation can fail. */
export const plantedBugs: Readonly<Record<string, PlantedBug>> = {
  "missed-notification": {
    guarantee: 1,
    edits: [
      ["notify/src/plan/grouping.ts", "other.severity === alert.severity && isActive(other)", "true"],
      [
        "notify/src/plan/due-message.ts",
        "undelivered.length === 0",
        "undelivered.length === 0 || matching.length <= last.nodes",
      ],
    ],
  },
  "wrong-gpu": {
    guarantee: 1,
    edits: [["presentation/src/nodes/drain-command.ts", "summaries.get(node) ??", "alerts[0]?.summary ??"]],
  },
  "false-green": {
    guarantee: 2,
    edits: [
      [
        "api/src/status/situation.ts",
        "view,\n          ownFaults: own,\n          alerts,",
        "view: decided, ownFaults: own, alerts: [],",
      ],
    ],
  },
  "vanishing-nodes": {
    guarantee: 2,
    edits: [
      [
        "cluster-monitor/src/resources.ts",
        "({ role, state }) =>",
        '({ role, state, link }) => link !== "left" &&',
      ],
    ],
  },
  "unrecorded-reboot": {
    guarantee: 3,
    edits: [["node-state/src/orchestrator.ts", "this.#emit(reboot)", ""]],
  },
  "wrong-host": {
    guarantee: 4,
    edits: [["scheduler/src/node-matches.ts", "freeNames.delete(name);", ""]],
  },
  "silenced-reboot": {
    guarantee: 4,
    edits: [
      ["../apps/health-server/src/recovery/server-recovery.ts", "rebootPostponement(node, cluster)", "null"],
    ],
  },
  "ignored-pause": {
    guarantee: 4,
    edits: [["../apps/health-server/src/leader/leadership.ts", 'return "paused"', 'return "running"']],
  },
  "ignored-scope": {
    guarantee: 4,
    edits: [["rules/src/alert-rule.ts", "return scope.elsewhere", ""]],
  },
  "ignored-drain": {
    guarantee: 4,
    edits: [
      ["../apps/health-server/src/recovery/manual-drains.ts", "!isLasting(found);", "found.drain === null;"],
    ],
  },
  "ignored-cancellation": {
    guarantee: 4,
    edits: [["../apps/health-server/src/recovery/manual-drains.ts", "found && drain?.alert &&", "false &&"]],
  },
  "removed-manual-drain": {
    guarantee: 5,
    edits: [
      ["recovery/src/repair/plan-manual-repair.ts", "isForeignDrain(drain)", "false"],
      ["scheduler/src/manual-repair.ts", "!isForeignDrain(drain)", "true"],
    ],
  },
  "erased-fault": {
    guarantee: 5,
    edits: [["protocol/src/faults/host-faults.ts", "needsInspection: true,", ""]],
  },
  "failed-job-recovered": {
    guarantee: 8,
    edits: [["alerts/src/resolution.ts", "facts.jobResolution?.(alert)", "undefined"]],
  },
  "repeated-notification": {
    guarantee: 6,
    edits: [["../apps/health-server/src/compose-server.ts", "notifier.isSending ||", ""]],
  },
  "restart-without-consent": {
    guarantee: 10,
    edits: [["recovery/src/requeue/consent.ts", "if (requests.length === 0) return 0;", ""]],
  },
  "restart-during-pause": {
    guarantee: 10,
    edits: [
      [
        "../apps/health-server/src/requeue/server-requeues.ts",
        "      automation,",
        'automation: () => "running",',
      ],
    ],
  },
  "duplicate-restart": {
    guarantee: 10,
    edits: [
      [
        "recovery/src/requeue/open-requeues.ts",
        'const step = nextStep(intent, job);\n    links.assertLeader();\n    if (step === "unchanged"',
        'if (job && intent.stage === "planned") await links.slurm().requeue({ ...job, state: "failed" }); const step = nextStep(intent, job); links.assertLeader(); if (step === "unchanged"',
      ],
    ],
  },
  "unfinished-restart": {
    guarantee: 10,
    edits: [["recovery/src/requeue/intent-steps.ts", 'if (isOwn) return "held";', ""]],
  },
  "abandoned-reservation": {
    guarantee: 10,
    needsBusyCluster: true,
    edits: [
      [
        "recovery/src/requeue/reservations.ts",
        "await endReservation(links, intent);\n  await links",
        "await links",
      ],
    ],
  },
  "reservation-beyond-time-limit": {
    guarantee: 10,
    needsBusyCluster: true,
    edits: [
      ["recovery/src/requeue/plan-reservation.ts", "(queued.timeLimitSeconds ?? runSeconds)", "runSeconds"],
    ],
  },
  "silent-refusal": {
    guarantee: 10,
    needsBusyCluster: true,
    edits: [["../apps/health-server/src/requeue/candidates.ts", "!isUnconfirmed(record, cluster)", "true"]],
  },
  "withheld-after-decline": {
    guarantee: 11,
    edits: [
      ["notify/src/plan/withholding.ts", "if (!automation?.isHandling) {", "if (automation === undefined) {"],
    ],
  },
  "lasting-acknowledgement": {
    guarantee: 11,
    needsExposure: true,
    edits: [
      [
        "alerts/src/conditions.ts",
        "const lapsedAck = facts.acknowledgedAt(alert.id);",
        "const lapsedAck = undefined;",
      ],
    ],
  },
  "foreign-drain-is-planned": {
    guarantee: 12,
    edits: [
      [
        "alerts/src/service-states.ts",
        ": (entry?.isPlanned === true && !entry.isManaged) || this.#isPlannedReason(reason)",
        ': reason !== "Prolog error"',
      ],
    ],
  },
  "unreadable-scheduler-is-healthy": {
    guarantee: 12,
    edits: [["alerts/src/service-alerts.ts", "wouldList: () => isKnown", "wouldList: () => true"]],
  },
};

/** The edited files by URL. @throws if an edit no longer fits the source */
export function editedSources({ edits }: PlantedBug): ReadonlyMap<string, string> {
  return new Map(
    edits.map(([path, text, replacement]) => {
      const url = new URL(`../../packages/${path}`, import.meta.url);
      const parts = readFileSync(url, "utf8").split(text);
      if (parts.length !== 2) throw new Error(`Expected "${text}" once in ${path}.`);
      return [url.href, parts.join(replacement)];
    }),
  );
}

/** Applies to the modules that are loaded from now on. No file is changed. */
export function plant(bug: PlantedBug): void {
  const sources = editedSources(bug);
  registerHooks({
    load: (url, context, next) => {
      const source = sources.get(url);
      return source === undefined
        ? next(url, context)
        : { format: "module-typescript", source, shortCircuit: true };
    },
  });
}
