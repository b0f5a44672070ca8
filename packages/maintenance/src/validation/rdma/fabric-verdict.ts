// core: pure
import { counted, type PortResult } from "@ringrift/protocol/internal";
import { failed, passed, untested, type Verdict } from "../core/verdict.ts";

/** A node's result, from the leader's results for its ports. */
export function judgeFabric(ports: readonly PortResult[]): Verdict {
  const having = (wanted: PortResult["outcome"]): readonly PortResult[] =>
    ports.filter(({ outcome }) => outcome === wanted);
  const describe = (all: readonly PortResult[]): string =>
    [...Map.groupBy(all, ({ summary }) => summary)]
      .map(([summary, alike]) => `${alike.map(({ port }) => port).join(", ")}: ${summary}`)
      .join(" ");
  const [bad, unknown] = [having("failed"), having("could_not_test")];
  const notes = ports.flatMap(({ paths = [] }) => paths);
  if (bad.length > 0)
    return {
      ...failed(
        describe([...bad, ...unknown]),
        "Keep the node drained. Check the port's cable, transceivers and switch port, then repeat `ringrift validate --fabric` with at least 2 other drained nodes.",
      ),
      notes,
    };
  if (unknown.length > 0 || ports.length === 0)
    return {
      ...untested(
        describe(unknown) || "The other nodes had already finished.",
        "Fix the cause, then repeat the test.",
      ),
      notes,
    };
  return { ...passed(`${counted(ports.length, "port")} passed in both directions.`), notes };
}
