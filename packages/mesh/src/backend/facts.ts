// core: pure
import type { ServerAddress } from "@ringrift/mesh-link";
import type { ElectorProblem } from "../elector.ts";
import { type ClusterState, type Commitment, isSameCluster, type Peer } from "./cluster-state.ts";

/** What a waiting server knows about itself and the other servers. */
export interface Facts {
  readonly self: string;
  /** The `servers` setting. */
  readonly configured: readonly ServerAddress[];
  /** Null with an empty data directory, and if an older version last ran with etcd. */
  readonly state: ClusterState | null;
  readonly commitment: Commitment | null;
  readonly peers: readonly Peer[];
  /** A term above all earlier ones, from the wall clock. */
  readonly clockTerm: number;
  readonly nameOf: (voter: string) => string;
}

export type Hold =
  /** Without a problem, the wait is expected to end within moments. */
  | { readonly type: "wait"; readonly problem?: ElectorProblem }
  | { readonly type: "commit"; readonly era: number };

export function wait(summary: string, action: string): Hold {
  return { type: "wait", problem: { summary, action } };
}

export function namesOf({ nameOf }: Pick<Facts, "nameOf">, voters: readonly string[]): string {
  return voters.map(nameOf).join(", ");
}

export function peersOfCluster({ peers }: Facts, { list }: ClusterState): readonly Peer[] {
  return peers.filter(({ state }) => state !== null && isSameCluster(state.list, list));
}
