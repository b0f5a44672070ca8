import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import type { ClientOptions } from "./client.ts";

/** What one of several servers answered. */
export interface FirstAnswer<Value> {
  readonly value: Value;
  readonly server: string;
  /** Those that were asked and had not answered by then. */
  readonly failed: readonly string[];
}

/** A healthy server answers within a few milliseconds, so the next one is asked after this time. */
const patienceMs = 1000;
/** A server that says no has answered: the others would say the same. */
const finalCodes: ReadonlySet<string> = new Set(["NOT_FOUND", "SERVER_DENIED", "REFUSED"]);

/**
 * Asks the servers in turn, the next one as soon as one fails or takes longer than a second. The
 * first answer counts.
 *
 * @throws RingRiftError `SERVER_UNREACHABLE` with the name of every server, or the error of the
 *   only one
 */
export async function firstAnswer<Value>(
  servers: readonly ClientOptions[],
  ask: (server: ClientOptions) => Promise<Value>,
): Promise<FirstAnswer<Value>> {
  const failed = new Set<string>();
  const errors: unknown[] = [];
  const waiting: Promise<FirstAnswer<Value> | null>[] = [];
  for (const options of servers) {
    const { server } = options;
    failed.add(server);
    const answer = ask(options).then(
      (value) => {
        failed.delete(server);
        return { value, server, failed: [...failed] };
      },
      (error: unknown) => {
        if (error instanceof RingRiftError && finalCodes.has(error.code)) throw error;
        errors.push(error);
        return null;
      },
    );
    waiting.push(answer);
    const first = await Promise.race([answer, pause(patienceMs)]);
    if (first !== null) return first;
  }
  const answered = await firstOf(waiting);
  if (answered !== null) return answered;
  if (errors.length === 1) throw errors[0];
  // One that says why it cannot answer now says more than those that say nothing.
  const notNow = errors.find((error) => error instanceof RingRiftError && error.code === "NOT_NOW");
  if (notNow !== undefined) throw notNow;
  throw new RingRiftError(
    `None of the ${servers.length} servers responded: ${errors.map(errorText).join(" ")}`,
    {
      code: "SERVER_UNREACHABLE",
      nextStep: "Check that the servers are running and that RINGRIFT_SERVERS or --server is correct.",
    },
  );
}

/** The first that is not null; null when all are. */
async function firstOf<Value>(promises: readonly Promise<Value | null>[]): Promise<Value | null> {
  const found = promises.map(async (promise) => {
    const value = await promise;
    if (value === null) throw new Error("no response");
    return value;
  });
  return await Promise.any(found).catch((error: AggregateError) => {
    const refusal = error.errors.find((each) => each instanceof RingRiftError);
    if (refusal !== undefined) throw refusal;
    return null;
  });
}

function pause(ms: number): Promise<null> {
  return new Promise((resolve) => {
    setTimeout(() => resolve(null), ms).unref();
  });
}
