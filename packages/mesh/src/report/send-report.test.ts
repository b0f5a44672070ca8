import { maxInflatedBytes } from "@ringrift/mesh-link/internal";
import { inflateFrame } from "@ringrift/mesh-link/test-kit";
import type { CheckReport, NodeReport } from "@ringrift/protocol";
import { decodeFrame, isRefused, unpackReport } from "@ringrift/protocol/internal";
import { describe, expect, it } from "vitest";
import { type ReportPeer, sendReport } from "./send-report.ts";

/** As the check of a host with so many GPUs and 18 links each: 122 readings for each GPU. */
function gpuCheck(gpus: number): CheckReport {
  const uuid = (gpu: number): string => `GPU-00000000-0000-0000-0000-${String(gpu).padStart(12, "0")}`;
  return {
    check: "gpu",
    state: "healthy",
    reason: "",
    details: { driverVersion: "580.1" },
    readings: Array.from({ length: gpus * 122 }, (_, index) => ({
      name: `gpu_reading_${index % 122}`,
      labels: { gpu: String(Math.floor(index / 122)), uuid: uuid(Math.floor(index / 122)) },
      source: "nvidia-smi -q -x, /sys/bus/pci/devices and /proc/driver/nvidia",
      observedAt: 1_800_000_000.123,
      ...(index % 61 === 0 ? { value: null, absence: "not_applicable" as const } : { value: index * 1.7 }),
    })),
    observedAt: 1_800_000_000.123,
    durationSeconds: 1,
  };
}

const report = (checks: readonly CheckReport[]): NodeReport => ({
  full: true,
  seq: 128,
  sentAt: 1_800_000_000,
  version: "1",
  startedAt: 1_700_000_000,
  state: "healthy",
  checks,
});

function peer(): ReportPeer & { readonly messages: (string | Buffer)[] } {
  const messages: (string | Buffer)[] = [];
  return {
    messages,
    sendMessage: (_kind, message) => messages.push(message) > 0,
  };
}

/** The reports in the messages of a peer, as it reads them. */
function sentTo({ messages }: ReturnType<typeof peer>): NodeReport[] {
  return messages.flatMap((message) => {
    const frame = decodeFrame(inflateFrame(Buffer.from(message)) ?? "", maxInflatedBytes);
    if (isRefused(frame)) throw new Error(frame.detail);
    return frame.type === "packed_report" ? [unpackReport(frame)] : [];
  });
}

describe("the report of a host with 16 GPUs", () => {
  const whole = report([gpuCheck(16)]);

  it("is one short message", () => {
    const server = peer();
    expect(sendReport([server], { nodeId: "gpu-1", report: whole })).toEqual([]);
    expect(server.messages).toHaveLength(1);
    const [message = ""] = server.messages;
    expect(message.length).toBeLessThan(20_000);
    expect(sentTo(server)).toEqual([whole]);
  });

  it("is sent in parts if it exceeds a frame, and names the truncated checks", () => {
    const server = peer();
    const long = (check: string, share: number): CheckReport => ({
      ...gpuCheck(0),
      check,
      details: { text: "x".repeat(maxInflatedBytes * share) },
    });
    const checks = [long("a", 0.75), long("b", 0.75), long("c", 1)];
    expect(sendReport([server], { nodeId: "gpu-1", report: report(checks) })).toEqual(["c"]);
    expect(sentTo(server).map(({ full, seq }) => [full, seq])).toEqual([
      [true, 128],
      [false, 129],
    ]);
    expect(sentTo(server).flatMap((part) => part.checks.map(({ check }) => check))).toEqual(["a", "b", "c"]);
  });

  it("is relayed as it arrived", () => {
    const server = peer();
    const message = Buffer.from("as it came");
    sendReport([server], { nodeId: "gpu-1", report: report([]), message });
    expect(server.messages).toEqual([message]);
  });
});
