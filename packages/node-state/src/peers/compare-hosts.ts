// core: pure
import { byVersion } from "@ringrift/probe-kit/internal";
import type { HostProfile } from "@ringrift/protocol/internal";

export interface Difference {
  /** The component or software that differs, and the host's value for it. */
  readonly name: string;
  readonly value: string;
  readonly sentence: string;
}

/** How one host differs from the others of its model. */
export interface Differences {
  readonly hardware: Difference[];
  readonly versions: Difference[];
}

/** Fewer hosts do not show what is usual. */
export const leastEqual = 3;
/** Hardware that more than this part of the hosts have is a second build of the model. */
const secondBuildRatio = 0.1;
export const newerRatio = 0.95;
/** The kernel keeps more or less of the memory, by its version and settings. A module is larger. */
const sameMemory = { ratio: 0.01, gibibytes: 2 } as const;

type Host = readonly [id: string, profile: HostProfile];

/** The hosts with one value of something. */
interface Holders {
  readonly text: string;
  readonly hosts: readonly Host[];
}

/** Only hosts that differ are listed. What an operator accepted is no difference. */
export function compareHosts(hosts: Iterable<Host>): ReadonlyMap<string, Differences> {
  const found = new Map<string, Differences>();
  const add = (what: keyof Differences, name: string, { text, hosts: odd }: Holders, sentence: string) => {
    for (const [id, { accepted }] of odd) {
      if (Object.hasOwn(accepted, name) && isSame(name, accepted[name] ?? "", text)) continue;
      const differences = found.get(id) ?? { hardware: [], versions: [] };
      differences[what].push({ name, value: text, sentence });
      found.set(id, differences);
    }
  };
  for (const alike of Map.groupBy(hosts, ([, { model }]) => model).values()) {
    if (alike.length <= leastEqual) continue;
    for (const [name, values] of valuesOf(alike, "hardware"))
      for (const [odd, sentence] of oddHardware(values)) add("hardware", name, odd, sentence);
    for (const [name, values] of valuesOf(alike, "versions"))
      for (const [odd, sentence] of oldVersions(name, values)) add("versions", name, odd, sentence);
  }
  return found;
}

function* oddHardware(values: readonly Holders[]): Iterable<[Holders, string]> {
  const usual = mostHeld(values);
  if (usual.hosts.length < leastEqual) return;
  const all = hostsIn(values);
  for (const value of values) {
    const { length } = value.hosts;
    const isBuild = length >= leastEqual && length > all * secondBuildRatio;
    if (length < usual.hosts.length && !isBuild)
      yield [value, `has ${value.text}; ${usual.hosts.length} peers have ${usual.text}`];
  }
}

/** A newer version is never odd: upgrades begin on one host. */
function* oldVersions(name: string, values: readonly Holders[]): Iterable<[Holders, string]> {
  const others = hostsIn(values) - 1;
  let newer = others + 1;
  for (const [index, value] of values.entries()) {
    newer -= value.hosts.length;
    if (newer < leastEqual || newer < others * newerRatio) return;
    const usual = mostHeld(values.slice(index + 1));
    yield [value, `has ${name} ${value.text}; ${usual.hosts.length} peers have ${usual.text}`];
  }
}

/** The values of each thing, from the least or oldest on. */
function valuesOf(hosts: readonly Host[], what: keyof Differences): ReadonlyMap<string, readonly Holders[]> {
  const byName = new Map<string, Map<string, Host[]>>();
  for (const host of hosts)
    for (const [name, text] of Object.entries(host[1][what])) {
      if (text === "") continue;
      const byText = byName.get(name) ?? new Map<string, Host[]>();
      byName.set(name, byText);
      if (byText.get(text)?.push(host) === undefined) byText.set(text, [host]);
    }
  return new Map([...byName].map(([name, byText]) => [name, joinSame(name, byText)]));
}

function joinSame(name: string, byText: ReadonlyMap<string, readonly Host[]>): readonly Holders[] {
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
  return Math.abs(first - second) <= Math.max(sameMemory.gibibytes, first * sameMemory.ratio);
}

function mostHeld(values: readonly Holders[]): Holders {
  return values.reduce((most, value) => (value.hosts.length >= most.hosts.length ? value : most));
}

function hostsIn(values: readonly Holders[]): number {
  return values.reduce((sum, { hosts }) => sum + hosts.length, 0);
}
