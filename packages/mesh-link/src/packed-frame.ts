import { inflateRawSync } from "node:zlib";

/** Longest frame of a binary message as text: ten times the report of a host with 16 GPUs. */
export const maxInflatedBytes = 2 * 1024 * 1024;

/**
 * No deflated data begins with this byte. It begins a message that has a frame as one line of text,
 * and then bytes that the link passes on unread.
 */
export const attachmentMark = 0xff;

/** The node that a packed report names first, without parsing or validating it; undefined for other frames. */
export function reportedNode(text: string): string | undefined {
  return /^\{"type":"packed_report","nodeId":"([^"\\]{1,128})"/.exec(text)?.[1];
}

/** The text of a frame; null where it is none, or too long. */
export function inflateFrame(message: Buffer): string | null {
  if (message[0] === attachmentMark) return message.toString("utf8", 1, message.indexOf("\n"));
  try {
    // Most reports are much smaller than the default chunk, which is allocated for each call.
    const chunkSize = Math.min(64 + 6 * message.length, 64 * 1024);
    return inflateRawSync(message, { chunkSize, maxOutputLength: maxInflatedBytes }).toString("utf8");
  } catch {
    return null;
  }
}
