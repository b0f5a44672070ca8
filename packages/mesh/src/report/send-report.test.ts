import { maxInflatedBytes } from "@ringrift/mesh-link/internal";
import { inflateFrame } from "@ringrift/mesh-link/test-kit";
import {
  type CheckReport,
  decodeFrame,
  isRefused,
  maxFrameBytes,
  type NodeReport,
  type PeerIdentity,
  unpackReport,
} from "@ringrift/protocol";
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

function peer(version: number): ReportPeer & { readonly messages: (string | Buffer)[] } {
  const messages: (string | Buffer)[] = [];
  return {
    messages,
    peer: { version } as PeerIdentity,
    sendMessage: (_kind, message) => messages.push(message) > 0,
  };
}

/** The reports in the messages of a peer, as it reads them. */
function sentTo({ messages }: ReturnType<typeof peer>): NodeReport[] {
  return messages.flatMap((message) => {
    const frame =
      typeof message === "string"
        ? decodeFrame(message)
        : decodeFrame(inflateFrame(message) ?? "", maxInflatedBytes);
    if (isRefused(frame)) throw new Error(frame.detail);
    if (frame.type === "packed_report") return [unpackReport(frame)];
    return frame.type === "report" ? [frame.report] : [];
  });
}

describe("the report of a host with 16 GPUs", () => {
  const whole = report([gpuCheck(16)]);

  it("is one short message for a newer peer, which unpacks what was sent", () => {
    const newer = peer(3);
    expect(sendReport([newer], { nodeId: "gpu-1", report: whole })).toEqual([]);
    expect(newer.messages).toHaveLength(1);
    const [message = ""] = newer.messages;
    expect(message.length).toBeLessThan(20_000);
    expect(sentTo(newer)).toEqual([whole]);
  });

  it("comes in parts that an older peer reads, and names what those leave out", () => {
    const older = peer(2);
    const cut = sendReport([older], { nodeId: "gpu-1", report: report([gpuCheck(8), gpuCheck(16)]) });
    expect(cut).toEqual(["gpu"]);
    const parts = sentTo(older);
    expect(parts.map(({ full, seq }) => [full, seq])).toEqual([
      [true, 128],
      [false, 129],
    ]);
    expect(parts[0]?.checks).toEqual([gpuCheck(8)]);
    expect(parts[1]?.checks[0]?.readings).toEqual(gpuCheck(16).readings.slice(0, 976));
  });

  it("never has more readings or bytes for an older peer than that takes", () => {
    const older = peer(2);
    const short = { name: "a", labels: {}, source: "", observedAt: 1, value: 1 };
    const many = { ...gpuCheck(0), readings: Array.from({ length: 2_001 }, () => short) };
    const long = { ...gpuCheck(0), check: "long", details: { text: "x".repeat(maxFrameBytes - 500) } };
    expect(sendReport([older], { nodeId: "gpu-1", report: report([many, long]) })).toEqual(["gpu", "long"]);
    expect(sentTo(older).flatMap(({ checks }) => checks.map(({ readings }) => readings.length))).toEqual([
      2_000, 0,
    ]);
  });

  it("goes on to newer peers as it came", () => {
    const [newer, older] = [peer(3), peer(2)];
    const message = Buffer.from("as it came");
    sendReport([newer, older], { nodeId: "gpu-1", report: report([]), message });
    expect(newer.messages).toEqual([message]);
    expect(sentTo(older)).toEqual([report([])]);
  });
});
