import type { ElectionMessage } from "@ringrift/protocol";
import type { Epoch } from "../src/core/epoch.ts";

/** What travels between simulated nodes. */
export type Packet =
  | { readonly kind: "election"; readonly message: ElectionMessage }
  /** The status of a server; it decides nothing. */
  | { readonly kind: "status"; readonly epoch: Epoch; readonly leaderId: string | null }
  /** From a leader to a receiver that acts on it. */
  | { readonly kind: "command"; readonly epoch: Epoch };
