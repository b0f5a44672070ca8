import type { Proposal } from "@ringrift/decisions/internal";
import { isDrainSilence, silencedNodes } from "@ringrift/presentation/internal";
import type { Silence } from "@ringrift/protocol";

/** The proposals that remove nodes from the silences of their drains. A silence without nodes expires. */
export function releaseProposals(
  silences: readonly Silence[],
  nodes: readonly string[],
): readonly Proposal[] {
  const released = new Set(nodes);
  return silences.filter(isDrainSilence).flatMap((silence): Proposal[] => {
    const before = silencedNodes(silence.node ?? "");
    const rest = before.filter((node) => !released.has(node));
    if (rest.length === before.length) return [];
    if (rest.length === 0) return [{ type: "end_silence", id: silence.id }];
    return [{ type: "silence", ...silence, node: rest.join(",") }];
  });
}
