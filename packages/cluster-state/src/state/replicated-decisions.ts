// core: pure

import type { OperatorDecisions } from "@ringrift/decisions/internal";
import { readDecisions } from "@ringrift/decisions/internal";
import type { AgreedView } from "@ringrift/mesh";
import { RingRiftError } from "@ringrift/protocol";

/**
 * The operator decisions that this process uses: the newest that a majority of servers hold. Until it
 * receives those, it uses the copy on its disk.
 */
export class ReplicatedDecisions {
  #stamp: readonly [number, number] = [0, 0];
  /** Whether a majority of servers has confirmed the decisions since this process started. */
  confirmed: boolean = false;
  #isLatestConfirmed = false;
  /** Why the newest decisions are unreadable, in which case the previous ones apply; otherwise null. */
  fault: string | null = null;
  /** The decisions in their serialized, replicated form. */
  text: string = "";
  /** The newest readable decisions. */
  decisions: OperatorDecisions = readDecisions("");
  /** A newer value that this server has stored, but that it does not know to be on a majority. */
  unconfirmed: OperatorDecisions | null = null;

  /** False while newer decisions may exist: the latest value is unconfirmed or unreadable. */
  get areCurrent(): boolean {
    return this.#isLatestConfirmed && this.fault === null;
  }

  /** @returns false if nothing changed */
  take(agreed: AgreedView): boolean {
    this.#isLatestConfirmed = agreed.confirmed;
    const stamp = numbers(agreed.stamp);
    const lead = stamp[0] - this.#stamp[0] || stamp[1] - this.#stamp[1];
    if (lead < 0) return false;
    // An unconfirmed write can still be lost.
    const isPending = !agreed.confirmed && this.confirmed;
    this.unconfirmed = isPending && lead > 0 ? readable(agreed.value) : null;
    if (isPending) return false;
    try {
      this.decisions = readDecisions(agreed.value);
      this.text = agreed.value;
      this.fault = null;
      return true;
    } catch (error) {
      if (!(error instanceof RingRiftError)) throw error;
      this.fault = `${error.message} ${error.nextStep ?? ""}`.trim();
      return false;
    } finally {
      this.#stamp = stamp;
      this.confirmed = agreed.confirmed;
    }
  }
}

function readable(value: string): OperatorDecisions | null {
  try {
    return readDecisions(value);
  } catch (error) {
    if (error instanceof RingRiftError) return null;
    throw error;
  }
}

function numbers(stamp: string): readonly [number, number] {
  const [term = 0, version = 0] = stamp.split(".").map(Number);
  return [term, version];
}
