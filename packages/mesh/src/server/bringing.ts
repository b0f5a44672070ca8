import { RingRiftError, type ServerList } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { AgreedView } from "../agreed.ts";
import { type Brought, type BroughtValue, openBroughtValue } from "../elector/brought-value.ts";
import type { MeshOptions } from "../mesh.ts";

/** After these a proposal is made again. */
const passing: ReadonlySet<string> = new Set(["NO_LEADER", "NOT_AGREED", "AGREED_MOVED", "PROPOSALS_FULL"]);

/** Proposes what this server's value had before it came to this cluster, and the agreed value lacks. */
export class Bringing {
  readonly #options: MeshOptions;
  readonly #propose: (proposal: string) => Promise<unknown>;
  readonly #file: BroughtValue;
  /** Undefined until the file was read, null once nothing is left to do. */
  #value: Brought | null | undefined;
  #left: readonly string[] | null = null;
  #origin = "";
  #isBusy = false;

  constructor(options: MeshOptions, propose: (proposal: string) => Promise<unknown>) {
    this.#options = options;
    this.#propose = propose;
    this.#file = openBroughtValue(options.dataDir, (problem) => options.log("error", problem));
  }

  /** Makes the next proposal. Call it about ten times a second. */
  async tick(agreed: () => AgreedView, { origin, born }: ServerList): Promise<void> {
    if (origin !== this.#origin && !this.#isBusy) {
      // In another cluster the file may be new.
      this.#origin = origin;
      this.#value = undefined;
      this.#left = null;
    }
    if (this.#value === null || this.#isBusy || !agreed().confirmed) return;
    this.#isBusy = true;
    try {
      await this.#next(agreed().value, born);
    } catch (error) {
      // The file stays for the next start.
      this.#value = null;
      this.#options.log("error", "failed to merge this server's previous state into the replicated state", {
        error: errorText(error),
      });
    } finally {
      this.#isBusy = false;
    }
  }

  async #next(agreed: string, born: number): Promise<void> {
    this.#value ??= this.#file.read();
    if (this.#value === null) return;
    const { value, term = -1 } = this.#value;
    this.#left ??= term < born ? (this.#options.missingProposals?.(value, agreed) ?? []) : [];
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
      this.#options.log("error", "the servers rejected part of this server's previous state", {
        error: errorText(error),
      });
    }
    this.#left = later;
  }
}
