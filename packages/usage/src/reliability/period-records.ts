// core: pure
import type {
  ReliabilityBreakdown,
  ReliabilityGrouping,
  ReliabilityPeriod,
  ReliabilityRow,
} from "@ringrift/protocol/internal";
import { shownFaultName } from "../ledger/fault-names.ts";
import { type NodeProfile, readProfile } from "../ledger/node-profile.ts";
import { isPlanned } from "../ledger/outages.ts";
import { interruptionVerdicts } from "../ledger/outcomes.ts";
import type { Period } from "../ledger/periods.ts";
import { gpuSeconds, nodeOfRow, overflowKey, type ReturnKey, type Row, restartKey } from "../ledger/rows.ts";
import { incidentsOf } from "../report/amounts.ts";
import { figuresOf, type NodeFault, perSample, type Return, sum, type Times } from "./figures.ts";

/** The sums of one period, by section. */
export interface PeriodRows
  extends Period,
    Readonly<Record<"node" | "fault" | "verdict" | "detail", readonly Row[]>> {
  readonly recordedSeconds: number;
}

interface NodeTimes extends Times, NodeProfile {
  readonly node: string;
}

const unknownNames = { rack: "(no rack label)", model: "(unknown model)", node: "(other nodes)" } as const;

/** The reliability of one period, as a whole and by group. */
export class PeriodRecords {
  readonly #rows: PeriodRows;
  readonly #nodes: readonly NodeTimes[];
  readonly #faults: readonly NodeFault[];
  readonly #returns: readonly Return[];

  /** @param currentProfile Completes the profiles that were not recorded. */
  constructor(rows: PeriodRows, currentProfile: (node: string) => NodeProfile | null) {
    this.#rows = rows;
    this.#nodes = nodeTimes(rows, currentProfile);
    this.#faults = rows.fault
      .filter(({ label }) => !isPlanned(label))
      .map((row) => ({
        node: nodeOfRow(row),
        name: row.label,
        faults: incidentsOf(row),
        downSeconds: row.unavailable,
        interruptions: row.failed,
      }));
    this.#returns = rows.detail
      .filter(({ key, incidents }) => key !== overflowKey && incidents > 0)
      .map(({ key, incidents }) => {
        const [node, name, seconds, isAutomatic]: ReturnKey = JSON.parse(key);
        return { node, name, seconds, isAutomatic, count: incidents };
      });
  }

  total(): ReliabilityPeriod {
    const { from, to, fault, verdict, detail } = this.#rows;
    const failed = (rows: readonly Row[], keys: readonly string[]): number =>
      sum(rows, (row) => (keys.includes(row.key) ? row.failed : 0));
    const restarts = failed(detail, [restartKey("restarted")]);
    const restartSample = restarts + failed(detail, [restartKey("notRestarted")]);
    return {
      from,
      to,
      ...figuresOf(totalTimes(this.#nodes), this.#faults, this.#returns),
      interruptions: failed(verdict, interruptionVerdicts),
      plannedOutages: sum(fault, (row) => (isPlanned(row.label) ? incidentsOf(row) : 0)),
      undiagnosedFailures: failed(verdict, ["unknown"]),
      restartSample,
      restarts,
      otherRestarts: failed(detail, [restartKey("otherRestart")]),
      restartShare: perSample(restarts, restartSample),
    };
  }

  breakdown(by: ReliabilityGrouping, limit: number): ReliabilityBreakdown {
    const rows = (by === "fault" ? this.#byFault() : this.#byProfile(by)).sort(
      (a, b) =>
        b.faults - a.faults ||
        b.gpuHours.down - a.gpuHours.down ||
        a.name.localeCompare(b.name, "en", { numeric: true }),
    );
    return {
      rows: rows.slice(0, limit),
      omittedRows: Math.max(0, rows.length - limit),
      otherInterruptions: this.total().interruptions - sum(rows, (row) => row.interruptions),
    };
  }

  #byFault(): ReliabilityRow[] {
    const cluster = totalTimes(this.#nodes);
    const returns = Map.groupBy(this.#returns, ({ name }) => name);
    const faults = Map.groupBy(this.#faults, ({ name }) => name);
    return [...new Set([...faults.keys(), ...returns.keys()])].map((name) => {
      const own = faults.get(name) ?? [];
      const times = { ...cluster, down: sum(own, (each) => each.downSeconds), planned: 0, unmonitored: 0 };
      return {
        name: shownFaultName(name) || "(other faults)",
        ...figuresOf(times, own, returns.get(name) ?? []),
        availability: null,
      };
    });
  }

  #byProfile(by: keyof typeof unknownNames): ReliabilityRow[] {
    const groups = new Map(this.#nodes.map((node) => [node.node, node[by]]));
    const groupOf = ({ node }: { readonly node: string }): string => groups.get(node) ?? "";
    const [faults, returns] = [Map.groupBy(this.#faults, groupOf), Map.groupBy(this.#returns, groupOf)];
    const listed = by === "node" ? this.#nodes.filter(({ node }) => faults.has(node)) : this.#nodes;
    return Array.from(Map.groupBy(listed, groupOf), ([name, nodes]) => ({
      name: name || unknownNames[by],
      ...figuresOf(totalTimes(nodes), faults.get(name) ?? [], returns.get(name) ?? []),
    }));
  }
}

function nodeTimes(rows: PeriodRows, currentProfile: (node: string) => NodeProfile | null): NodeTimes[] {
  const plannedRows = Map.groupBy(
    rows.fault.filter(({ label }) => isPlanned(label)),
    nodeOfRow,
  );
  // For a departed node of version 0.3.0, the GPU count of the largest node is the best estimate.
  const mostSeconds = rows.node.reduce((most, row) => Math.max(most, gpuSeconds(row)), 0);
  const largest = Math.ceil(mostSeconds / rows.recordedSeconds - 0.01);
  return rows.node.map((row) => {
    const [stored, current] = [readProfile(row.label), currentProfile(row.key)];
    const gpus = stored?.gpus || current?.gpus || largest || 1;
    const planned = Math.min(
      row.unavailable,
      sum(plannedRows.get(row.key) ?? [], (each) => each.unavailable),
    );
    const down = row.unavailable - planned;
    const inService = gpuSeconds(row) - row.unavailable - row.unknown;
    return {
      node: row.key,
      rack: stored?.rack || current?.rack || "",
      model: stored?.model || current?.model || "",
      gpus,
      inService,
      down,
      planned,
      unmonitored: row.unknown,
      nodeSeconds: inService / gpus,
      monitoredSeconds: (inService + down) / gpus,
    };
  });
}

function totalTimes(nodes: readonly Times[]): Times {
  const names = ["inService", "down", "planned", "unmonitored", "nodeSeconds", "monitoredSeconds"] as const;
  return Object.fromEntries(names.map((name) => [name, sum(nodes, (node) => node[name])])) as Times;
}
