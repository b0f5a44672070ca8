import { join } from "node:path";
import {
  type Check,
  type MountPlaces,
  mountsBelow,
  readFirstProcess,
  readIfPossible,
  requireKernelFile,
  type Started,
} from "@ringrift/probe-kit/internal";
import { ofMount, spaceReadings, within } from "../host/disks.ts";
import { isPassingPlace } from "../parts/lasting-mounts.ts";
import { createMountAsker } from "./mount-asker.ts";
import { type NetworkMount, networkMounts } from "./network-file-systems.ts";
import {
  type AskedNetworkMount,
  dueMounts,
  isProven,
  judgeNetworkMounts,
  type LastAnswer,
} from "./network-mounts.ts";

/** Once so many file systems of one server hang, the others are not asked. */
const mostHung = 2;
const lookAgainSeconds = 15;
/** A server that answers does so long before. The next one then need not wait. */
const usualMs = 250;

/** How long one `stat` may take. */
const answerMs = 8000;

export interface NetworkMountsOptions extends MountPlaces {
  readonly nowSeconds: () => number;
  readonly timeoutScale: number;
  /** Replaced by tests. */
  readonly program?: string;
}

export const networkMountsCheck: Check<NetworkMountsOptions> = {
  name: "network-mounts",
  title: "Network file systems",
  reads:
    "/proc/self/mountinfo and `stat -f` on each network file system (NFS, Lustre, Ceph, GPFS, WEKA, BeeGFS, SMB and others): responsiveness, free space and inodes",
  intervalSeconds: 30,
  keepsInterval: true,
  timeoutSeconds: 30,
  startsProgram: true,
  cost: "up to 10 ms per file server, mostly to spawn `stat`",
  faults: ["network_mount_down", "disk_full", "inodes_low"],
  readings: [...spaceReadings, ofMount("error", "1 if the network file system is not responding")],
  start,
};

function start(options: NetworkMountsOptions): Started {
  const { procRoot, nowSeconds } = options;
  const asker = createMountAsker({ ...options, timeoutMs: answerMs * options.timeoutScale });
  let mountText = "";
  let mounts: readonly NetworkMount[] = [];
  /** How many are mounted on the host only. */
  let unseen = 0;
  /** The last answer of each, by its path. */
  let answers: ReadonlyMap<string, LastAnswer> = new Map();
  let asked: readonly AskedNetworkMount[] = [];

  async function askServer(
    mounts: readonly NetworkMount[],
    signal: AbortSignal,
    told: Map<string, LastAnswer>,
  ): Promise<void> {
    const open = new Set<Promise<void>>();
    let hung = 0;
    for (const mount of mounts) {
      if (hung + open.size >= mostHung) await Promise.all(open);
      if (hung >= mostHung) {
        told.set(mount.path, { answer: { kind: "notAsked" }, at: nowSeconds() });
        continue;
      }
      const asking = asker.ask(mount, signal).then(
        (answer) => {
          open.delete(asking);
          if (answer.kind === "hung") hung += 1;
          told.set(mount.path, { answer, at: nowSeconds() });
        },
        // The check ran out of time.
        () => {},
      );
      open.add(asking);
      await within(asking, usualMs);
    }
    await Promise.all(open);
  }

  return {
    isSaidOutright: (fault) => isProven(fault, asked),
    async check(signal) {
      const first = await readFirstProcess(options, "mountinfo", signal);
      const own = first
        ? await readIfPossible(join(procRoot, "self/mountinfo"), signal)
        : await requireKernelFile(join(procRoot, "self/mountinfo"), signal);
      const text = `${own ?? first}\n${first}`;
      if (text !== mountText) {
        mounts = networkMounts(mountsBelow(options.hostRoot, own ?? first ?? ""));
        const seen = new Set(mounts.map(({ device }) => device));
        unseen = networkMounts(first ?? "").filter(
          ({ device, path }) => !seen.has(device) && !isPassingPlace(path),
        ).length;
        asker.keep(mounts);
      }
      mountText = text;
      const told = new Map(
        mounts.flatMap(({ path }) => {
          const last = answers.get(path);
          return last === undefined ? [] : [[path, last]];
        }),
      );
      const open: Promise<void>[] = [];
      for (const group of Map.groupBy(mounts, ({ server }) => server).values()) {
        const asking = askServer(dueMounts(group, answers, nowSeconds()), signal, told);
        open.push(asking);
        await within(asking, usualMs);
      }
      await Promise.all(open);
      signal.throwIfAborted();
      answers = told;
      asked = mounts.flatMap((mount): AskedNetworkMount[] => {
        const answer = told.get(mount.path)?.answer;
        return answer === undefined ? [] : [{ mount, answer }];
      });
      return {
        judgement: judgeNetworkMounts(asked, unseen),
        lookAgainSeconds: asked.some(({ answer }) => answer.kind === "hung") ? lookAgainSeconds : undefined,
      };
    },
  };
}
