import { setImmediate as nextTurn } from "node:timers/promises";
import { expect, it } from "vitest";
import { z } from "zod";
import { ApiServer } from "./api-server.test.kit.ts";
import { ObjectCache } from "./object-cache.ts";

async function start(mayWatch = true) {
  const api: ApiServer = Object.assign(new ApiServer(), { mayWatch, nodes: [{ name: "a" }] });
  const cache = new ObjectCache(
    { resource: "nodes", fieldSelector: "", schema: z.object({ name: z.string() }) },
    { ...api.polling, env: {}, signal: new AbortController().signal },
  );
  async function after(seconds: number, end?: "closed" | "expired" | Error): Promise<string> {
    api.now += seconds;
    if (end !== undefined) api.watches.nodes?.end(end);
    await nextTurn();
    const objects = await cache.all();
    await nextTurn();
    return objects.map(({ name }) => name).join();
  }
  expect(await after(0)).toBe("a");
  api.nodes = [{ name: "listed" }];
  return { api, cache, after };
}

it("lists once, then applies events and resumes after a timeout or a broken connection", async () => {
  const { api, after } = await start();
  api.watches.nodes?.send("ADDED", { name: "b" }, "6");
  expect(await after(30, "closed")).toBe("a,b");
  api.watches.nodes?.send("DELETED", { name: "a" }, "7");
  expect(await after(100, new Error("reset"))).toBe("b");
  expect([api.lists.length, api.watchVersions]).toEqual([1, ["5", "6", "7"]]);
});

it("lists again when its version has expired", async () => {
  const { api, cache, after } = await start();
  expect(await after(60, "expired")).toBe("listed");
  expect([api.lists.length, cache.watched()]).toEqual([2, api.nodes]);
});

it("serves nothing from before an outage, and watches again after it", async () => {
  const { api, cache, after } = await start();
  api.isUp = false;
  await expect(after(1, new Error("reset"))).rejects.toThrow("The list failed.");
  api.isUp = true;
  expect(await after(10)).toBe("listed");
  await after(60);
  expect(cache.watched()).toEqual(api.nodes);
});

it("polls once a minute until it is permitted to watch", async () => {
  const { api, after } = await start(false);
  expect([await after(59), await after(1), api.watchVersions]).toEqual(["a", "listed", []]);
  api.mayWatch = true;
  await after(60);
  expect([api.lists.length, api.watchVersions]).toEqual([3, ["5"]]);
});

it("stops watching when nothing reads it", async () => {
  const { api, cache } = await start();
  api.now += 330;
  api.watches.nodes?.end("closed");
  await nextTurn();
  expect([cache.watched(), api.watchVersions]).toEqual([null, ["5"]]);
});
