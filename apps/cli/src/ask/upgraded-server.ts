import { RingRiftError } from "@ringrift/protocol";
import type { CommandLine } from "../command-line.ts";
import type { ClientOptions } from "./client.ts";
import type { FirstAnswer } from "./first-answer.ts";

/** Queries a route that older servers lack, and skips those servers. */
export function askUpgraded<Value>(
  line: CommandLine,
  feature: string,
  question: (server: ClientOptions) => Promise<Value>,
): Promise<FirstAnswer<Value>> {
  return line.ask(requireRoute(feature, question));
}

/** Makes a request skip a server that lacks its route. */
export function requireRoute<Value>(
  feature: string,
  question: (server: ClientOptions) => Promise<Value>,
  alternative: string = "",
): (server: ClientOptions) => Promise<Value> {
  return (server) =>
    question(server).catch((error: unknown) => {
      if (!(error instanceof RingRiftError) || error.code !== "NOT_FOUND" || error.cause === "NODE_UNKNOWN")
        throw error;
      throw new RingRiftError(`${server.server} does not support ${feature}.`, {
        code: "NOT_NOW",
        cause: error.code,
        nextStep: `Check that it is a server rather than an agent, and upgrade it. ${alternative}`.trim(),
      });
    });
}
