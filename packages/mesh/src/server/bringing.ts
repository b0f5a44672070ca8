import { errorText, RingRiftError } from "@ringrift/protocol";
import type { AgreedView } from "../agreed.ts";
import { type BroughtValue, openBroughtValue } from "../elector/brought-value.ts";
import type { MeshOptions } from "../mesh.ts";

/** After these a proposal is made again. */
const passing: ReadonlySet<string> = new Set(["NO_LEADER", "NOT_AGREED", "AGREED_MOVED", "PROPOSALS_FULL"]);

/** Proposes what this server's value had when it was alone, and the agreed value lacks. */
export class Bringing {
  readonly #options: MeshOptions;
  readonly #propose: (proposal: string) => Promise<unknown>;
  readonly #file: BroughtValue;
  /** Undefined until the file was read, null once nothing is left to do. */
  #value: string | null | undefined;
  #left: readonly string[] | null = null;
  #isBusy = false;

  constructor(options: MeshOptions, propose: (proposal: string) => Promise<unknown>) {
    this.#options = options;
    this.#propose = propose;
    this.#file = openBroughtValue(options.dataDir, (problem) => options.log("error", problem));
  }

  /** Makes the next proposal. Call it about ten times a second. */
  async tick(agreed: () => AgreedView): Promise<void> {
    if (this.#value === null || this.#isBusy || !agreed().confirmed) return;
    this.#isBusy = true;
    try {
      await this.#next(agreed().value);
    } catch (error) {
      // The file stays for the next start.
      this.#value = null;
      this.#options.log("error", "what this server kept when it was alone could not be taken over", {
        error: errorText(error),
      });
    } finally {
      this.#isBusy = false;
    }
  }

  async #next(agreed: string): Promise<void> {
    this.#value ??= this.#file.read();
    if (this.#value === null) return;
    this.#left ??= this.#options.missingProposals?.(this.#value, agreed) ?? [];
    const [proposal, ...later] = this.#left;
    if (proposal === undefined) {
      this.#file.remove();
      this.#value = null;
      return;
    }
    try {
      await this.#propose(proposal);
    } catch (error) {
      if (error instanceof RingRiftError && passing.has(error.code)) return;
      this.#options.log("error", "the servers refused a part of what this server kept when it was alone", {
        error: errorText(error),
      });
    }
    this.#left = later;
  }
}
