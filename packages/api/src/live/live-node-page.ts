// core: pure

import {
  joinIncidents,
  labelTexts,
  listConcerns,
  setupNote,
  unmonitoredSources,
} from "@ringrift/presentation/internal";
import type { JobRow, LiveNodePage, NodeHealth } from "@ringrift/protocol";
import { isDrill, isSharedFault, joinGpuFaults } from "@ringrift/protocol/internal";
import { namedChecks } from "../first-run/named-checks.ts";
import { type AlertCardInputs, alertCardOf } from "./alert-card.ts";
import { type ChartSource, liveJob } from "./live-home.ts";
import { liveHost, readingsOf } from "./live-host.ts";

/** The current state of a node, for its dashboard page. */
export function composeLiveNodePage(node: NodeHealth, parts: AlertCardInputs & ChartSource): LiveNodePage {
  const { id, role, daemons, version } = node;
  const { alerts, drains, wallSeconds } = parts;
  const faults = joinGpuFaults(node.faults, node.gpus?.length ?? null);
  const counting = faults.filter((fault) => fault.severity !== "info" && !isDrill(fault));
  const own = alerts.filter((alert) => alert.node === id || alert.node === null);
  const needs = counting.flatMap((fault) => {
    // With this state, a new fault is listed as well.
    const concerns = listConcerns(
      { nodes: [{ id, role, faults: [fault], state: "unhealthy" }], faults: [] },
      own,
    );
    const causes = joinIncidents(concerns, wallSeconds);
    return causes.map((cause) => ({
      ...alertCardOf(cause, { ...parts, node: () => ({ ...node, faults: [fault] }) }, parts),
      // A silence that is created on this page must not match other nodes.
      ...(isSharedFault(cause.fault) && { node: id }),
    }));
  });
  const remarks = faults.filter((fault) => !counting.includes(fault)).map(({ summary }) => summary);
  const driver = node.checks.find(({ check }) => check === "gpu")?.details.driverVersion;
  const isOwn = ({ nodes }: JobRow): boolean => nodes.some((on) => on.node === id && on.endedAt === null);
  return {
    schema: "ringrift.live-node/1",
    host: liveHost(node, wallSeconds),
    needs,
    reasons: faults.length === 0 ? [...node.reasons] : remarks,
    jobs: parts.jobs.filter(isOwn).map((job) => liveJob(job, parts)),
    facts: [
      ...labelTexts(node, " "),
      ...(typeof driver === "string" ? [`driver ${driver}`] : []),
      ...(version === "" ? [] : [`${role} ${version}`]),
    ],
    slowdownCelsius: slowdownCelsius(node),
    checks: namedChecks(node),
    setupNote: setupNote([unmonitoredSources(node.checks)]),
    daemons: [...daemons],
    drain: drains.find((drain) => drain.node === id) ?? null,
    schedulable: parts.schedulable?.filter((each) => each.node === id),
    isAgent: role === "agent",
    inventory: node.gpus?.map(({ busId, uuid, serial }) => ({ busId, uuid, serial })),
    maintenance: node.maintenance,
    repair: parts.repairs?.find((each) => each.node === id),
  };
}

/** Newer GPUs report only the margin to the throttling temperature. */
function slowdownCelsius(node: NodeHealth): number | null {
  const [limit, margin, now] = ["slowdown_celsius", "slowdown_margin_celsius", "celsius"].map(
    (name) => readingsOf(node, `gpu_temperature_${name}`)[0]?.value ?? null,
  );
  return limit ?? (typeof margin === "number" && typeof now === "number" ? now + margin : null);
}
