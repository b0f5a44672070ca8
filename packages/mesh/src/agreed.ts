// core: pure

import { MeshError } from "@ringrift/mesh-link";
import { maxAgreedLength, maxProposalLength } from "@ringrift/protocol/internal";

/** What the servers have agreed on, as this server knows it. */
export interface AgreedView {
  /** At most 32 Ki UTF-16 units; empty before the first proposal. */
  readonly value: string;
  /** Stamp of its writing, two whole numbers and a dot; "0.0": never written. While a server runs it never falls. */
  readonly stamp: string;
  /**
   * False while the value may be outdated: it comes only from the disk, or the leader has not confirmed yet that a majority has
   * it, or no leader is known. With etcd: while etcd does not answer.
   */
  readonly confirmed: boolean;
}

export const noAgreedValue: AgreedView = { value: "", stamp: "0.0", confirmed: false };

/** @throws MeshError `AGREED_TOO_LONG`, `BAD_AGREED_VALUE` */
export function checkAgreed(value: string): void {
  check("The resulting replicated state", value, maxAgreedLength);
}

/** @throws MeshError `AGREED_TOO_LONG`, `BAD_AGREED_VALUE` */
export function checkProposal(proposal: string): void {
  check("The proposal", proposal, maxProposalLength);
}

function check(what: string, text: string, longest: number): void {
  if (text.length > longest)
    throw new MeshError(`${what} is ${text.length} characters long; the limit is ${longest}.`, {
      code: "AGREED_TOO_LONG",
      nextStep: "Remove entries that are no longer needed, or shorten the text.",
    });
  // Half a surrogate pair would come back from UTF-8 as another character.
  if (!text.isWellFormed())
    throw new MeshError(`${what} is not well-formed Unicode.`, {
      code: "BAD_AGREED_VALUE",
      nextStep: "Remove the unpaired surrogate.",
    });
}
