import { encodeFrame, packReport } from "@ringrift/protocol/internal";
import { expect, it } from "vitest";
import { reportedNode } from "./packed-frame.ts";

it("finds the node of a packed report without parsing it", () => {
  const report = { full: true, seq: 1, sentAt: 1, version: "", startedAt: 1, checks: [] };
  expect(reportedNode(encodeFrame(packReport("gpu-1", report)))).toBe("gpu-1");
  expect(reportedNode(encodeFrame({ type: "refused", nodeId: "gpu-1" }))).toBeUndefined();
});
