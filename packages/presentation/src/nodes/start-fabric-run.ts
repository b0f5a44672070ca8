import { RingRiftError } from "@ringrift/protocol";
import { fabricLimits, type ValidationAnswer } from "@ringrift/protocol/internal";
import { listText } from "../advice/node-steps.ts";
import type { FabricMember } from "./fabric-matrix.ts";

/** How the CLI or the dashboard reaches a server. */
export interface FabricClient {
  /** Sends `POST /v1/nodes/NODE/ACTION` with these fields and the operator's name. */
  readonly post: (node: string, action: string, body: object) => Promise<ValidationAnswer>;
  /** `code` is the server's error code, and empty for an error that concerns no particular node. */
  readonly explain: (error: unknown) => { readonly code: string; readonly text: string };
  /** Stops adding nodes. */
  readonly signal?: AbortSignal;
}

/** 32 requests per second, of the 50 that a server forwards. The leader needs the rest. */
const workers = 16;
const intervalMs = 500;
const maxRetries = 10;
const busyCodes = ["QUESTIONS_FULL", "AGENT_BUSY"];
const fatalCodes = ["", "NOT_FOUND"];

/**
 * Adds the nodes to a new fabric test, and aborts it if too few joined. A node that is already in one stays there.
 *
 * @throws RingRiftError `FABRIC_NODE_COUNT`, or the first request's error if it would affect every node
 */
export async function startFabricRun(
  nodes: readonly string[],
  client: FabricClient,
): Promise<readonly FabricMember[]> {
  const { minNodes, nodes: maxNodes } = fabricLimits;
  const [first, ...others] = nodes;
  if (first === undefined || nodes.length < minNodes || nodes.length > maxNodes)
    throw new RingRiftError(
      `A fabric test requires ${minNodes} to ${maxNodes} nodes, but the selection has ${nodes.length}.`,
      {
        code: "FABRIC_NODE_COUNT",
      },
    );
  // Browsers have no randomUUID on plain HTTP.
  const run = crypto.getRandomValues(new Uint32Array(3)).join("-");
  const members = new Map<string, FabricMember>(
    nodes.map((node) => [node, { node, validation: null, error: "Not attempted." }]),
  );
  /** @returns false if further requests would fail too */
  const add = async (node: string, retries: number = maxRetries): Promise<boolean> => {
    try {
      const { validation } = await client.post(node, "validate/fabric", { run });
      members.set(node, { node, validation, error: null });
      return true;
    } catch (error) {
      const { code, text } = client.explain(error);
      if (busyCodes.includes(code) && retries > 0) return await pause().then(() => add(node, retries - 1));
      if (fatalCodes.includes(code) && node === first) throw error;
      members.set(node, { node, validation: null, error: text });
      return !fatalCodes.includes(code);
    }
  };
  // Alone, so that a missing token is reported once.
  await add(first);
  // Not in batches: one slow node must not cause the pause after which the leader begins.
  const work = async (): Promise<void> => {
    for (let node = others.shift(); node !== undefined && !client.signal?.aborted; node = others.shift())
      if (!(await Promise.all([add(node), others.length > workers && pause()]))[0]) return;
  };
  await Promise.all(Array.from({ length: workers }, work));
  const own = [...members.values()].filter(({ validation }) => validation?.fabric?.run === run);
  const busy = [...members.values()].flatMap(({ node, validation }) =>
    validation && validation.fabric?.run !== run ? node : [],
  );
  const tooFew = `Only ${own.length} of the required ${minNodes} nodes could be started${busy.length > 0 ? `; another fabric test is using ${listText(busy)}` : ""}.`;
  for (const { node } of own.length < minNodes ? own : []) {
    const aborted = await client.post(node, "validate/abort", {}).then(
      ({ validation }) => ({ validation, error: `Aborted. ${tooFew}` }),
      (error: unknown) => ({
        validation: null,
        error: `${tooFew} Failed to abort: ${client.explain(error).text}`,
      }),
    );
    members.set(node, { node, ...aborted });
  }
  return [...members.values()];
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, intervalMs));
}
