import { randomBytes } from "node:crypto";
import { problemText } from "@ringrift/presentation/internal";
import type { Validation } from "@ringrift/protocol/internal";
import type { MaintenanceLinks } from "../validation/start-validation.ts";
import { type Dispatch, type FabricMember, FabricRun } from "./fabric-run.ts";

interface TestingNode extends Pick<FabricMember, "labels" | "isUnreachable"> {
  readonly node: string;
  readonly validation: Validation;
}

/** Per tick. With the renewals, this stays below the mesh's request limit. */
const maxSteps = 40;

/** Runs the fabric tests of one leader term. */
export class LeaderFabric {
  readonly #send: MaintenanceLinks["send"];
  #runs = new Map<string, FabricRun>();

  constructor(send: MaintenanceLinks["send"]) {
    this.#send = send;
  }

  /**
   * @param nodes Those with a running validation that the scheduler has just confirmed to be drained and empty, or that are unreachable.
   * @returns the nodes that were sent an order
   */
  tick(nodes: readonly TestingNode[], now: number): ReadonlySet<string> {
    const before = this.#runs;
    const ids = new Map(nodes.map(({ node, validation }) => [node, validation.id]));
    const ordered = new Set<string>();
    this.#runs = new Map();
    for (const [name, members] of Map.groupBy(nodes, ({ validation }) => validation.fabric?.run)) {
      if (name === undefined) continue;
      const run = before.get(name) ?? new FabricRun(randomBytes(4).toString("hex"));
      this.#runs.set(name, run);
      const statuses = members.map(({ node, labels, isUnreachable = false, validation }) => ({
        ...validation.fabric,
        id: node,
        validationId: validation.id,
        labels,
        isUnreachable,
      }));
      for (const dispatch of run.tick(statuses, now, maxSteps - ordered.size)) {
        for (const { node } of dispatch.steps) ordered.add(node);
        this.#dispatch(dispatch, ids).catch((error: unknown) => dispatch.onError(problemText(error)));
      }
    }
    return ordered;
  }

  async #dispatch({ steps }: Dispatch, ids: ReadonlyMap<string, string>): Promise<void> {
    for (const { node, ...order } of steps)
      await this.#send(node, { type: "fabric_step", id: ids.get(node) ?? "", ...order });
  }
}
