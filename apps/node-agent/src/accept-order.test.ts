import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { createClock } from "@ringrift/program/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createAcceptOrder } from "./accept-order.ts";
import { createStateFiles } from "./state-files.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "ringrift-accept-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

it("an agent carries out an order once, also when it comes again after a restart, and always confirms it", async () => {
  let accepted = 0;
  let seesParts = false;
  const confirmed: string[] = [];
  const start = () =>
    createAcceptOrder({
      files: createStateFiles(directory, { clock: createClock(), onProblem: () => undefined }),
      seesParts: () => seesParts,
      acceptParts: async () => {
        accepted += 1;
      },
      confirm: (order) => confirmed.push(order),
    });
  const first = start();
  first.take("a");
  first.tick();
  expect(accepted).toBe(0);
  seesParts = true;
  first.tick();
  first.take("a");
  await setImmediate();
  await first.flushed();
  const second = start();
  second.take("a");
  await setImmediate();
  expect([accepted, confirmed]).toEqual([1, ["a", "a"]]);
  second.take("b");
  expect(accepted).toBe(2);
  await setImmediate();
  await second.flushed();
});
