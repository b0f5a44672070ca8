import { setImmediate as nextTurn } from "node:timers/promises";
import type { HttpBindings } from "@hono/node-server";
import { RESPONSE_ALREADY_SENT } from "@hono/node-server/utils/response";
import type { Context } from "hono";

const stalledMs = 30_000;

/**
 * Answers with a long body. Between two blocks everything else in the program has its turn, however fast the reader is. Written to
 * the connection itself: through a stream of the web, megabytes take several times as long.
 */
export async function sendBlocks(
  context: Context<{ Bindings: HttpBindings }>,
  blocks: readonly Uint8Array<ArrayBuffer>[],
  headers: Readonly<Record<string, string>>,
): Promise<Response> {
  const length = blocks.reduce((sum, block) => sum + block.length, 0);
  const all = { ...headers, "content-length": String(length) };
  const { outgoing }: Partial<HttpBindings> = context.env ?? {};
  // Called without a connection, as tests do.
  if (outgoing === undefined) return context.body(Buffer.concat(blocks), 200, all);
  // A reader that stands still would hold megabytes for ever.
  outgoing.setTimeout(stalledMs, () => outgoing.destroy());
  outgoing.writeHead(200, { "x-content-type-options": "nosniff", ...all });
  for (const block of blocks) {
    if (outgoing.destroyed) break;
    // Not held back for a slow reader: the blocks are in memory anyway, and other readers share them.
    outgoing.write(block);
    await nextTurn();
  }
  outgoing.end();
  // Where a server ran before this module was loaded, Hono knows only a copy for an answer that was sent.
  return RESPONSE_ALREADY_SENT.clone();
}
