import { RingRiftError } from "@ringrift/protocol";
import type { Context } from "hono";
import { type SSEStreamingApi, streamSSE } from "hono/streaming";
import { Waker } from "./waker.ts";

/** The readers of a stream of server-sent events, at most so many. */
export class StreamReaders {
  readonly #most: number;
  readonly #wakers = new Set<Waker>();

  constructor(most: number) {
    this.#most = most;
  }

  get count(): number {
    return this.#wakers.size;
  }

  wake(): void {
    for (const waker of this.#wakers) waker.wake();
  }

  /**
   * Answers with a stream.
   *
   * @param send Writes until the stream is aborted. The waker wakes it then, too.
   * @throws RingRiftError `TOO_MANY_STREAMS`
   */
  answer(context: Context, send: (stream: SSEStreamingApi, waker: Waker) => Promise<void>): Response {
    if (this.count >= this.#most)
      throw new RingRiftError(`The limit of ${this.#most} concurrent streams has been reached.`, {
        code: "TOO_MANY_STREAMS",
        nextStep: "Close a stream and try again.",
      });
    const waker = new Waker();
    this.#wakers.add(waker);
    // Otherwise nginx holds events back until its buffer is full.
    context.header("x-accel-buffering", "no");
    return streamSSE(context, async (stream) => {
      stream.onAbort(() => waker.wake());
      try {
        await send(stream, waker);
      } finally {
        this.#wakers.delete(waker);
      }
    });
  }
}
