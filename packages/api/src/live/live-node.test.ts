import { byNodeSeverity } from "@ringrift/presentation/internal";
import { createFault } from "@ringrift/protocol";
import { node } from "@ringrift/protocol/test-kit";
import { expect, it } from "vitest";
import { liveNode } from "./live-node.ts";

const hang = createFault("check_gave_no_result", "check:gpu", "nvidia-smi hangs", { severity: "info" });
const faults = [{ ...hang, ageSeconds: 5 }];

it("explains a degraded node by its pending fault", () => {
  expect(liveNode(node({ state: "degraded", faults }))).toMatchObject({
    fault: null,
    pending: "nvidia-smi hangs (pending)",
  });
  expect(liveNode(node({ state: "healthy", faults }))).not.toHaveProperty("pending");
});

it("sorts the node table by severity, then by name", () => {
  const rows = [
    node({ id: "gpu-10" }),
    node({ id: "gpu-2" }),
    node({ id: "gpu-4", state: "degraded", faults }),
    node({ id: "gpu-9", state: "evicted" }),
    node({ id: "gpu-8", state: "unhealthy" }),
  ].map(liveNode);
  expect(rows.sort(byNodeSeverity).map(({ id }) => id)).toEqual([
    "gpu-8",
    "gpu-9",
    "gpu-4",
    "gpu-2",
    "gpu-10",
  ]);
});
