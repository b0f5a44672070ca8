// core: pure
import type { HealthCheckOrchestrator } from "@ringrift/node-state/internal";
import { csvCells, csvLine, inventoryValues } from "@ringrift/presentation/internal";
import type { NodeHealth } from "@ringrift/protocol";
import { gpuIdentities } from "@ringrift/protocol/internal";

const heading =
  "node,rack,node_state,gpu,bus_id,gpu_state,serial,uuid,model,vbios,driver,kernel,firmware,agent\r\n";

/** One row per GPU. A node whose GPUs are unknown has one row without a GPU, so that the gap is visible. */
export function* gpuCsv(
  nodes: readonly NodeHealth[],
  hardware: HealthCheckOrchestrator["hardware"],
): Generator<string> {
  yield heading;
  for (const node of nodes.filter(({ role }) => role === "agent")) {
    const { driver, kernel, firmware, agent } = hardware.inventoryOf(node);
    const first = csvCells([node.id, node.labels.rack ?? null, node.state]);
    const last = csvLine(
      [driver, kernel, firmware, agent].map((entries) => inventoryValues(entries).join(" ")),
    );
    const gpus = hardware.gpusOf(node.id);
    const rows =
      gpus &&
      gpuIdentities(gpus).map(({ index, busId, serial, uuid, model }) => {
        const isSame = (gpu: { readonly busId: string }): boolean => gpu.busId === busId;
        return [index, busId, node.gpus?.find(isSame)?.state, serial, uuid, model, gpus.find(isSame)?.vbios];
      });
    for (const row of rows ?? [Array(7).fill(null)])
      yield `${first},${csvCells(row.map((cell) => cell ?? "unknown"))},${last}`;
  }
}
