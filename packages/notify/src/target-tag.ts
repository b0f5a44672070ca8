import { createHash } from "node:crypto";
import type { ReceiverSettings } from "@ringrift/protocol";
import { readEmailTarget } from "./receivers/email/email-target.ts";

/** Enough to notice a change, and too few to recover the target. */
const tagDigits = 6;

/** Identifies where a receiver's notifications go. A new password is not a new destination. */
export function targetTag({ type, target }: Pick<ReceiverSettings, "type" | "target">): string {
  const hash = createHash("sha256").update(`${type} ${destinationOf(target)}`);
  return hash.digest("hex").slice(0, tagDigits);
}

function destinationOf(target: string): string {
  const url = URL.parse(target);
  if (url === null) return target;
  url.password = "";
  // The dashboard rewrites an SMTP URL at every edit.
  return url.protocol.startsWith("smtp")
    ? `${url.hostname} ${readEmailTarget(url.href).to.trim()}`
    : url.href;
}
