import { RingRiftError } from "@ringrift/protocol";
import {
  type ValidationAnswer,
  type ValidationList,
  validationAnswerSchema,
  validationListSchema,
} from "@ringrift/protocol/internal";
import { getAnswer, postJson } from "../ask/client.ts";
import type { CommandLine } from "../command-line.ts";

/** A server queries the scheduler, and then the node inspects its processes. */
const requestTimeoutMs = 45_000;

export function listValidations(
  line: CommandLine,
): Promise<{ readonly server: string; readonly value: ValidationList }> {
  return line.ask((server) => getAnswer("/v1/validations", validationListSchema, server));
}

/** The first is known to respond. */
export async function serversToAsk(line: CommandLine): Promise<readonly string[]> {
  return [...new Set([(await listValidations(line)).server, ...line.servers().map(({ server }) => server)])];
}

/** Tries one server at a time, because a parallel request could start the tests a second time. */
export async function postValidation(
  line: CommandLine,
  servers: readonly string[],
  node: string,
  action: string,
  body: object,
): Promise<ValidationAnswer> {
  const path = `/v1/nodes/${encodeURIComponent(node)}/${action}`;
  const errors: unknown[] = [];
  for (const server of servers)
    try {
      return validationAnswerSchema.parse(
        await line.change((options) => postJson(path, options, body), {
          server,
          timeoutMs: requestTimeoutMs,
        }),
      );
    } catch (error) {
      if (!(error instanceof RingRiftError) || !["NOT_NOW", "SERVER_UNREACHABLE"].includes(error.code))
        throw error;
      errors.push(error);
    }
  throw errors[0];
}
