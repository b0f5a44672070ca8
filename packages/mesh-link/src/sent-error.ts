import type { RingRiftError } from "@ringrift/protocol";
import type { SentError } from "@ringrift/protocol/internal";
import { MeshError } from "./mesh-error.ts";

const maxTextLength = 500;

/** An error as fields of a frame. */
export function toSentError({ code, message, nextStep }: RingRiftError): SentError {
  return {
    ok: false,
    code,
    message: message.slice(0, maxTextLength),
    nextStep: nextStep?.slice(0, maxTextLength) ?? null,
  };
}

export function readSentError({ code, message, nextStep }: SentError): MeshError {
  return new MeshError(message, { code, ...(nextStep === null ? {} : { nextStep }) });
}
