import { deflateRawSync } from "node:zlib";
import { type Link, maxInflatedBytes, readsPacked } from "@ringrift/mesh-link/internal";
import {
  encodeFrame,
  maxFrameBytes,
  maxReadingsPerCheck,
  type NodeReport,
  packReport,
} from "@ringrift/protocol";
import { type FrameRoom, reportParts } from "./report-parts.ts";

/** Room for what each frame says besides: the node, its program and the time. */
const envelopeBytes = 1024;
const packedRoom: FrameRoom = {
  bytes: maxInflatedBytes - envelopeBytes,
  readingsPerCheck: maxReadingsPerCheck,
};
/** Of peers that do not read packed reports. */
const plainRoom: FrameRoom = { bytes: maxFrameBytes - envelopeBytes, readingsPerCheck: 2000 };
/** A report in parts takes up to so many numbers, so the next one of its node must leave them free. */
export const numbersPerReport = 64;

export type ReportPeer = Pick<Link, "peer" | "sendMessage">;

/** The report of one node; `message` where another node sent it. */
export interface SentReport {
  readonly nodeId: string;
  readonly report: NodeReport;
  readonly message?: string | Buffer | undefined;
}

/**
 * Sends a report to each peer in the form that it reads.
 *
 * @returns the names of facts and checks that some peer gets only in part
 */
export function sendReport(
  links: readonly ReportPeer[],
  { nodeId, report, message }: SentReport,
): readonly string[] {
  const cut = new Set<string>();
  const sendTo = (
    peers: readonly ReportPeer[],
    room: FrameRoom,
    encode: (part: NodeReport) => string | Buffer,
  ): void => {
    if (peers.length === 0) return;
    const inParts = reportParts(report, room);
    for (const name of inParts.cut) cut.add(name);
    for (const part of inParts.parts) sendMessage(peers, encode(part));
  };
  const newer = links.filter(({ peer }) => readsPacked(peer));
  const whole = message ?? (newer.length === 0 ? null : packedWhole(nodeId, report));
  if (whole !== null) sendMessage(newer, whole);
  else sendTo(newer, packedRoom, (part) => deflateRawSync(encodeFrame(packReport(nodeId, part))));
  sendTo(
    links.filter(({ peer }) => !readsPacked(peer)),
    plainRoom,
    (part) => encodeFrame({ type: "report", nodeId, report: part }),
  );
  return [...cut];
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
