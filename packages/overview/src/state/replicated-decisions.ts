// core: pure
import type { AgreedView } from "@ringrift/mesh";
import { type OperatorDecisions, readDecisions } from "@ringrift/orchestrator";
import { RingRiftError } from "@ringrift/protocol";

/**
 * The operator decisions that this process uses: the newest that most servers hold. Until it gets
 * those, it uses the ones on its disk.
 */
export class ReplicatedDecisions {
  #stamp: readonly [number, number] = [0, 0];
  #confirmed = false;
  #isLatestConfirmed = false;
  #fault: string | null = null;
  #text = "";
  #decisions = readDecisions("");
  #unconfirmed: OperatorDecisions | null = null;

  /** The newest ones that can be read. */
  get decisions(): OperatorDecisions {
    return this.#decisions;
  }

  /** A newer value that this server has stored, but that it does not know to be on a majority. */
  get unconfirmed(): OperatorDecisions | null {
    return this.#unconfirmed;
  }

  /** The same as the servers agree on them. */
  get text(): string {
    return this.#text;
  }

  /** Whether most servers have confirmed them since the start of this process. */
  get confirmed(): boolean {
    return this.#confirmed;
  }

  /** False while newer decisions may exist: the latest value is unconfirmed or unreadable. */
  get areCurrent(): boolean {
    return this.#isLatestConfirmed && this.#fault === null;
  }

  /**
   * Why the newest decisions could not be read, so that the earlier ones count; null while they
   * could.
   */
  get fault(): string | null {
    return this.#fault;
  }

  /** @returns false where nothing changed */
  take(agreed: AgreedView): boolean {
    this.#isLatestConfirmed = agreed.confirmed;
    const stamp = numbers(agreed.stamp);
    const lead = stamp[0] - this.#stamp[0] || stamp[1] - this.#stamp[1];
    if (lead < 0) return false;
    // A write that has just begun can still be lost.
    const isPending = !agreed.confirmed && this.#confirmed;
    this.#unconfirmed = isPending && lead > 0 ? readable(agreed.value) : null;
    if (isPending) return false;
    try {
      this.#decisions = readDecisions(agreed.value);
      this.#text = agreed.value;
      this.#fault = null;
      return true;
    } catch (error) {
      if (!(error instanceof RingRiftError)) throw error;
      this.#fault = `${error.message} ${error.nextStep ?? ""}`.trim();
      return false;
    } finally {
      this.#stamp = stamp;
      this.#confirmed = agreed.confirmed;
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
