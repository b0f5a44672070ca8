import { setImmediate } from "node:timers/promises";

const blockBytes = 128 * 1024;
const turnMs = { min: 3, max: 100 } as const;
/** On a busy event loop, a turn lasts up to this share of the loop's other work, or requests would time out. */
const shareOfLoop = 0.25;

let lastTurn: Promise<unknown> = Promise.resolve();

/**
 * Waits for a turn. All callers share one turn per iteration of the event loop, so that heartbeats are processed
 * between any two, however many requests arrive.
 *
 * @returns The value of `performance.now()` at which the turn ends.
 */
export function takeTurn(): Promise<number> {
  const turn = lastTurn.then(async () => {
    const from = performance.now();
    await setImmediate();
    const now = performance.now();
    return now + Math.min(turnMs.max, Math.max(turnMs.min, (now - from) * shareOfLoop));
  });
  lastTurn = turn;
  return turn;
}

/** Visits the items in turns. The work of producing them counts too. */
export async function forEachInTurns<Item>(
  items: Iterable<Item>,
  visit: (item: Item) => void,
): Promise<void> {
  let turnEndsAt = performance.now() + turnMs.min;
  for (const item of items) {
    visit(item);
    if (performance.now() >= turnEndsAt) turnEndsAt = await takeTurn();
  }
}

/** Encodes a long text in turns. Its parts may be empty. */
export async function encodeBlocks(parts: Iterable<string>): Promise<Buffer<ArrayBuffer>[]> {
  const blocks: Buffer<ArrayBuffer>[] = [];
  let text = "";
  await forEachInTurns(parts, (part) => {
    text += part;
    if (text.length < blockBytes) return;
    blocks.push(Buffer.from(text));
    text = "";
  });
  return text === "" ? blocks : [...blocks, Buffer.from(text)];
}
