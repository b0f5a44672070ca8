import { fabricRunSchema, type ValidationAnswer } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { startFabricRun } from "./start-fabric-run.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const names = (count: number): string[] => Array.from({ length: count }, (_, at) => `n${at}`);
const refuse = (code: string): Promise<never> => Promise.reject(new Error(code));

/** @param respond Can return the run that the node is already in. */
async function start(
  count: number,
  respond: (node: string) => Promise<unknown> | string | false,
  signal?: AbortSignal,
) {
  const posts: { node: string; action: string; at: number }[] = [];
  const result = startFabricRun(names(count), {
    ...(signal && { signal }),
    explain: (error) => ({ code: (error as Error).message, text: (error as Error).message }),
    post: async (node, action, body: { run?: string }) => {
      posts.push({ node, action, at: Date.now() });
      const run = action === "validate/fabric" && ((await respond(node)) || fabricRunSchema.parse(body.run));
      return { validation: { fabric: { run } } } as ValidationAnswer;
    },
  }).then(
    (members) => ({ errors: members.map(({ error }) => error), thrown: "" }),
    (error: Error) => ({ errors: [], thrown: error.message }),
  );
  await vi.runAllTimersAsync();
  const aborted = posts.filter(({ action }) => action === "validate/abort").map(({ node }) => node);
  return { ...(await result), posts, aborted };
}

it.each([0, 2, 2049])("refuses %i nodes without a request", async (count) => {
  expect(await start(count, () => false)).toMatchObject({
    thrown: expect.stringContaining("3 to 2048"),
    posts: [],
  });
});

it("stays below the server's rate limit, and does not pause for a slow node", async () => {
  const { posts, errors } = await start(
    2048,
    (node) => node === "n20" && new Promise((resolve) => setTimeout(resolve, 45_000)),
  );
  expect(errors).toEqual(Array(2048).fill(null));
  const times = posts.map(({ at }) => at);
  expect(Math.max(...times.slice(1).map((at, before) => at - (times[before] ?? 0)))).toBeLessThan(1000);
  expect(Math.min(...times.slice(100).map((at, before) => at - (times[before] ?? 0)))).toBeGreaterThanOrEqual(
    2000,
  );
});

it("retries a busy server, but not forever", async () => {
  let refusals = 3;
  const { errors } = await start(4, (node) => (node === "n3" || refusals-- > 0) && refuse("QUESTIONS_FULL"));
  expect(errors).toEqual([null, null, null, "QUESTIONS_FULL"]);
});

it("continues without a refused node if 3 remain", async () => {
  expect(await start(4, (node) => node === "n0" && refuse("NODE_NOT_DRAINED"))).toMatchObject({
    errors: ["NODE_NOT_DRAINED", null, null, null],
    aborted: [],
  });
});

it("aborts only its own nodes if too few joined", async () => {
  const { errors, aborted } = await start(5, (node) => node >= "n2" && "earlier");
  expect(aborted).toEqual(["n0", "n1"]);
  expect(errors.slice(1)).toEqual([
    "Aborted. Only 2 of the required 3 nodes could be started; another fabric test is using n2, n3, n4.",
    null,
    null,
    null,
  ]);
});

it.each(["NOT_FOUND", ""])("gives up after one request with error code '%s'", async (code) => {
  expect(await start(40, () => refuse(code))).toMatchObject({
    thrown: code,
    errors: [],
    posts: [{ node: "n0" }],
  });
});

it("stops adding nodes when it is interrupted", async () => {
  expect(await start(40, () => false, AbortSignal.abort())).toMatchObject({
    aborted: ["n0"],
    posts: { length: 2 },
  });
});
