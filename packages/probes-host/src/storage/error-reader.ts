import { join } from "node:path";
import { parseProcessState } from "@ringrift/files/internal";
import {
  type Clock,
  type FileSystemState,
  type HostTrees,
  type MountedDevice,
  orProblem,
  parseCount,
  parseDecimal,
  readAttribute,
  readKernelFile,
} from "@ringrift/probe-kit/internal";
import { counted } from "@ringrift/protocol/internal";
import type { Mount } from "../host/mounts.ts";
import { findBtrfs, readBtrfsCorruptions } from "./btrfs.ts";
import {
  type DatedErrors,
  type Ext4Errors,
  errorPeriod,
  ext4State,
  type RecordedErrors,
} from "./recorded-errors.ts";

const ticksPerSecond = 100;

interface ErrorSources extends Pick<HostTrees, "procRoot" | "sysRoot">, Clock {
  readonly loggedState: (device: string) => FileSystemState | undefined;
}

/** Reads the errors that file systems have recorded in sysfs and in the kernel log. */
export interface ErrorReader {
  read(mount: Mount, device: MountedDevice, signal: AbortSignal): Promise<RecordedErrors | undefined>;
  keepOnly(devices: readonly MountedDevice[]): void;
}

export function createErrorReader(sources: ErrorSources): ErrorReader {
  const { procRoot, sysRoot, loggedState } = sources;
  const known = new Map<string, DatedErrors>();

  const readExt4: ErrorReader["read"] = async (mount, { name, options }, signal) => {
    const directory = join(sysRoot, "fs/ext4", name);
    const path = join(directory, "errors_count");
    const text = await orProblem(readKernelFile(path, signal));
    if (text === null) return undefined;
    const count = typeof text === "string" ? parseCount(text.trim()) : null;
    if (count === null)
      return {
        state: "unreadable",
        evidence: typeof text === "string" ? `${path} is not a number` : text.message,
      };
    const journal = readAttribute(directory, "journal_task");
    const logged = loggedState(name);
    if (count === 0) {
      known.set(name, { count, journal, period: "unknown" });
      return logged === "aborted"
        ? { state: "stopped", evidence: `The kernel shut down ext4 on ${name}` }
        : undefined;
    }
    const errors = { count, journal, ...readTimes(sources, directory, journal) };
    const period = errorPeriod(errors, known.get(name), logged);
    known.set(name, { count, journal, period });
    // The mount table omits a policy that is the default of the superblock.
    const allOptions = [...options, ...readAttribute(procRoot, "fs/ext4", name, "options").split("\n")];
    const time = errors.lastErrorAt === null ? null : new Date(errors.lastErrorAt * 1000).toJSON();
    return {
      state: ext4State(period, logged, !mount.readOnly && allOptions.includes("errors=remount-ro")),
      evidence: `${counted(count, "ext4 error")} on ${name} since the last fsck${time === null ? "" : `, most recently at ${time.replace(".000", "")}`}`,
    };
  };

  return {
    async read(mount, device, signal) {
      const { name } = device;
      if (/^ext\d$/.test(mount.fileSystem)) return await readExt4(mount, device, signal);
      if (mount.fileSystem === "xfs" && loggedState(name) === "damaged")
        return { state: "damaged", evidence: `XFS has logged corruption on ${name} since it was mounted` };
      const btrfs = mount.fileSystem === "btrfs" ? findBtrfs(sysRoot, name) : undefined;
      const count = btrfs === undefined ? 0 : readBtrfsCorruptions(btrfs);
      return count === 0
        ? undefined
        : {
            state: loggedState(name) === "damaged" ? "damaged" : "undated",
            evidence: `${counted(count, "Btrfs corruption error")} on ${name}`,
          };
    },
    keepOnly(devices) {
      for (const name of known.keys()) if (!devices.some((each) => each.name === name)) known.delete(name);
    },
  };
}

function readTimes(
  { procRoot, nowSeconds }: ErrorSources,
  directory: string,
  journal: string,
): Omit<Ext4Errors, "count" | "journal"> {
  const uptime = parseDecimal(readAttribute(procRoot, "uptime").split(" ")[0]);
  // Unlike the agent's own clock, btime follows a step.
  const btime = parseCount(/^btime (\d+)$/m.exec(readAttribute(procRoot, "stat"))?.[1]);
  const bootedAt = btime ?? (uptime === null ? null : nowSeconds() - uptime);
  // The journal thread starts with the mount.
  const thread = parseProcessState(readAttribute(procRoot, journal, "stat"));
  const ticks = thread?.name.startsWith("jbd2/") ? thread.startTicks : null;
  return {
    lastErrorAt: parseCount(readAttribute(directory, "last_error_time")) || null,
    mountedAt: bootedAt === null || ticks === null ? null : bootedAt + ticks / ticksPerSecond,
    bootedAt,
    now: Math.max(nowSeconds(), (bootedAt ?? 0) + (uptime ?? 0)),
  };
}
