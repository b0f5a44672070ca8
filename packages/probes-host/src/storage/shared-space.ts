// core: pure
import type { CheckedMount, Space } from "../host/checked-mount.ts";

/** What was written between two reads of the same free space. */
const driftRatio = 0.01;
const driftBytes = 64 * 1024 ** 2;

/**
 * The mounts with one in place of the datasets of a ZFS pool that share its free space, or that hang with it: the one with the shortest
 * path. A dataset with a quota of its own stays, since it is full alone.
 */
export function joinSharedSpace(checked: readonly CheckedMount[]): readonly CheckedMount[] {
  const pools = Map.groupBy(checked, (one) => poolOf(one) ?? one);
  return [...pools].flatMap(([pool, datasets]) =>
    typeof pool === "string" && datasets.length > 1 ? joinPool(pool, datasets) : datasets,
  );
}

/** "tank" of the dataset "tank/home"; null for what is on a device of its own, and for what nobody writes to. */
function poolOf({ mount: { fileSystem, device, readOnly } }: CheckedMount): string | null {
  return fileSystem === "zfs" && !readOnly ? (device.split("/")[0] ?? null) : null;
}

function joinPool(pool: string, datasets: readonly CheckedMount[]): readonly CheckedMount[] {
  const hung = datasets.filter(({ answer }) => answer.kind === "hung");
  const [longest] = hung.toSorted((a, b) => openSeconds(b) - openSeconds(a));
  if (longest !== undefined) return [{ ...longest, pool }];
  // The first dataset of a pool bears its name, and has no quota as a rule. It need not be mounted.
  const root = datasets.find(({ mount }) => mount.device === pool);
  const free =
    spaceOf(root)?.availableBytes ?? Math.max(...datasets.map((one) => spaceOf(one)?.availableBytes ?? 0));
  const isShared = (one: CheckedMount): boolean => {
    const own = spaceOf(one)?.availableBytes;
    return own !== undefined && Math.abs(free - own) <= Math.max(free * driftRatio, driftBytes);
  };
  const shared = datasets.filter(isShared);
  const first = shared.toSorted((a, b) => a.mount.mountPoint.length - b.mount.mountPoint.length)[0];
  if (first === undefined || shared.length < 2) return datasets;
  const least = Math.min(...shared.map((one) => spaceOf(one)?.availableBytes ?? free));
  // Each dataset counts as its size what it holds itself and what is free.
  const used = shared.reduce((sum, one) => sum + usedBytes(spaceOf(one)), 0);
  const soonest = shared.flatMap(({ fullInSeconds }) => fullInSeconds ?? []);
  const joined: CheckedMount = {
    mount: first.mount,
    answer: { kind: "space", space: { totalBytes: used + least, availableBytes: least, inodes: null } },
    fullInSeconds: soonest.length === 0 ? null : Math.min(...soonest),
    pool,
  };
  return [joined, ...datasets.filter((one) => !isShared(one))];
}

function openSeconds({ answer }: CheckedMount): number {
  return answer.kind === "hung" ? answer.afterSeconds : 0;
}

function spaceOf(one: CheckedMount | undefined): Space | null {
  return one?.answer.kind === "space" ? one.answer.space : null;
}

function usedBytes(space: Space | null): number {
  return space === null ? 0 : space.totalBytes - space.availableBytes;
}
