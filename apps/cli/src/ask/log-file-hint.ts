// core: pure
import { RingRiftError } from "@ringrift/protocol";
import { shellWord } from "@ringrift/protocol/internal";

/** The error of an agent that does not answer, with where its daemons' output is meanwhile; any other error as it is. */
export function withLogFile(error: unknown, daemon: string): unknown {
  if (!(error instanceof RingRiftError) || error.code !== "SERVER_UNREACHABLE") return error;
  const file = `node-agent/NODE/supervisor/daemons/${daemon}/log`;
  return new RingRiftError(error.message, {
    code: error.code,
    nextStep: `For another node, run: ringrift logs ${shellWord(daemon)} --node NODE. For this host, start the agent, or read ${file} in its data directory (/var/lib/ringrift for root).`,
    cause: error,
  });
}
