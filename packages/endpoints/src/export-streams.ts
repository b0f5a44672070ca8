import type { ServerResponse } from "node:http";
import { RingRiftError } from "@ringrift/protocol";

/** Each holds memory until the client has read the last row. */
const maxExports = 16;
const stalledMs = 60_000;

/** Limits the exports in progress. */
export class ExportStreams {
  readonly #open = new Set<ServerResponse>();

  /** @throws RingRiftError */
  admit(response: ServerResponse): void {
    for (const each of this.#open) if (each.destroyed || each.writableEnded) this.#open.delete(each);
    if (this.#open.size >= maxExports)
      throw new RingRiftError("Too many exports are running.", {
        code: "TOO_MANY_EXPORTS",
        nextStep: "Try again shortly.",
      });
    this.#open.add(response);
    response.setTimeout(stalledMs, () => response.destroy());
  }
}

/** A body that is read at the client's pace. An error resets the connection, so a partial export never appears complete. */
export function streamBody(
  chunks: AsyncIterator<string>,
  response: ServerResponse | undefined,
): ReadableStream<Uint8Array> {
  return new ReadableStream({
    async pull(controller) {
      try {
        const { done, value } = await chunks.next();
        if (done) controller.close();
        else controller.enqueue(Buffer.from(value));
      } catch (error) {
        if (response === undefined) throw error;
        response.destroy();
      }
    },
  });
}
