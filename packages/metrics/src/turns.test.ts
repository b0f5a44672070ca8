import { expect, it, onTestFinished, vi } from "vitest";
import { encodeBlocks, takeTurn } from "./turns.ts";

/** Returns the number of iterations of the event loop so far. */
function countIterations(): () => number {
  let count = 0;
  const next = (): void => {
    count += 1;
    immediate = setImmediate(next);
  };
  let immediate = setImmediate(next);
  onTestFinished(() => clearImmediate(immediate));
  return () => count;
}

it("gives concurrent callers one iteration of the event loop each, in order", async () => {
  const iterations = countIterations();
  const turns = await Promise.all(Array.from({ length: 5 }, () => takeTurn().then(iterations)));
  expect(turns).toEqual([1, 2, 3, 4, 5]);
});

it("lets other work run while it encodes a slow text", async () => {
  let now = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
  onTestFinished(() => clock.mockRestore());
  const iterations = countIterations();
  const parts = Array.from({ length: 30 }, () => "é".repeat(10_000));
  const slow = parts.values().map((part) => {
    now += 1;
    return part;
  });
  expect(Buffer.concat(await encodeBlocks(slow)).toString()).toBe(parts.join(""));
  expect(iterations()).toBe(10);
});
