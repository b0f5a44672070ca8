import type { LiveNodePage } from "@ringrift/protocol";
import type { FaultHistory } from "@ringrift/protocol/internal";
import type { JSX } from "preact";
import { Table } from "../table.tsx";

export function GpuInventory({
  page: { host, inventory = [] },
  history,
}: {
  page: LiveNodePage;
  history: FaultHistory | null;
}): JSX.Element | null {
  const isLive = inventory.length > 0;
  const lastKnown = history?.gpus.filter(({ isInstalled }) => isInstalled) ?? [];
  const rows = isLive
    ? (host.gpus ?? []).map(({ busId, number, lostAt }) => {
        const { serial = null, uuid = null } = inventory.find((gpu) => gpu.busId === busId) ?? {};
        return { busId, serial, uuid, model: null, name: `GPU ${number}${lostAt === null ? "" : " (lost)"}` };
      })
    : lastKnown.map(({ busId, serial, uuid, model, index }) => ({
        busId,
        serial,
        uuid,
        model,
        name: `GPU ${index ?? busId}`,
      }));
  return rows.length === 0 ? null : (
    <details class="card fold">
      <summary>
        <h2>GPU serial numbers and UUIDs</h2>
        {!isLive && <span class="dim">last known, with driver {history?.driver ?? "unknown"}</span>}
      </summary>
      <Table
        isPart
        label="GPU serial numbers"
        rows={rows}
        keyOf={({ busId }) => busId}
        empty=""
        columns={[
          { name: "GPU", value: ({ name }) => name },
          { name: "Model", value: ({ model }) => model },
          { name: "Bus ID", value: ({ busId }) => busId },
          { name: "Serial number", value: ({ serial }) => serial ?? "unknown" },
          { name: "UUID", value: ({ uuid }) => uuid || "unknown" },
        ]}
      />
    </details>
  );
}
