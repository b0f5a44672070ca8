import { dirname } from "node:path";
import { hostFolder } from "@ringrift/probe-kit/test-kit";
import { expect, it } from "vitest";
import { withoutUnusedFabric } from "./fabric-mode.ts";
import type { SmiReport } from "./smi-parse.ts";

it.each([
  ["usr", "FABRIC_MODE=1", [null, "Completed"]],
  ["run/nvidia/driver/usr", "LOG_LEVEL=4\nFABRIC_MODE=2", [null, "Completed"]],
  ["usr", "# FABRIC_MODE=1\nFABRIC_MODE=0", ["In Progress", "Completed"]],
])("with %s saying %j, the states of the fabric are %j", async (folder, text, states) => {
  const host = hostFolder();
  host.write({ [`${folder}/share/nvidia/nvswitch/fabricmanager.cfg`]: text });
  const gpus = ["In Progress", "Completed"].map((state) => ({ fabric: { state } }));
  const report = await withoutUnusedFabric(
    { gpus } as unknown as SmiReport,
    dirname(host.procRoot),
    AbortSignal.timeout(60_000),
  );
  expect(report.gpus.map(({ fabric }) => fabric?.state ?? null)).toEqual(states);
});
