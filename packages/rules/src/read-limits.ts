import { readSeconds, readSpan, type SafetyLimits } from "@ringrift/protocol/internal";
import { type CapacityRules, defaultCapacityRules } from "./alert-rule.ts";
import { spanOf } from "./read-condition.ts";
import { said, type YamlEntry, type YamlPlaces } from "./yaml-places.ts";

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

function readSection<Section>(
  places: YamlPlaces,
  section: YamlEntry | undefined,
  settings: Readonly<Record<string, Setting<Partial<Section>>>>,
): Partial<Section> {
  const values: Partial<Section> = {};
  if (section === undefined || section.text === "") return values;
  for (const entry of places.entries(section, Object.keys(settings))) {
    const setting = settings[entry.key];
    const value = setting?.read(entry);
    if (value) Object.assign(values, value);
    else places.mistake(entry, `${said(entry)}; expected ${setting?.expected}`);
  }
  return values;
}

/** Reads the `limits` section of a rules file. */
export function readLimits(places: YamlPlaces, section: YamlEntry | undefined): Partial<SafetyLimits> {
  return readSection<SafetyLimits>(places, section, {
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

/** Reads the `capacity` section of a rules file. */
export function readCapacity(places: YamlPlaces, section: YamlEntry | undefined): CapacityRules {
  const settings = {
    criticalShare: field("criticalShare", share),
    plannedReasons: field("plannedReasons", reasons),
  };
  return { ...defaultCapacityRules, ...readSection<CapacityRules>(places, section, settings) };
}
