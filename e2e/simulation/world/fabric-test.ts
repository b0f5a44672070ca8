import { after } from "@ringrift/health-server/test-kit";
import { type FabricLink, judgeFabric } from "@ringrift/maintenance/internal";
import type { PortResult, ValidationResult } from "@ringrift/protocol/internal";

const transferSeconds = 6;
const endpoint = { address: "10.0.0.1", setup: "simulated", ports: [{ name: "rail0/1", tcpPort: 18_515 }] };

/** A host's part of a fabric test. A slow port sends slowly. @param isRunning Whether the agent still is. */
export async function simulateFabricTest(
  host: { readonly hasSlowPort: boolean },
  link: FabricLink,
  signal: AbortSignal,
  { isRunning, onTransfer }: { isRunning(): boolean; onTransfer(): void },
): Promise<ValidationResult> {
  const finished = Promise.withResolvers<readonly PortResult[]>();
  let current: unknown;
  signal.addEventListener("abort", () => finished.resolve([]));
  link.onStep((step) => {
    current = step;
    if (step.role === "finish") return finished.resolve(step.ports);
    onTransfer();
    if (step.role === "listen") return;
    const written = { id: step.id, measurements: [{ bytesPerSecond: host.hasSlowPort ? 1e9 : 49e9 }] };
    after(transferSeconds, () => current === step && isRunning() && link.report({ endpoint, written }));
  });
  link.report({ endpoint });
  const { outcome, summary } = judgeFabric(await finished.promise);
  current = null;
  return { outcome, summary, tests: [{ name: "fabric", outcome, summary, notes: [], seconds: 0 }], gpus: [] };
}
