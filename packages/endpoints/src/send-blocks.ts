import type { ServerResponse } from "node:http";
import { setImmediate as nextTurn } from "node:timers/promises";
import type { HttpBindings } from "@hono/node-server";
import { encodeBlocks } from "@ringrift/metrics/internal";
import type { Context } from "hono";

const stalledMs = 30_000;

type Blocks = readonly Uint8Array<ArrayBuffer>[];

/** Responds with a text that is produced and encoded in turns. */
export async function sendParts(
  context: Context,
  parts: Iterable<string>,
  contentType: string,
): Promise<Response> {
  return context.body(Buffer.concat(await encodeBlocks(parts)), 200, { "content-type": contentType });
}

/** Responds with a long body, directly on the connection: a web stream takes several times as long. */
export async function sendBlocks(
  context: Context<{ Bindings: HttpBindings }>,
  blocks: Blocks,
  headers: Readonly<Record<string, string>>,
): Promise<Response> {
  const { outgoing }: Partial<HttpBindings> = context.env ?? {};
  // Hono's `app.request` has no connection, and Hono writes the response to HEAD itself.
  if (outgoing === undefined || context.req.method === "HEAD")
    return context.body(Buffer.concat(blocks), 200, withLength(headers, blocks));
  await writeBlocks(outgoing, blocks, headers);
  const { RESPONSE_ALREADY_SENT } = await import("@hono/node-server/utils/response");
  // The middleware adds headers to the response, so the shared one is copied.
  return RESPONSE_ALREADY_SENT.clone();
}

/** Yields to the event loop after each block, however fast the client reads. */
export async function writeBlocks(
  outgoing: ServerResponse,
  blocks: Blocks,
  headers: Readonly<Record<string, string>>,
): Promise<void> {
  // A stalled client would hold megabytes forever.
  outgoing.setTimeout(stalledMs, () => outgoing.destroy());
  outgoing.writeHead(200, { "x-content-type-options": "nosniff", ...withLength(headers, blocks) });
  for (const block of blocks) {
    if (outgoing.destroyed) break;
    // No backpressure: the blocks are in memory anyway, and other clients share them.
    outgoing.write(block);
    await nextTurn();
  }
  outgoing.end();
}

function withLength(headers: Readonly<Record<string, string>>, blocks: Blocks): Record<string, string> {
  return { ...headers, "content-length": String(blocks.reduce((sum, block) => sum + block.length, 0)) };
}
