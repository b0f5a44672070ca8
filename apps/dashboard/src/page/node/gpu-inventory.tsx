import type { LiveNodePage } from "@ringrift/protocol";
import type { JSX } from "preact";
import { Table } from "../table.tsx";

export function GpuInventory({ page: { host, inventory = [] } }: { page: LiveNodePage }): JSX.Element | null {
  const rows = (host.gpus ?? []).map((gpu) => ({
    ...gpu,
    ...inventory.find(({ busId }) => busId === gpu.busId),
  }));
  return rows.length === 0 ? null : (
    <details class="card fold">
      <summary>
        <h2>GPU serial numbers and UUIDs</h2>
      </summary>
      <Table
        isPart
        label="GPU serial numbers"
        rows={rows}
        keyOf={({ busId }) => busId}
        empty=""
        columns={[
          { name: "GPU", value: ({ number, lostAt }) => `GPU ${number}${lostAt === null ? "" : " (lost)"}` },
          { name: "Bus ID", value: ({ busId }) => busId },
          { name: "Serial number", value: ({ serial }) => serial ?? "unknown" },
          { name: "UUID", value: ({ uuid }) => uuid || "unknown" },
        ]}
      />
    </details>
  );
}
