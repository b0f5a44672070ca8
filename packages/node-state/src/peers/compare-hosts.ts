// core: pure
import { byVersion } from "@ringrift/probe-kit/internal";
import type { HostProfile } from "@ringrift/protocol/internal";

export interface Difference {
  /** The component or software that differs, and the host's value for it. */
  readonly name: string;
  readonly value: string;
  readonly sentence: string;
}

/** How a host differs from its peers of the same model. */
export interface Differences {
  readonly hardware: Difference[];
  readonly versions: Difference[];
}

/** Fewer hosts do not establish a baseline. */
export const minEqualPeers = 3;
/** Hardware that more than this share of the hosts has is a second variant of the model. */
const variantRatio = 0.1;
export const newerRatio = 0.95;
/** The kernel reserves a varying amount of memory, depending on its version and settings. A DIMM is larger. */
const memoryTolerance = { ratio: 0.01, gibibytes: 2 } as const;

type Host = readonly [id: string, profile: HostProfile];

/** The hosts that share one value of an attribute. */
interface ValueGroup {
  readonly text: string;
  readonly hosts: readonly Host[];
}

/** Lists only the hosts that differ. Values that an operator accepted are ignored. */
export function compareHosts(hosts: Iterable<Host>): ReadonlyMap<string, Differences> {
  const found = new Map<string, Differences>();
  const add = (
    category: keyof Differences,
    name: string,
    { text, hosts: outliers }: ValueGroup,
    sentence: string,
  ) => {
    for (const [id, { accepted }] of outliers) {
      if (Object.hasOwn(accepted, name) && isSame(name, accepted[name] ?? "", text)) continue;
      const differences = found.get(id) ?? { hardware: [], versions: [] };
      differences[category].push({ name, value: text, sentence });
      found.set(id, differences);
    }
  };
  for (const peers of Map.groupBy(hosts, ([, { model }]) => model).values()) {
    if (peers.length <= minEqualPeers) continue;
    for (const [name, values] of valuesOf(peers, "hardware"))
      for (const [outliers, sentence] of hardwareOutliers(values)) add("hardware", name, outliers, sentence);
    for (const [name, values] of valuesOf(peers, "versions"))
      for (const [outliers, sentence] of oldVersions(name, values)) add("versions", name, outliers, sentence);
  }
  return found;
}

function* hardwareOutliers(values: readonly ValueGroup[]): Iterable<[ValueGroup, string]> {
  const usual = mostCommon(values);
  if (usual.hosts.length < minEqualPeers) return;
  const all = hostsIn(values);
  for (const value of values) {
    const { length } = value.hosts;
    const isVariant = length >= minEqualPeers && length > all * variantRatio;
    if (length < usual.hosts.length && !isVariant)
      yield [value, `has ${value.text}; ${usual.hosts.length} peers have ${usual.text}`];
  }
}

/** A newer version is never an outlier, because upgrades start on one host. */
function* oldVersions(name: string, values: readonly ValueGroup[]): Iterable<[ValueGroup, string]> {
  const others = hostsIn(values) - 1;
  let newer = others + 1;
  for (const [index, value] of values.entries()) {
    newer -= value.hosts.length;
    if (newer < minEqualPeers || newer < others * newerRatio) return;
    const usual = mostCommon(values.slice(index + 1));
    yield [value, `has ${name} ${value.text}; ${usual.hosts.length} peers have ${usual.text}`];
  }
}

/** The values of each attribute, in ascending order. */
function valuesOf(
  hosts: readonly Host[],
  category: keyof Differences,
): ReadonlyMap<string, readonly ValueGroup[]> {
  const byName = new Map<string, Map<string, Host[]>>();
  for (const host of hosts)
    for (const [name, text] of Object.entries(host[1][category])) {
      if (text === "") continue;
      const byText = byName.get(name) ?? new Map<string, Host[]>();
      byName.set(name, byText);
      if (byText.get(text)?.push(host) === undefined) byText.set(text, [host]);
    }
  return new Map([...byName].map(([name, byText]) => [name, joinSame(name, byText)]));
}

function joinSame(name: string, byText: ReadonlyMap<string, readonly Host[]>): readonly ValueGroup[] {
  const values: { readonly text: string; readonly hosts: Host[] }[] = [];
  for (const [text, hosts] of [...byText].sort(([a], [b]) => byVersion(a, b))) {
    const last = values.at(-1);
    if (last !== undefined && isSame(name, last.text, text)) last.hosts.push(...hosts);
    else values.push({ text, hosts: [...hosts] });
  }
  return values;
}

function isSame(name: string, a: string, b: string): boolean {
  if (name !== "memory") return byVersion(a, b) === 0;
  const [first, second] = [Number.parseFloat(a), Number.parseFloat(b)];
  return Math.abs(first - second) <= Math.max(memoryTolerance.gibibytes, first * memoryTolerance.ratio);
}

function mostCommon(values: readonly ValueGroup[]): ValueGroup {
  return values.reduce((a, b) => (b.hosts.length >= a.hosts.length ? b : a));
}

function hostsIn(values: readonly ValueGroup[]): number {
  return values.reduce((sum, { hosts }) => sum + hosts.length, 0);
}
