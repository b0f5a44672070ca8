// core: pure
import type { RecoveryMemory } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";
import type { RecoveryLimits } from "../core/recovery-limits.ts";

export const serverVeto = "A health-server runs on this host. Reboot it manually.";

/** Why another reboot will not fix a node that keeps failing. */
export function repeatVeto(
  node: string,
  { past }: RecoveryMemory,
  { lastReturn, memorySeconds }: RecoveryLimits,
): string | null {
  const times = past.find((each) => each.node === node)?.drainedAt.length ?? 0;
  if (times < lastReturn) return null;
  return `The node was drained ${times} times in ${Math.round(memorySeconds / 86_400)} days. Have its hardware inspected. It returns to service only with: ringrift undrain ${shellWord(node)}`;
}
