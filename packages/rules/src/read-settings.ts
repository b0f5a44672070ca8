import { readSeconds, readSpan, type SafetyLimits } from "@ringrift/protocol/internal";
import { type AlertRules, type CapacityRules, defaultCapacityRules } from "./alert-rule.ts";
import { spanOf } from "./read-condition.ts";
import { describeValue, keyword, type YamlEntry, type YamlReader } from "./yaml-reader.ts";

interface Setting<Value> {
  readonly expected: string;
  /** Null if the value is invalid. */
  readonly read: (entry: YamlEntry) => Value | null;
}

const daySeconds = 86_400;
// The recovery memory holds 1,000 drains, and 20 drain times of each node for 28 days.
const maxNodes = 1000;
const maxRepeats = 20;
const maxWindowSeconds = 28 * daySeconds;
const maxPlannedReasons = 50;
const maxReasonLength = 200;
/** The leader keeps a record of each job restart in memory. */
const maxRequeueLimit = 1000;

const share: Setting<number> = {
  expected: "a percentage above 0% and up to 100%",
  read: ({ text }) => {
    const percent = /^(\d+(?:\.\d+)?) ?%$/.exec(text ?? "")?.[1] ?? "0";
    const ratio = Number(`${percent}e-2`);
    return ratio > 0 && ratio <= 1 ? ratio : null;
  },
};

const reasons: Setting<readonly string[]> = {
  expected: `a string or a list of up to ${maxPlannedReasons} strings, each with 1 to ${maxReasonLength} characters`,
  read: ({ value }) => {
    const list: unknown[] = Array.isArray(value) ? value : [value];
    const isReason = (item: unknown): item is string =>
      typeof item === "string" && item.trim() !== "" && item.length <= maxReasonLength;
    return list.length <= maxPlannedReasons && list.every(isReason) ? list : null;
  },
};

function count(max: number): Setting<number> {
  return {
    expected: `an integer from 1 to ${max}`,
    read: ({ text }) => (/^[1-9]\d*$/.test(text ?? "") && Number(text) <= max ? Number(text) : null),
  };
}

function oneOf<const Value>(expected: string, values: readonly Value[]): Setting<Value> {
  return { expected, read: (entry) => values.find((value) => String(value) === keyword(entry)) ?? null };
}

function duration(minSeconds: number, maxSeconds: number): Setting<number> {
  return {
    expected: `a duration from ${minSeconds && spanOf(minSeconds)} to ${spanOf(maxSeconds)}`,
    read: ({ text }) => {
      const seconds = readSeconds(text ?? "") === 0 ? 0 : readSpan(text ?? "");
      return seconds !== null && seconds >= minSeconds && seconds <= maxSeconds ? seconds : null;
    },
  };
}

function field<Name extends string, Value>(
  name: Name,
  { expected, read }: Setting<Value>,
): Setting<Record<Name, Value>> {
  return {
    expected,
    read: (entry) => {
      const value = read(entry);
      return value === null ? null : ({ [name]: value } as Record<Name, Value>);
    },
  };
}

/** The larger of the two fields applies, so a count also clears the share. */
function shareOrCount(name: "maxDrained" | "maxUnhealthy"): Setting<Partial<SafetyLimits>> {
  const [ratio, nodes] = [field(`${name}Ratio`, share), field(`${name}Nodes`, count(maxNodes))];
  return {
    expected: `${ratio.expected}, or ${nodes.expected}`,
    read: (entry) => {
      const counted = nodes.read(entry);
      return counted ? { ...counted, [`${name}Ratio`]: 0 } : ratio.read(entry);
    },
  };
}

type Settings<Section> = Readonly<Record<string, Setting<Partial<Section>>>>;

function readSettings<Section>(
  yaml: YamlReader,
  entries: readonly YamlEntry[],
  settings: Settings<Section>,
): Partial<Section> {
  const values: Partial<Section> = {};
  for (const entry of entries) {
    const setting = settings[entry.key];
    const value = setting?.read(entry);
    if (value) Object.assign(values, value);
    else yaml.error(entry, `${describeValue(entry)}; expected ${setting?.expected}`);
  }
  return values;
}

function readSection<Section>(
  yaml: YamlReader,
  section: YamlEntry | undefined,
  settings: Settings<Section>,
): Partial<Section> {
  return readSettings(yaml, yaml.section(section, Object.keys(settings)), settings);
}

const requeueSettings: Settings<AlertRules> = {
  requeue: field("requeue", oneOf("off, advise or act", ["off", "advise", "act"])),
  requeueLimit: field("requeueLimit", count(maxRequeueLimit)),
  requeueReservations: field("requeueReservations", oneOf("true or false", [true, false])),
};
export const requeueKeys: readonly string[] = Object.keys(requeueSettings);

/** Reads the top-level settings for automatic job restarts. */
export function readRequeue(yaml: YamlReader, sections: ReadonlyMap<string, YamlEntry>): Partial<AlertRules> {
  const entries = requeueKeys.flatMap((key) => sections.get(key) ?? []);
  return readSettings(yaml, entries, requeueSettings);
}

export function readLimits(yaml: YamlReader, section: YamlEntry | undefined): Partial<SafetyLimits> {
  return readSection<SafetyLimits>(yaml, section, {
    maxDrained: shareOrCount("maxDrained"),
    maxUnhealthy: shareOrCount("maxUnhealthy"),
    maxDrainsPerHour: field("maxDrainsPerHour", count(100)),
    repeatDrainCount: field("repeatDrainCount", count(maxRepeats)),
    // The hourly limit counts the same drain times, and messages state the window in days.
    repeatDrainWindow: field("repeatDrainWindowSeconds", duration(daySeconds, maxWindowSeconds)),
    undrainCooldown: field("undrainCooldownSeconds", duration(0, maxWindowSeconds)),
    leaderRebootDelay: field("leaderRebootDelaySeconds", duration(60, 3600)),
  });
}

export function readCapacity(yaml: YamlReader, section: YamlEntry | undefined): CapacityRules {
  const settings = {
    criticalShare: field("criticalShare", share),
    plannedReasons: field("plannedReasons", reasons),
  };
  return { ...defaultCapacityRules, ...readSection<CapacityRules>(yaml, section, settings) };
}
