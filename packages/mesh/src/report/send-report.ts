import { deflateRawSync } from "node:zlib";
import { type Link, maxInflatedBytes } from "@ringrift/mesh-link/internal";
import type { NodeReport } from "@ringrift/protocol";
import { encodeFrame, maxFrameBytes, maxReadingsPerCheck, packReport } from "@ringrift/protocol/internal";
import { type FrameRoom, reportParts } from "./report-parts.ts";

/** Room for what each frame says besides: the node, its program and the time. */
const envelopeBytes = 1024;
const packedRoom: FrameRoom = {
  bytes: maxInflatedBytes - envelopeBytes,
  readingsPerCheck: maxReadingsPerCheck,
};
/** A report in parts takes up to so many numbers, so the next one of its node must leave them free. */
export const numbersPerReport = 64;

export type ReportPeer = Pick<Link, "sendMessage">;

/** The report of one node; `message` where another node sent it. */
export interface SentReport {
  readonly nodeId: string;
  readonly report: NodeReport;
  readonly message?: string | Buffer | undefined;
}

/**
 * Sends a report to each peer, in parts if it is too large for one frame.
 *
 * @returns the names of facts and checks that were truncated
 */
export function sendReport(
  links: readonly ReportPeer[],
  { nodeId, report, message }: SentReport,
): readonly string[] {
  const whole = message ?? packedWhole(nodeId, report);
  if (whole !== null) {
    sendMessage(links, whole);
    return [];
  }
  const { parts, cut } = reportParts(report, packedRoom);
  for (const part of parts) sendMessage(links, deflateRawSync(encodeFrame(packReport(nodeId, part))));
  return cut;
}

/** Null for a report that may need parts. To measure its pieces costs more than to pack it. */
export function packedWhole(nodeId: string, report: NodeReport): Buffer | null {
  if (report.checks.some(({ readings }) => readings.length > maxReadingsPerCheck)) return null;
  const text = encodeFrame(packReport(nodeId, report));
  return text.length <= maxFrameBytes ? deflateRawSync(text) : null;
}

function sendMessage(links: readonly ReportPeer[], message: string | Buffer): void {
  for (const link of links) link.sendMessage("report", message);
}
