import { z } from "zod";
import type { Shape } from "../shape.ts";

export const nodeListRevisionSchema = z.object({
  /** The origin of the server list. Revisions of different clusters are not comparable. */
  origin: z.string().max(200),
  /** Increases whenever the leader forgets nodes; 0 before that. */
  number: z.int().min(0),
});
/** Identifies the removals that a server's node list reflects. */
export interface NodeListRevision extends Shape<typeof nodeListRevisionSchema> {}

/** The reason for forgetting each node, by node ID. */
export type Departures = ReadonlyMap<string, string>;

/** The agents that a server knows, including those that it has not heard from since it started. */
export interface NodeTable {
  revision(): NodeListRevision;
  ids(): readonly string[];
  has(id: string): boolean;
  /** @param departures Only on the leader that made the decision. */
  remove(ids: readonly string[], revision: NodeListRevision, departures?: Departures): void;
}
