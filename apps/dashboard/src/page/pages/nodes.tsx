import { computed } from "@preact/signals";
import { byNodeSeverity, stateText } from "@ringrift/presentation/internal";
import type { NodeList } from "@ringrift/protocol";
import type { LiveNode } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { nodeLink, view } from "../address.ts";
import { useAnswer } from "../ask.ts";
import { useTitle } from "../frame/tab.ts";
import { fleet, fleetChange, summary } from "../live.ts";
import { BulkActions, NodeCheckbox } from "../node-actions/selection.tsx";
import { Sign, State } from "../sign.tsx";
import { type Column, type Filter, Table } from "../table.tsx";
import { Inventory, inventoryKeys } from "./inventory.tsx";

const values = (node: LiveNode, index: 0 | 1 | 3): readonly number[] =>
  (node.gpus ?? []).map((gpu) => gpu[index]).filter((value) => value !== null);
const mean = (all: readonly number[]): number | null =>
  all.length === 0 ? null : Math.round(all.reduce((sum, value) => sum + value, 0) / all.length);
const highest = (all: readonly number[]): number | null => (all.length === 0 ? null : Math.max(...all));
const withUnit = (value: number | null, unit: string): string =>
  value === null ? "unknown" : `${value}${unit === "%" ? "" : " "}${unit}`;
const drained = computed(() => new Set(summary.value?.drained));
const schedulable = computed(() => new Set(summary.value?.schedulable?.map(({ node }) => node)));

const columns: readonly Column<LiveNode>[] = [
  {
    name: "Node",
    value: ({ id }) => id,
    show: ({ id }) => (
      <>
        <NodeCheckbox id={id} />
        <a href={nodeLink(id)}>{id}</a>
      </>
    ),
  },
  {
    name: "State",
    value: ({ id, state }) => (state === "healthy" && drained.value.has(id) ? "drained" : stateText(state)),
    show: ({ id, state }) => (
      <>
        <State state={state} />
        {drained.value.has(id) && (summary.value?.down?.includes(id) ? ", down in Slurm" : ", drained")}
        {schedulable.value.has(id) && !drained.value.has(id) && ", not drained"}
      </>
    ),
    choice: true,
  },
  {
    name: "Faults",
    isText: true,
    value: ({ fault, pending }) => fault?.summary ?? pending ?? "",
    show: ({ fault, pending }) =>
      fault === null ? (
        <span class="dim">{pending}</span>
      ) : (
        <>
          <Sign tone={fault.severity === "info" ? "unknown" : fault.severity} /> {fault.summary}
        </>
      ),
  },
  {
    name: "GPUs",
    value: healthyGpus,
    show: (node) => {
      const healthy = healthyGpus(node);
      return healthy === null ? "unknown" : `${healthy} of ${node.gpus?.length} healthy`;
    },
  },
  {
    name: "Utilization",
    value: (node) => mean(values(node, 0)),
    show: (node) => withUnit(mean(values(node, 0)), "%"),
  },
  {
    name: "Max GPU temp",
    value: (node) => highest(values(node, 1)),
    show: (node) => withUnit(highest(values(node, 1)), "°C"),
  },
  {
    name: "Jobs",
    value: ({ jobs }) => jobs.join(", "),
    show: ({ jobs }) => jobs.map((job) => <div key={job}>{job}</div>),
  },
  {
    name: "Labels",
    isText: true,
    value: (node) => labelTexts(node).join(" "),
  },
];

const filters: readonly Filter<LiveNode>[] = [
  {
    name: "Scheduling",
    options: ["drained", "not drained"],
    values: ({ id }) => [drained.value.has(id) ? "drained" : "not drained"],
  },
  { name: "Label", values: labelTexts },
];

function labelTexts({ labels }: LiveNode): readonly string[] {
  return Object.entries(labels).map((label) => label.join("="));
}

export function NodesPage(): JSX.Element {
  fleetChange.value;
  useTitle("Nodes");
  const answer = useAnswer<NodeList>("v1/nodes?by=all", 10);
  const groups = answer.value?.groups;
  const { problem } = answer;
  const inventory = useMemo((): Filter<LiveNode> => {
    const pairs = (groups ?? []).flatMap((group) => group.nodes.map((id) => ({ id, group })));
    const byNode = Map.groupBy(pairs, ({ id }) => id);
    return {
      name: "Inventory",
      options: [...new Set(groups?.flatMap(inventoryKeys))],
      values: ({ id }) => byNode.get(id)?.flatMap(({ group }) => inventoryKeys(group)) ?? [],
    };
  }, [groups]);
  return (
    <section class="card">
      <h1 class="title">Nodes</h1>
      <Inventory groups={groups ?? []} problem={problem} />
      {view.value.query.inventory && !groups ? (
        problem === "" && <p class="dim">Loading…</p>
      ) : (
        <Table
          label="nodes"
          columns={columns}
          rows={[...fleet.values()].sort(byNodeSeverity)}
          filters={[...filters, inventory]}
          toolbar={(rows) => <BulkActions ids={rows.map(({ id }) => id)} />}
          keyOf={({ id }) => id}
          empty="No agents have connected yet."
        />
      )}
    </section>
  );
}

/** Null while no GPU gives an answer. */
function healthyGpus({ gpus }: LiveNode): number | null {
  if (gpus === null || (gpus.length > 0 && gpus.every((gpu) => gpu[4] === "unknown"))) return null;
  return gpus.filter((gpu) => gpu[4] === "ok").length;
}
