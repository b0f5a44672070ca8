import { RingRiftError } from "./errors.ts";

/** A repair was refused because someone else holds the node. */
export class NodeHeldError extends RingRiftError {
  /** The ID with which a request overrides this hold. */
  readonly hold: string;

  constructor(message: string, hold: string, nextStep: string) {
    super(message, { code: "NODE_HELD", nextStep });
    this.hold = hold;
  }
}
