import { RingRiftError } from "@ringrift/protocol";
import type { CompleteReceiver } from "./file-receivers.ts";

/** Takes every receiver with a URL. */
export const complete: CompleteReceiver = ({ type, target, ...given }) => {
  if (!target.startsWith("https://"))
    throw new RingRiftError("Invalid URL.", { code: "BAD_RECEIVER", nextStep: "Give a URL." });
  return {
    type,
    target,
    name: given.name ?? type,
    severity: given.severity ?? "warning",
    remindSeconds: given.remindSeconds ?? null,
    quiet: given.quiet ?? null,
    timeZone: given.timeZone ?? null,
    besideAlertmanager: given.besideAlertmanager ?? false,
  };
};
