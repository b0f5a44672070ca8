import type { Check, Judgement, Started } from "@ringrift/probe-kit/internal";
import { readMonotonicSeconds } from "@ringrift/probe-kit/internal";
import { advise } from "@ringrift/protocol/internal";
import { createDriveQuery, listDrives } from "./drive-query.ts";
import {
  type DriveSnapshot,
  type DriveSnapshotOptions,
  isSnapshotExpected,
  readDriveSnapshot,
  snapshotPath,
  snapshotRevision,
} from "./drive-snapshot.ts";
import { judgeDrives, type KnownDrive, nextKnown } from "./known-drives.ts";

const askEverySeconds = 3600;
/** The first run asks all, and stops beginning new questions after this time. */
const mostSeconds = 15;
/** One run of the timer may fail. */
const staleSeconds = 2.5 * askEverySeconds;
/** The timer starts together with the agent. */
const firstSnapshotSeconds = 300;

export interface DriveHealthOptions extends DriveSnapshotOptions {
  readonly etcRoot: string;
  /** Only root may query drives. */
  readonly isRoot?: boolean;
}

export const driveHealthCheck: Check<DriveHealthOptions> = {
  name: "drive-health",
  title: "Drive health",
  reads: "smartctl or nvme, hourly for each drive: SMART health data",
  intervalSeconds: 120,
  keepsInterval: true,
  timeoutSeconds: 30,
  startsProgram: true,
  cost: "20 ms per drive per hour, in a subprocess",
  faults: ["drive_failing"],
  readings: [],
  notes:
    "An agent without root reads the output that `ringrift-drive-health.timer` saves. Without smartctl 7 or nvme, [drives are not monitored](drive-health.md).",
  start: (options) => ((options.isRoot ?? process.getuid?.() === 0) ? queryDirectly : readSnapshots)(options),
};

function queryDirectly(options: DriveHealthOptions): Started {
  const { sysRoot, nowSeconds } = options;
  const query = createDriveQuery(options);
  const known = new Map<string, KnownDrive>();
  return {
    async check(signal) {
      const names = await listDrives(sysRoot, signal);
      forgetRemoved(known, names);
      const startedAt = nowSeconds();
      const isFirst = ![...known.values()].some(({ hasTool }) => hasTool);
      for (const name of names) {
        const before = known.get(name);
        if (before?.hasTool && startedAt - before.askedAt < askEverySeconds) continue;
        const output = await query(name, signal);
        known.set(name, nextKnown(before, output, nowSeconds()));
        // One a run, so that later ones are spread over the hour.
        if (output !== null && (!isFirst || nowSeconds() - startedAt > mostSeconds)) break;
      }
      return { judgement: judgeDrives(names, known) };
    },
  };
}

function readSnapshots(options: DriveHealthOptions): Started {
  const { sysRoot, etcRoot, nowSeconds, monotonicSeconds = readMonotonicSeconds } = options;
  const path = snapshotPath(options.runRoot);
  const startedAt = monotonicSeconds();
  const known = new Map<string, KnownDrive>();
  let revision = snapshotRevision(path);
  let appliedAt: number | null = null;

  function apply(snapshot: DriveSnapshot): void {
    if (snapshot.monotonicSeconds === appliedAt) return;
    appliedAt = snapshot.monotonicSeconds;
    for (const { name, output } of snapshot.drives)
      known.set(name, nextKnown(known.get(name), output, nowSeconds()));
  }

  function judgeWithoutSnapshot(problem: string, names: readonly string[]): Judgement {
    const details = { unmonitored: names };
    const none = (reason: string): Judgement => ({ faults: [], absence: "not_applicable", reason, details });
    if (!isSnapshotExpected(etcRoot))
      return {
        ...none("querying drives requires root or ringrift-drive-health.timer"),
        accesses: [{ source: "drive health", subject: "check:drive-health", isReadable: false }],
      };
    if (
      appliedAt === null &&
      problem !== "unreadable" &&
      monotonicSeconds() - startedAt < firstSnapshotSeconds
    )
      return none("waiting for a result from ringrift-drive-health.timer");
    return {
      faults: judgeDrives(names, known).faults,
      absence: "unknown",
      reason: `the saved SMART data is ${problem}`,
      remedy: [
        advise.task(
          "Run: systemctl restart ringrift-drive-health.timer; journalctl -u ringrift-drive-health -e",
        ),
      ],
      details,
    };
  }

  function currentSnapshot(): DriveSnapshot | "missing" | "unreadable" | "stale" {
    const snapshot = readDriveSnapshot(path);
    if (typeof snapshot === "string") return snapshot;
    const ageSeconds = monotonicSeconds() - snapshot.monotonicSeconds;
    return ageSeconds < 0 || ageSeconds > staleSeconds ? "stale" : snapshot;
  }

  return {
    isOutdated: () => snapshotRevision(path) !== revision,
    async check(signal) {
      revision = snapshotRevision(path);
      const names = await listDrives(sysRoot, signal);
      const snapshot = currentSnapshot();
      if (typeof snapshot !== "string") apply(snapshot);
      forgetRemoved(known, names);
      const lacksData = typeof snapshot === "string" && names.length > 0;
      return { judgement: lacksData ? judgeWithoutSnapshot(snapshot, names) : judgeDrives(names, known) };
    },
  };
}

function forgetRemoved(known: Map<string, KnownDrive>, names: readonly string[]): void {
  for (const name of known.keys()) if (!names.includes(name)) known.delete(name);
}
