// core: pure
import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { csvLine, inventoryValues } from "@ringrift/presentation/internal";
import type { NodeHealth } from "@ringrift/protocol";
import { gpuIdentities, naturalOrder } from "@ringrift/protocol/internal";

const heading =
  "node,rack,node_state,gpu,bus_id,gpu_state,serial,uuid,model,vbios,driver,kernel,firmware,agent\r\n";

/** One row per GPU. A node whose GPUs are unknown has one row without a GPU, so that the gap is visible. */
export function gpuCsv(nodes: readonly NodeHealth[], hardware: HealthCheckOrchestrator["hardware"]): string {
  const agents = nodes.filter(({ role }) => role === "agent").sort((a, b) => naturalOrder(a.id, b.id));
  const rows = agents.flatMap((node) => {
    const { driver, kernel, firmware, agent } = hardware.inventoryOf(node);
    const versions = [driver, kernel, firmware, agent].map((entries) => inventoryValues(entries).join(" "));
    const gpus = hardware.gpusOf(node.id);
    const stateOf = (busId: string): string =>
      node.gpus?.find((gpu) => gpu.busId === busId)?.state ?? "unknown";
    const cells =
      gpus &&
      gpuIdentities(gpus).map(({ index, busId, serial, uuid, model }) => {
        const vbios = gpus.find((gpu) => gpu.busId === busId)?.vbios;
        return [index, busId, stateOf(busId), serial, uuid, model, vbios];
      });
    return (cells ?? [Array(7).fill(null)]).map((gpu) =>
      csvLine([
        node.id,
        node.labels.rack ?? null,
        node.state,
        ...gpu.map((cell) => cell ?? "unknown"),
        ...versions,
      ]),
    );
  });
  return heading + rows.join("");
}
