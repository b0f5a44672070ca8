import { type FaultSeverity, faultCatalog } from "@ringrift/protocol";
import {
  errorText,
  expandNodeList,
  faultSeverities,
  faultsByPart,
  readSeconds,
  readSpan,
  spanText,
} from "@ringrift/protocol/internal";
import { readYamlText } from "@ringrift/protocol/internal/yaml";
import {
  type AlertRule,
  type AlertRules,
  type FaultOverride,
  maxRules,
  type RuleCondition,
} from "./alert-rule.ts";
import { type CompleteReceiver, readReceivers } from "./file-receivers.ts";
import { readCondition, readingLabels } from "./read-condition.ts";
import { readCapacity, readLimits, readRequeue, requeueKeys } from "./read-settings.ts";
import { placeholdersOf } from "./rule-fault.ts";
import { RulesError } from "./rules-error.ts";
import { describeValue, didYouMean, keyword, type YamlEntry, YamlReader } from "./yaml-reader.ts";

/** These faults occur without a leader, when no server evaluates overrides. */
const fixedKinds: ReadonlySet<string> = new Set([
  "no_leader",
  "leader_silent",
  "no_server_reached",
  "decisions_unreadable",
]);
const ruleName = /^[a-z][a-z0-9_-]{0,49}$/;
const maxAfterSeconds = 86_400;
const ruleKeys = ["when", "severity", "summary", "action", "nodes", "label"] as const;
const misplacedKeyHints = {
  for: 'append it to the condition: "when: gpu_temperature_celsius > 85 for 10m"',
};
const overrideKeys = ["severity", "after", "recovery", "nodes", "label", "elsewhere"] as const;
/** Fault kinds that draining a node cannot mitigate. */
const nonNodeKinds = ["Agents and servers", "Cluster", "Scheduler", "Jobs"].flatMap((part) =>
  Object.keys(faultsByPart[part] ?? {}),
);

/**
 * @param warn Receives a warning for each invalid value that has no effect.
 * @throws RulesError listing all other errors with their line numbers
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

/** @param file The name to use in error messages. @throws RulesError */
export function parseRulesFile(
  text: string,
  file: string,
  complete: CompleteReceiver,
  warn?: (text: string) => void,
): AlertRules {
  const yaml = new YamlReader(text, file);
  const sections = new Map(
    yaml
      .entries(yaml.root, ["faults", "rules", "receivers", "limits", "capacity", ...requeueKeys])
      .map((entry) => [entry.key, entry]),
  );
  const faults = yaml
    .section(sections.get("faults"))
    .map((entry) => [entry.key, readOverride(yaml, entry)] as const);
  const entries = yaml.section(sections.get("rules"));
  const excess = entries[maxRules];
  if (excess !== undefined) yaml.error(excess, `is rule number ${maxRules + 1}; the limit is ${maxRules}`);
  const rules = entries.flatMap((entry) => readRule(yaml, entry) ?? []);
  const receivers = readReceivers(yaml, yaml.section(sections.get("receivers")), complete);
  const requeue = readRequeue(yaml, sections);
  const limits = readLimits(yaml, sections.get("limits"));
  const capacity = readCapacity(yaml, sections.get("capacity"));
  if (yaml.errors.length > 0) throw new RulesError([...yaml.errors, ...yaml.warnings]);
  for (const warning of yaml.warnings) warn?.(warning);
  return { faults: new Map(faults), rules, receivers, limits, capacity, ...requeue };
}

/** `gpu_slowed: critical`, or `gpu_slowed: { severity: critical, after: 10m }`. */
function readOverride(yaml: YamlReader, entry: YamlEntry): FaultOverride {
  const { key } = entry;
  if (fixedKinds.has(key))
    yaml.error(entry, "cannot be overridden because it fires when there is no leader to evaluate rules");
  else if (!Object.hasOwn(faultCatalog, key) && !key.startsWith("custom:"))
    yaml.error(
      entry,
      `is not a known fault kind.${didYouMean(key, Object.keys(faultCatalog))} See \`ringrift manual runbooks\``,
    );
  if (entry.text !== null) return { severity: readSeverity(yaml, entry) };
  const fields = fieldsOf(yaml, entry, overrideKeys);
  const { severity, after, recovery } = fields;
  return {
    severity: severity === undefined ? undefined : readSeverity(yaml, severity),
    afterSeconds: after === undefined ? undefined : readAfter(yaml, after),
    mayDrain: recovery === undefined ? undefined : readRecovery(yaml, recovery, key),
    ...(keyword(recovery) === "repair" ? { mayRepair: true } : {}),
    ...readScope(yaml, fields),
  };
}

function readScope(
  yaml: YamlReader,
  fields: Fields<(typeof overrideKeys)[number]>,
): Pick<FaultOverride, "scope"> {
  const { recovery, nodes, label, elsewhere: others, severity, after } = fields;
  const first = nodes ?? label;
  if (first === undefined) {
    if (others !== undefined) yaml.error(others, "requires nodes or label");
    return {};
  }
  if (recovery === undefined) yaml.error(first, "limits only recovery; add recovery: drain or repair");
  // With `advise`, the operator may mean an exception from a policy that does not exist.
  else if (keyword(recovery) === "advise") yaml.warn(first, "has no effect: recovery is advise on all nodes");
  else if (severity ?? after) yaml.warn(first, "limits only recovery; severity and after apply to all nodes");
  if (others !== undefined && !isDrain(others) && keyword(others) !== "advise")
    yaml.error(others, `${describeValue(others)}; expected advise or drain`);
  return {
    scope: {
      nodes: nodes === undefined ? null : readNodes(yaml, nodes),
      label: label === undefined ? null : readLabel(yaml, label),
      elsewhere: isDrain(others) ? "act" : "advise",
    },
  };
}

