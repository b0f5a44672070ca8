import { z } from "zod";
import { ApiConnection, defaultTimeoutMs, withDeadline, withQuery } from "./api-connection.ts";
import { apiError, statusError, validate } from "./api-errors.ts";
import type { Credentials } from "./credentials.ts";

/** A page is parsed synchronously. This many pods take a few megabytes. */
const pageSize = 250;
/** Kubernetes supports 150,000 pods. */
const maxItems = 500_000;

const pageSchema = z.object({
  metadata: z.object({ resourceVersion: z.string().default(""), continue: z.string().default("") }),
  items: z.unknown().optional(),
  rows: z.unknown().optional(),
});

interface ListOptions {
  /** With a Table, the items are its rows. */
  readonly accept?: string | undefined;
  /** For each page. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Reads a complete, current list. Only the output of `schema` is retained from each page.
 *
 * @param path Can have a query, but no resourceVersion: with 0, the API server ignores the page size.
 * @throws SchedulerError
 */
export async function listObjects<T>(
  credentials: Credentials,
  schema: z.ZodType<T>,
  path: string,
  { accept, timeoutMs = defaultTimeoutMs, signal }: ListOptions = {},
): Promise<{ items: T[]; resourceVersion: string }> {
  const { server } = credentials;
  const connection = new ApiConnection(credentials);
  const itemsSchema = z.array(schema).nullable();
  const items: T[] = [];
  let token = "";
  try {
    for (let pages = 0; pages < maxItems / pageSize && items.length < maxItems; pages++) {
      const url = withQuery(path, { limit: `${pageSize}`, continue: token });
      const response = await withDeadline(timeoutMs, signal, (signal) =>
        connection.request(url, { accept, signal, gzip: true }),
      );
      if (response.status !== 200) throw statusError(server, response);
      const { metadata, rows, items: page = rows } = validate(server, pageSchema, response.body);
      for (const item of validate(server, itemsSchema, page) ?? []) items.push(item);
      if (metadata.continue === "") return { items, resourceVersion: metadata.resourceVersion };
      token = metadata.continue;
    }
    throw apiError(
      server,
      `returned a list of more than ${maxItems} objects or ${maxItems / pageSize} pages`,
    );
  } finally {
    connection.close();
  }
}
