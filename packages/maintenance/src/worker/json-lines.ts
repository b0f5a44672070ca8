import type { Readable, Writable } from "node:stream";
import { LineSplitter } from "@ringrift/files/internal";
import { RingRiftError } from "@ringrift/protocol";
import type { z } from "zod";
import type { Request, Response } from "./messages.ts";

/** Fits the largest validation result, even if every character is escaped. */
const maxLineLength = 512 * 1024;

export function send(output: Writable, message: Request | Response): void {
  output.write(`${JSON.stringify(message)}\n`);
}

/** Ends when the stream ends or fails, and leaves it open. @throws RingRiftError for an invalid or oversized line */
export async function* receive<Message>(
  input: Readable,
  schema: z.ZodType<Message>,
): AsyncGenerator<Message, void> {
  const lines = new LineSplitter(maxLineLength);
  for await (const chunk of chunksOf(input))
    for (const { text, isTruncated } of lines.push(chunk)) {
      if (isTruncated) throw invalidMessage();
      yield parse(text, schema);
    }
}

export function invalidMessage(): RingRiftError {
  return new RingRiftError("Invalid message between the agent and the maintenance worker.", {
    code: "WORKER_PROTOCOL",
    nextStep: "Restart the agent so that both run the same version.",
  });
}

async function* chunksOf(input: Readable): AsyncGenerator<string> {
  try {
    yield* input.setEncoding("utf8").iterator({ destroyOnReturn: false });
  } catch {
    // A reset means the same as an end: the peer is gone.
  }
}

function parse<Message>(line: string, schema: z.ZodType<Message>): Message {
  try {
    return schema.parse(JSON.parse(line));
  } catch {
    throw invalidMessage();
  }
}
