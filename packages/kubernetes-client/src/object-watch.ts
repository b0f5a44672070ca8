import { LineSplitter } from "@ringrift/files/internal";
import type { HttpAnswer } from "@ringrift/http-client";
import { parseJson, SchedulerError } from "@ringrift/protocol/internal";
import { z } from "zod";
import { ApiConnection, withDeadline, withQuery } from "./api-connection.ts";
import { apiError, connectionError, statusError, validate } from "./api-errors.ts";
import type { Credentials } from "./credentials.ts";

/** How long after the server's timeout an open connection counts as dead. */
const graceMs = 10_000;
/** etcd limits an object to 1.5 MiB by default, and JSON is larger. */
const maxLineLength = 8 * 1024 * 1024;

const eventSchema = z.discriminatedUnion("type", [
  z.object({ type: z.literal("ERROR"), object: z.looseObject({ code: z.int() }) }),
  z.object({
    type: z.enum(["ADDED", "MODIFIED", "DELETED", "BOOKMARK"]),
    object: z.looseObject({ metadata: z.looseObject({ resourceVersion: z.string() }) }),
  }),
]);

interface WatchOptions<T> {
  /** From a list or `onVersion`. With an old etcd, Kubernetes 1.34 rejects "0". */
  readonly resourceVersion: string;
  /** Ends the watch as "closed". */
  readonly signal: AbortSignal;
  readonly accept?: string | undefined;
  /** When the server closes the watch. The default is 60. */
  readonly timeoutSeconds?: number | undefined;
  /** The request was accepted. The version can still turn out to be expired. */
  onOpen(): void;
  onEvent(type: "ADDED" | "MODIFIED" | "DELETED", object: T): void;
  /** The version to resume from, after each event and bookmark. */
  onVersion(resourceVersion: string): void;
}

/**
 * Sends one watch request, which does not keep the process alive. Resume after "closed", and list again after "expired".
 *
 * @throws SchedulerError, also if the connection breaks or stays open past its timeout
 */
export async function watchObjects<T>(
  credentials: Credentials,
  schema: z.ZodType<T>,
  path: string,
  options: WatchOptions<T>,
): Promise<"closed" | "expired"> {
  const { server } = credentials;
  const { resourceVersion, accept, timeoutSeconds = 60 } = options;
  const query = {
    watch: "true",
    allowWatchBookmarks: "true",
    resourceVersion,
    timeoutSeconds: `${timeoutSeconds}`,
  };
  const connection = new ApiConnection(credentials);

  async function watch(signal: AbortSignal): Promise<"closed"> {
    const response = await connection.open(withQuery(path, query), { accept, signal, unref: true });
    if (response.status !== 200) throw statusError(server, await connection.read(response, signal));
    options.onOpen();
    for await (const line of linesOf(server, response, signal)) {
      if (options.signal.aborted) break;
      const { type, object } = validate(server, eventSchema, parseJson(line));
      if (type === "ERROR") throw statusError(server, { status: object.code, body: object });
      if (type !== "BOOKMARK") options.onEvent(type, validate(server, schema, object));
      options.onVersion(object.metadata.resourceVersion);
    }
    return "closed";
  }

  try {
    return await withDeadline(timeoutSeconds * 1000 + graceMs, options.signal, watch);
  } catch (error) {
    if (options.signal.aborted) return "closed";
    if (error instanceof SchedulerError && error.httpStatus === 410) return "expired";
    throw error;
  } finally {
    connection.close();
  }
}

async function* linesOf(server: string, { body }: HttpAnswer, signal: AbortSignal): AsyncGenerator<string> {
  const lines = new LineSplitter(maxLineLength);
  try {
    for await (const chunk of body)
      for (const { text, isTruncated } of lines.push(chunk)) {
        if (isTruncated) throw apiError(server, "sent a watch event larger than 8 MiB");
        if (text !== "") yield text;
      }
  } catch (error) {
    throw connectionError(server, error, signal);
  }
  for (const { text } of lines.end()) yield text;
}
