import { type FaultSeverity, faultCatalog } from "@ringrift/protocol";
import {
  errorText,
  expandNodeList,
  faultSeverities,
  faultsByPart,
  nearestName,
  readSeconds,
  readSpan,
  spanText,
} from "@ringrift/protocol/internal";
import { readYamlText } from "@ringrift/protocol/internal/yaml";
import {
  type AlertRule,
  type AlertRules,
  type FaultChange,
  maxRules,
  type RuleCondition,
} from "./alert-rule.ts";
import { type CompleteReceiver, readReceivers } from "./file-receivers.ts";
import { readCondition, readingLabels } from "./read-condition.ts";
import { readCapacity, readLimits } from "./read-limits.ts";
import { readRequeue, requeueKeys } from "./read-requeue.ts";
import { placeholdersOf } from "./rule-fault.ts";
import { RulesError } from "./rules-error.ts";
import { keyword, said, type YamlEntry, YamlPlaces } from "./yaml-places.ts";

/** Without a leader nobody judges, so these are what they are. */
const unchangeable: ReadonlySet<string> = new Set([
  "no_leader",
  "leader_silent",
  "no_server_reached",
  "decisions_unreadable",
]);
const ruleName = /^[a-z][a-z0-9_-]{0,49}$/;
const maxAfterSeconds = 86_400;
const ruleKeys = ["when", "severity", "summary", "action", "nodes", "label"] as const;
const elsewhere = {
  for: 'append it to the condition: "when: gpu_temperature_celsius > 85 for 10m"',
};
const changeKeys = ["severity", "after", "recovery", "nodes", "label", "elsewhere"] as const;
/** Faults that no drained node helps against. */
const ofNoNode = ["Agents and servers", "Cluster", "Scheduler", "Jobs"].flatMap((part) =>
  Object.keys(faultsByPart[part] ?? {}),
);

/**
 * Reads a file of alert rules.
 *
 * @param warn Receives each invalid value that has no effect.
 * @throws RulesError that names every other mistake with its line
 */
export function loadRulesFile(
  path: string,
  complete: CompleteReceiver,
  warn?: (text: string) => void,
): AlertRules {
  let text: string;
  try {
    text = readYamlText(path);
  } catch (error) {
    throw new RulesError([`${path}: ${errorText(error)}`]);
  }
  return parseRulesFile(text, path, complete, warn);
}

/** @param file is named in mistakes. @throws RulesError */
export function parseRulesFile(
  text: string,
  file: string,
  complete: CompleteReceiver,
  warn?: (text: string) => void,
): AlertRules {
  const places = new YamlPlaces(text, file);
  const parts = new Map(
    places
      .entries(places.root, ["faults", "rules", "receivers", "limits", "capacity", ...requeueKeys])
      .map((entry) => [entry.key, entry]),
  );
  const faults = entriesOf(places, parts.get("faults")).map(
    (entry) => [entry.key, readChange(places, entry)] as const,
  );
  const entries = entriesOf(places, parts.get("rules"));
  const excess = entries[maxRules];
  if (excess !== undefined)
    places.mistake(excess, `is rule number ${maxRules + 1}; the limit is ${maxRules}`);
  const rules = entries.flatMap((entry) => readRule(places, entry) ?? []);
  const receivers = readReceivers(places, entriesOf(places, parts.get("receivers")), complete);
  const requeue = readRequeue(places, parts);
  const limits = readLimits(places, parts.get("limits"));
  const capacity = readCapacity(places, parts.get("capacity"));
  if (places.mistakes.length > 0) throw new RulesError([...places.mistakes, ...places.warnings]);
  for (const warning of places.warnings) warn?.(warning);
  return { faults: new Map(faults), rules, receivers, limits, capacity, ...requeue };
}

function entriesOf(places: YamlPlaces, part: YamlEntry | undefined): readonly YamlEntry[] {
  return part === undefined || part.text === "" ? [] : places.entries(part, null);
}

/** `gpu_slowed: critical`, or `gpu_slowed: { severity: critical, after: 10m }`. */
function readChange(places: YamlPlaces, entry: YamlEntry): FaultChange {
  const { key } = entry;
  if (unchangeable.has(key))
    places.mistake(entry, "cannot be overridden because it fires when there is no leader to evaluate rules");
  else if (!Object.hasOwn(faultCatalog, key) && !key.startsWith("custom:"))
    places.mistake(
      entry,
      `is not a known fault kind.${didYouMean(key, Object.keys(faultCatalog))} See \`ringrift manual runbooks\``,
    );
  if (entry.text !== null) return { severity: readSeverity(places, entry) };
  const fields = fieldsOf(places, entry, changeKeys);
  const { severity, after, recovery } = fields;
  return {
    severity: severity === undefined ? undefined : readSeverity(places, severity),
    afterSeconds: after === undefined ? undefined : readAfter(places, after),
    mayDrain: recovery === undefined ? undefined : readRecovery(places, recovery, key),
    ...(keyword(recovery) === "repair" ? { mayRepair: true } : {}),
    ...readScope(places, fields),
  };
}

