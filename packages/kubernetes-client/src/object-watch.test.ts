import type { RequestListener } from "node:http";
import { afterEach, expect, it, vi } from "vitest";
import { z } from "zod";
import { startApi } from "./api-server.test.kit.ts";
import { watchObjects } from "./object-watch.ts";

afterEach(() => vi.useRealTimers());

const event = (type: string, resourceVersion: string, name?: string): string =>
  `${JSON.stringify({ type, object: { metadata: { resourceVersion, name } } })}\n`;
const schema = z.object({ metadata: z.object({ name: z.string() }) });
const silent: RequestListener = (_, response) => response.flushHeaders();

async function watch(respond: RequestListener, options = {}): Promise<string[]> {
  const calls: string[] = [];
  const result = await watchObjects(await startApi(respond), schema, "/pods", {
    resourceVersion: "1",
    signal: new AbortController().signal,
    onOpen: () => calls.push("open"),
    onEvent: (type, { metadata }) => calls.push(`${type} ${metadata.name}`),
    onVersion: (version) => calls.push(version),
    ...options,
  });
  return [...calls, result];
}

it.each([1, 7, 1000])("delivers events and bookmarks in order from chunks of %i bytes", async (size) => {
  const bytes = Buffer.from(
    event("ADDED", "2", "é\n訓") + event("BOOKMARK", "3") + event("DELETED", "4", "b"),
  );
  let query: string | undefined;
  const calls = await watch(async ({ url }, response) => {
    query = url?.split("?")[1];
    for (let at = 0; at < bytes.length; at += size) {
      response.write(bytes.subarray(at, at + size));
      await new Promise(setImmediate);
    }
    response.end();
  });
  expect(calls).toEqual(["open", "ADDED é\n訓", "2", "3", "DELETED b", "4", "closed"]);
  expect(query).toBe("watch=true&allowWatchBookmarks=true&resourceVersion=1&timeoutSeconds=60");
});

it.each<[string, (code: number) => RequestListener]>([
  ["status", (code) => (_, response) => response.writeHead(code).end()],
  ["event", (code) => (_, response) => response.end(JSON.stringify({ type: "ERROR", object: { code } }))],
])("distinguishes expiry, authentication and permission in an error %s", async (_, fail) => {
  expect((await watch(fail(410))).at(-1)).toBe("expired");
  for (const httpStatus of [401, 403, 500])
    await expect(watch(fail(httpStatus))).rejects.toMatchObject({
      httpStatus,
      isForbidden: httpStatus < 500,
    });
});

it.each<[string, RequestListener, string]>([
  ["an invalid object", (_, response) => response.end(event("ADDED", "2")), "invalid response"],
  ["a truncated event", (_, response) => response.end("{"), "invalid response"],
  ["a broken connection", (_, response) => response.write("\n", () => response.destroy()), "unreachable"],
  ["an endless line", (_, response) => response.write("x".repeat(9 * 2 ** 20)), "larger than 8 MiB"],
])("fails on %s without advancing the version", async (_, respond, message) => {
  const onVersion = vi.fn();
  await expect(watch(respond, { onVersion })).rejects.toThrow(message);
  expect(onVersion).not.toHaveBeenCalled();
});

it("fails if the connection outlasts the server's timeout", async () => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  await expect(watch(silent, { onOpen: () => vi.advanceTimersByTime(70_000) })).rejects.toThrow("timed out");
});

it("delivers nothing after an abort", async () => {
  const stop = new AbortController();
  const calls = await watch(
    (_, response) => response.write(event("ADDED", "2", "a") + event("ADDED", "3", "b")),
    {
      signal: stop.signal,
      onVersion: () => stop.abort(),
    },
  );
  expect(calls).toEqual(["open", "ADDED a", "closed"]);
});
