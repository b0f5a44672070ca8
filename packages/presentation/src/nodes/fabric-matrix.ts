// core: pure
import {
  naturalOrder,
  type PortResult,
  type Validation,
  type ValidationOutcome,
} from "@ringrift/protocol/internal";
import { listText } from "../advice/node-steps.ts";
import { signs } from "../state-text.ts";
import { outcomeLabels, validationText } from "./maintenance-text.ts";

/** One node of a fabric test. */
export interface FabricMember {
  readonly node: string;
  readonly validation: Validation | null;
  /** Why there will be no result. */
  readonly error: string | null;
}

interface FabricCell {
  readonly port: string;
  readonly outcome: ValidationOutcome;
  /** In Gb/s: "392", or "118/392" (in/out). It ends in "*" if the port is on a slow path. */
  readonly text: string;
}

export interface FabricRow {
  readonly node: string;
  /** The node's, which can differ from its ports'. Null while it is running. */
  readonly outcome: ValidationOutcome | null;
  /** One per rail of the matrix, and null where the node has no port. Empty if there is a `reason`. */
  readonly cells: readonly (FabricCell | null)[];
  /** Why the row has no ports; otherwise empty. */
  readonly reason: string;
  /** The node and its ports passed, and none is on a slow path. */
  readonly isClean: boolean;
}

export interface FabricMatrix {
  /** The progress, or the totals once every node has finished. */
  readonly status: string;
  readonly rails: readonly number[];
  /** Problems first. */
  readonly rows: readonly FabricRow[];
  readonly paths: readonly string[];
  readonly findings: readonly string[];
  readonly steps: readonly string[];
}

export const fabricLegend: readonly string[] = [
  `${signs.ok} passed, ${signs.critical} failed, ${signs.warning} could not test, * slow path, ? not measured, - no port`,
  "Bandwidth in Gb/s, as in/out where the directions differ by more than 10%",
];

const outcomes = ["failed", "could_not_test", null, "passed"] as const;

/** The node-by-rail results of a fabric test. */
export function fabricMatrix(members: readonly FabricMember[]): FabricMatrix {
  const sorted = members.toSorted((a, b) => rankOf(a) - rankOf(b) || naturalOrder(a.node, b.node));
  const ports = sorted.flatMap(portsOf);
  const rails = unique(ports.map(({ rail }) => rail)).sort((a, b) => a - b);
  const paths = unique(ports.flatMap((port) => port.paths ?? []));
  return {
    status: statusOf(sorted, paths.length),
    rails,
    rows: sorted.map((member) => rowOf(member, rails)),
    paths,
    findings: byText(sorted, findingsOf),
    steps: byText(sorted, stepsOf),
  };
}

/** Each text once, after the nodes to which it applies. */
function byText(
  members: readonly FabricMember[],
  textsOf: (member: FabricMember) => readonly string[],
): readonly string[] {
  const all = members.flatMap((member) => textsOf(member).map((text) => ({ text, node: member.node })));
  return [...Map.groupBy(all, ({ text }) => text)].map(
    ([text, group]) => `${listText(group.map(({ node }) => node))}: ${text}`,
  );
}

function stepsOf({ validation, error }: FabricMember): readonly string[] {
  const result = error === null ? validation?.result : null;
  return result ? unique([result, ...result.tests].flatMap(({ nextStep }) => nextStep ?? [])) : [];
}

function portsOf({ validation }: FabricMember): readonly PortResult[] {
  return validation?.fabric?.ports ?? [];
}

function outcomeOf({ validation, error }: FabricMember): ValidationOutcome | null {
  return validation?.result?.outcome ?? (error === null ? null : "could_not_test");
}

/** By the worst outcome of the node and its ports, and then by slow paths. */
function rankOf(member: FabricMember): number {
  const own = [outcomeOf(member), ...portsOf(member).map(({ outcome }) => outcome)];
  const hasPath = portsOf(member).some(({ paths }) => paths?.length);
  return outcomes.findIndex((outcome) => own.includes(outcome)) - (hasPath ? 0.5 : 0);
}

function rowOf(member: FabricMember, rails: readonly number[]): FabricRow {
  const { node, validation, error } = member;
  const ports = new Map(portsOf(member).map((port) => [port.rail, cellOf(port)]));
  const status = error ?? validation?.result?.summary ?? (validation ? validationText(validation) : "");
  return {
    node,
    outcome: outcomeOf(member),
    cells: ports.size === 0 ? [] : rails.map((rail) => ports.get(rail) ?? null),
    reason: ports.size === 0 ? status : "",
    isClean: rankOf(member) === outcomes.indexOf("passed"),
  };
}

function cellOf({
  port,
  outcome,
  inBytesPerSecond: into,
  outBytesPerSecond: out,
  paths,
}: PortResult): FabricCell {
  const slower = Math.min(into ?? 0, out ?? 0);
  const isEven = into !== undefined && out !== undefined && slower >= 0.9 * Math.max(into, out);
  const rates = isEven ? [slower] : unique([into, out]);
  return { port, outcome, text: rates.map(gigabitsText).join("/") + (paths?.length ? "*" : "") };
}

function gigabitsText(bytesPerSecond: number | undefined): string {
  if (bytesPerSecond === undefined) return "?";
  const gigabits = (bytesPerSecond * 8) / 1e9;
  return String(Number(gigabits.toPrecision(gigabits < 10 ? 2 : 3)));
}

/** What the node's row cannot show. */
function findingsOf(member: FabricMember): readonly string[] {
  const { summary = "", outcome = "passed", tests = [], notes = [] } = member.validation?.result ?? {};
  const ports = portsOf(member);
  const bad = ports.filter((port) => port.outcome !== "passed");
  const testNotes = tests
    .flatMap((test) => test.notes)
    .filter((note) => !ports.some(({ paths }) => paths?.includes(note)));
  // The fabric test's summary only repeats the ports'.
  const isExplained =
    ports.length === 0 ||
    tests.some((test) => test.outcome === outcome && summary.endsWith(test.summary) && bad.length > 0);
  return [
    ...(outcome === "passed" || isExplained ? [] : [`${outcomeLabels[outcome]}: ${summary}`]),
    ...bad.map(({ rail, port, summary }) => `Rail ${rail} (${port}): ${summary}`),
    ...[...testNotes, ...notes].map((note) => `Note: ${note}`),
  ];
}

function statusOf(members: readonly FabricMember[], paths: number): string {
  const groups = Map.groupBy(members, outcomeOf);
  const running = groups.get(null)?.flatMap(({ validation }) => validation ?? []) ?? [];
  // Nodes reach a step at different times, so the most common one represents the run.
  const [step] = [...Map.groupBy(running, validationText)].sort((a, b) => b[1].length - a[1].length);
  if (step) return `${step[0]}, ${members.length - running.length} of ${members.length} nodes finished`;
  const totals = outcomes.flatMap((outcome) =>
    outcome && groups.has(outcome) ? `${outcomeLabels[outcome]}: ${groups.get(outcome)?.length}` : [],
  );
  return [`Nodes: ${members.length}`, ...totals, ...(paths > 0 ? [`Slow paths: ${paths}`] : [])].join(" · ");
}

function unique<Item>(items: readonly Item[]): Item[] {
  return [...new Set(items)];
}
