import { inflateRawSync } from "node:zlib";
import type { PeerIdentity } from "@ringrift/protocol";

/** From this version of frames on, peers read binary messages with a deflated frame. */
const firstVersionWithPackedFrames = 3;
/** Longest frame of a binary message as text: ten times the report of a host with 16 GPUs. */
export const maxInflatedBytes = 2 * 1024 * 1024;

/**
 * No deflated data begins with this byte. It begins a message that has a frame as one line of text,
 * and then bytes that the link passes on unread.
 */
export const attachmentMark = 0xff;

export function readsPacked({ version }: Pick<PeerIdentity, "version">): boolean {
  return version >= firstVersionWithPackedFrames;
}

/** The text of a frame; null where it is none, or too long. */
export function inflateFrame(message: Buffer): string | null {
  if (message[0] === attachmentMark) return message.toString("utf8", 1, message.indexOf("\n"));
  try {
    return inflateRawSync(message, { maxOutputLength: maxInflatedBytes }).toString("utf8");
  } catch {
    return null;
  }
}
