import { now } from "@ringrift/health-server/test-kit";
import type { AlertRow } from "@ringrift/protocol";
import type { AlertList } from "@ringrift/protocol/internal";
import type { World } from "./world.ts";

/** Sends the request of `ringrift ack --label rack=RACK`, which lists the rack's alerts and its shared incidents. */
export async function acknowledgeRack({ operator, hosts }: World, rack: string): Promise<void> {
  const { alerts = [] } = (await operator.request<AlertList>("GET", "/v1/alerts")) ?? {};
  const isInRack = ({ node }: AlertRow): boolean =>
    hosts.some((host) => host.id === node && host.rack === rack);
  const membersOf = (incident: AlertRow): AlertRow[] =>
    alerts.filter(({ explainedBy }) => explainedBy === incident.id);
  const selected = alerts.filter((alert) =>
    alert.kind === "shared_fault"
      ? membersOf(alert).length > 0 && membersOf(alert).every(isInRack)
      : isInRack(alert),
  );
  const path = `/v1/alerts/${selected.map(({ id }) => id).join()}/ack`;
  if (selected.length === 0 || !(await operator.request("POST", path))) return;
  for (const alert of selected) {
    // The operator means the incident, unless only one of its nodes is in the rack.
    const incident = alerts.find(({ id, node }) => id === alert.explainedBy && node === null);
    const isShared =
      incident && (selected.includes(incident) || membersOf(incident).filter(isInRack).length > 1);
    const { node, kind } = isShared ? incident : alert;
    operator.acknowledgements.push({ node, kind, at: now() });
  }
}
