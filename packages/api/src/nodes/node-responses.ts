import { composeGpus, composeResources } from "@ringrift/cluster-monitor";
import { adviceState, type ClusterStore, shownRepairs } from "@ringrift/cluster-state/internal";
import type { Lazy } from "@ringrift/endpoints/internal";
import { planAdvice } from "@ringrift/presentation/internal";
import type { ClusterHealthSummary, GpuList, NodeHealth, NodeList, ResourceList } from "@ringrift/protocol";
import { jobText, joinGpuFaults, type NodeDetail } from "@ringrift/protocol/internal";
import { withAlertedFaults } from "../alerted-faults.ts";
import { isSilent } from "../live/live-node.ts";
import { statusNode } from "../status/status.ts";
import { gpuCsv } from "./gpu-csv.ts";
import { type NodeSelection, selectedIds } from "./node-selection.ts";

export interface NodeResponses {
  nodes(selection?: NodeSelection): NodeList["nodes"];
  summary(): ClusterHealthSummary;
  node(id: string): NodeHealth | null;
  /** @internal */
  nodeDetail(id: string): NodeDetail | null;
  /** @internal */
  gpuCsv(selection?: NodeSelection): Iterable<string>;
  /** @internal */
  gpus(): Lazy<GpuList>;
  /** The nodes' capacity and utilization. */
  resources(): ResourceList;
}

export function createNodeResponses(store: ClusterStore): NodeResponses {
  const { orchestrator, leaderState, operators, nowSeconds, wallSeconds } = store;
  const { hardware } = orchestrator;
  const times = () => ({ nowSeconds: nowSeconds(), wallSeconds: wallSeconds() });
  const selected = (selection?: NodeSelection): readonly NodeHealth[] =>
    store.nodes(selectedIds(store.index(), selection));

  function node(id: string, alerts = store.listedAlerts()): NodeHealth | null {
    const [found] = withAlertedFaults(store.nodes([id]), alerts, wallSeconds());
    if (found === undefined) return null;
    const aheadSeconds = wallSeconds() - nowSeconds();
    const checks = found.checks.map((check) => ({ ...check, observedAt: check.observedAt + aheadSeconds }));
    const { unmonitored: _, ...sent } = found;
    return { ...sent, checks };
  }

  return {
    nodes: (selection) =>
      withAlertedFaults(selected(selection), store.listedAlerts(), wallSeconds()).map((each) => {
        const row = Object.assign(statusNode(each), { rack: each.labels.rack });
        if (each.role !== "agent" || each.retired !== null) return row;
        const jobs = isSilent(each) ? null : (each.jobs?.map(jobText) ?? null);
        return Object.assign(row, { jobs, inventory: hardware.inventoryOf(each) });
      }),
    summary: () => store.summary(),
    node: (id) => node(id),
    nodeDetail: (id) => {
      const alerts = store.listedAlerts();
      const found = node(id, alerts);
      if (found === null) return null;
      const { recovery } = leaderState;
      const isOwn = (each: { readonly node: string }): boolean => each.node === id;
      return {
        schema: "ringrift.node/1",
        node: found,
        inventory: found.role === "agent" ? hardware.inventoryOf(found) : undefined,
        drain: recovery.drains.find(isOwn) ?? null,
        repair: shownRepairs(recovery, operators.decisions, wallSeconds()).find(isOwn),
        schedulable: recovery.schedulable?.filter(isOwn),
        remedies: recovery.remedies,
        advice: joinGpuFaults(found.faults, found.gpus?.length ?? null).map((fault) => ({
          kind: fault.kind,
          subject: fault.subject,
          steps: planAdvice(fault, [id], adviceState(store, alerts)),
        })),
      };
    },
    gpuCsv: (selection) => gpuCsv(selected(selection), hardware),
    gpus: () => {
      const [nodes, at] = [store.ownNodes(), times()];
      const unknown = composeGpus(
        nodes.filter(({ gpus }) => gpus === null),
        at,
      );
      return { ...unknown, gpus: nodes.values().flatMap((each) => composeGpus([each], at).gpus) };
    },
    resources: () => {
      const nodes = store.nodes();
      const drained = new Set(leaderState.recovery.drains.map((drain) => drain.node));
      return composeResources({
        nodes,
        drained,
        running: store.jobs.snapshot().runningOn(nodes),
        ...times(),
      });
    },
  };
}