/** `act` is the older name, and the only one that the API and the mesh use. */
function isDrain(entry: YamlEntry | undefined): boolean {
  return keyword(entry) === "drain" || keyword(entry) === "act";
}

function readRecovery(yaml: YamlReader, entry: YamlEntry, kind: string): boolean {
  const text = keyword(entry);
  const drains = isDrain(entry) || text === "repair";
  if (!drains && text !== "advise")
    yaml.error(entry, `${describeValue(entry)}; expected advise, drain or repair`);
  else if (drains && [...nonNodeKinds, "repair_failed", "node_rebooting"].includes(kind))
    yaml.error(entry, `is "${text}", but draining does not help against ${kind}`);
  return drains;
}

function readAfter(yaml: YamlReader, entry: YamlEntry): number {
  const seconds = readSeconds(entry.text ?? "") === 0 ? 0 : readSpan(entry.text ?? "");
  if (seconds !== null && seconds <= maxAfterSeconds) return seconds;
  yaml.error(entry, `${describeValue(entry)}; expected ${spanText}, up to 1d`);
  return 0;
}

/** `hot_gpu: gpu_temperature_celsius > 85 for 10m`, or a map with `when` and more. */
function readRule(yaml: YamlReader, entry: YamlEntry): AlertRule | null {
  const { key: name } = entry;
  if (!ruleName.test(name))
    yaml.error(
      entry,
      "is not a valid rule name; expected up to 50 lowercase letters, digits, dashes and underscores, starting with a letter",
    );
  const fields: Fields<(typeof ruleKeys)[number]> =
    entry.text === null ? fieldsOf(yaml, entry, ruleKeys) : { when: entry };
  const { when, severity, summary, action, nodes, label } = fields;
  if (when === undefined) {
    yaml.error(entry, 'has no condition; add one such as "when: gpu_temperature_celsius > 85 for 10m"');
    return null;
  }
  const condition = readCondition(textOf(yaml, when));
  if ("mistake" in condition) {
    yaml.error(when, `${describeValue(when)}: ${condition.mistake}`);
    return null;
  }
  return {
    name,
    condition,
    severity: severity === undefined ? "warning" : readSeverity(yaml, severity),
    summary: summary === undefined ? null : readText(yaml, summary, condition),
    action: action === undefined ? "" : readText(yaml, action, condition),
    nodes: nodes === undefined ? null : readNodes(yaml, nodes),
    label: label === undefined ? null : readLabel(yaml, label),
  };
}

function readSeverity(yaml: YamlReader, entry: YamlEntry): FaultSeverity {
  const found = faultSeverities.find((severity) => severity === keyword(entry));
  if (found !== undefined) return found;
  const near = didYouMean(entry.text ?? "", faultSeverities);
  yaml.error(entry, `${describeValue(entry)}; expected info (no alert), warning or critical.${near}`);
  return "warning";
}

function readNodes(yaml: YamlReader, entry: YamlEntry): string {
  const { value } = entry;
  const isList = Array.isArray(value) && value.every((item) => typeof item === "string");
  const list = isList ? value.join(",") : textOf(yaml, entry);
  if (isList || list !== "")
    expandNodeList(list, (error) => {
      // Only a string was ever accepted unchecked.
      if (isList) yaml.error(entry, `is invalid. ${errorText(error)}`);
      else yaml.warn(entry, `has a part that matches no node. ${errorText(error)}`);
    });
  return list;
}

function readLabel(yaml: YamlReader, entry: YamlEntry): string {
  const text = textOf(yaml, entry);
  if (!text.includes("=")) yaml.error(entry, `${describeValue(entry)}; expected a label such as rack=r12`);
  else if (text.includes(","))
    yaml.warn(entry, `${describeValue(entry)}, which matches no node; expected one label, such as rack=r12`);
  return text;
}

/** Reads a summary or action, and validates its placeholders. */
function readText(yaml: YamlReader, entry: YamlEntry, condition: RuleCondition): string {
  const text = textOf(yaml, entry);
  const labels = condition.type === "reading" ? (readingLabels.get(condition.reading) ?? []) : [];
  const known = placeholdersOf(condition, labels);
  for (const [whole, name = ""] of text.matchAll(/\{(\w+)\}/g))
    if (!known.includes(name))
      yaml.error(
        entry,
        `contains unknown placeholder ${whole}; expected one of ${known.map((each) => `{${each}}`).join(", ")}`,
      );
  return text;
}

type Fields<Key extends string> = Partial<Record<Key, YamlEntry>>;

function fieldsOf<Key extends string>(yaml: YamlReader, entry: YamlEntry, keys: readonly Key[]): Fields<Key> {
  const fields = yaml.entries(entry, keys, misplacedKeyHints);
  return Object.fromEntries(fields.map((field) => [field.key, field])) as Fields<Key>;
}

function textOf(yaml: YamlReader, entry: YamlEntry): string {
  if (entry.text === null || entry.text === "") yaml.error(entry, "must be a string");
  return entry.text ?? "";
}