function readScope(
  places: YamlPlaces,
  {
    recovery,
    nodes,
    label,
    elsewhere: others,
    severity,
    after,
  }: Partial<Record<(typeof changeKeys)[number], YamlEntry>>,
): Pick<FaultChange, "scope"> {
  const first = nodes ?? label;
  if (first === undefined) {
    if (others !== undefined) places.mistake(others, "requires nodes or label");
    return {};
  }
  if (recovery === undefined) places.mistake(first, "limits only recovery; add recovery: drain or repair");
  // With `advise`, the operator may mean an exception from a policy that does not exist.
  else if (keyword(recovery) === "advise")
    places.warn(first, "has no effect: recovery is advise on all nodes");
  else if (severity ?? after)
    places.warn(first, "limits only recovery; severity and after apply to all nodes");
  if (others !== undefined && !isDrain(others) && keyword(others) !== "advise")
    places.mistake(others, `${said(others)}; expected advise or drain`);
  return {
    scope: {
      nodes: nodes === undefined ? null : readNodes(places, nodes),
      label: label === undefined ? null : readLabel(places, label),
      elsewhere: isDrain(others) ? "act" : "advise",
    },
  };
}

/** `act` is the older name, and the only one that the API and the mesh use. */
function isDrain(entry: YamlEntry | undefined): boolean {
  return keyword(entry) === "drain" || keyword(entry) === "act";
}

function readRecovery(places: YamlPlaces, entry: YamlEntry, kind: string): boolean {
  const text = keyword(entry);
  const drains = isDrain(entry) || text === "repair";
  if (!drains && text !== "advise") places.mistake(entry, `${said(entry)}; expected advise, drain or repair`);
  else if (drains && [...ofNoNode, "repair_failed", "node_rebooting"].includes(kind))
    places.mistake(entry, `is "${text}", but draining does not help against ${kind}`);
  return drains;
}

function readAfter(places: YamlPlaces, entry: YamlEntry): number {
  const seconds = readSeconds(entry.text ?? "") === 0 ? 0 : readSpan(entry.text ?? "");
  if (seconds !== null && seconds <= maxAfterSeconds) return seconds;
  places.mistake(entry, `${said(entry)}; expected ${spanText}, up to 1d`);
  return 0;
}

/** `hot_gpu: gpu_temperature_celsius > 85 for 10m`, or a map with `when` and more. */
function readRule(places: YamlPlaces, entry: YamlEntry): AlertRule | null {
  const { key: name } = entry;
  if (!ruleName.test(name))
    places.mistake(
      entry,
      "is not a valid rule name; expected up to 50 lowercase letters, digits, dashes and underscores, starting with a letter",
    );
  const fields = entry.text === null ? fieldsOf(places, entry, ruleKeys) : { when: entry };
  const { when, severity, summary, action, nodes, label } = fields as Partial<
    Record<(typeof ruleKeys)[number], YamlEntry>
  >;
  if (when === undefined) {
    places.mistake(entry, 'has no condition; add one such as "when: gpu_temperature_celsius > 85 for 10m"');
    return null;
  }
  const condition = readCondition(textOf(places, when));
  if ("mistake" in condition) {
    places.mistake(when, `${said(when)}: ${condition.mistake}`);
    return null;
  }
  return {
    name,
    condition,
    severity: severity === undefined ? "warning" : readSeverity(places, severity),
    summary: summary === undefined ? null : readText(places, summary, condition),
    action: action === undefined ? "" : readText(places, action, condition),
    nodes: nodes === undefined ? null : readNodes(places, nodes),
    label: label === undefined ? null : readLabel(places, label),
  };
}

function readSeverity(places: YamlPlaces, entry: YamlEntry): FaultSeverity {
  const found = faultSeverities.find((severity) => severity === keyword(entry));
  if (found !== undefined) return found;
  const near = didYouMean(entry.text ?? "", faultSeverities);
  places.mistake(entry, `${said(entry)}; expected info (no alert), warning or critical.${near}`);
  return "warning";
}

function readNodes(places: YamlPlaces, entry: YamlEntry): string {
  const { value } = entry;
  const isList = Array.isArray(value) && value.every((item) => typeof item === "string");
  const list = isList ? value.join(",") : textOf(places, entry);
  if (isList || list !== "")
    expandNodeList(list, (error) => {
      // Only a string was ever accepted unchecked.
      if (isList) places.mistake(entry, `is invalid. ${errorText(error)}`);
      else places.warn(entry, `has a part that matches no node. ${errorText(error)}`);
    });
  return list;
}

function readLabel(places: YamlPlaces, entry: YamlEntry): string {
  const text = textOf(places, entry);
  if (!text.includes("=")) places.mistake(entry, `${said(entry)}; expected a label such as rack=r12`);
  else if (text.includes(","))
    places.warn(entry, `${said(entry)}, which matches no node; expected one label, such as rack=r12`);
  return text;
}

/** A text for people, which may name values in braces. */
function readText(places: YamlPlaces, entry: YamlEntry, condition: RuleCondition): string {
  const text = textOf(places, entry);
  const labels = condition.type === "reading" ? (readingLabels.get(condition.reading) ?? []) : [];
  const known = placeholdersOf(condition, labels);
  for (const [whole, name = ""] of text.matchAll(/\{(\w+)\}/g))
    if (!known.includes(name))
      places.mistake(
        entry,
        `contains unknown placeholder ${whole}; expected one of ${known.map((each) => `{${each}}`).join(", ")}`,
      );
  return text;
}

function fieldsOf<Key extends string>(
  places: YamlPlaces,
  entry: YamlEntry,
  keys: readonly Key[],
): Partial<Record<Key, YamlEntry>> {
  return Object.fromEntries(
    places.entries(entry, keys, elsewhere).map((field) => [field.key, field]),
  ) as Partial<Record<Key, YamlEntry>>;
}

function textOf(places: YamlPlaces, entry: YamlEntry): string {
  if (entry.text === null || entry.text === "") places.mistake(entry, "must be a string");
  return entry.text ?? "";
}

function didYouMean(typed: string, known: readonly string[]): string {
  const near = nearestName(typed, known);
  return near === null ? "" : ` Did you mean ${near}?`;
}
