import type { RequestListener } from "node:http";
import { gzipSync } from "node:zlib";
import { expect, it } from "vitest";
import { z } from "zod";
import { startApi } from "./api-server.test.kit.ts";
import { listObjects } from "./object-list.ts";

const name = z.object({ name: z.string() }).transform((item) => item.name);
const list = async (respond: RequestListener, options = {}): Promise<unknown> =>
  await listObjects(await startApi(respond), name, "/pods?fieldSelector=a", options);
const gzip = { "content-encoding": "gzip" };

it.each(["items", "rows"])("reads the %s of all compressed pages, past an empty one", async (key) => {
  const pages: Record<string, object> = {
    "": { metadata: { continue: "a+&b" }, [key]: [{ name: "one" }] },
    "a+&b": { metadata: { continue: "c" }, [key]: null },
    c: { metadata: { resourceVersion: "7" }, [key]: [{ name: "two" }] },
  };
  const requests = new Set<string>();
  const result = await list(({ url = "", headers }, response) => {
    const query = new URLSearchParams(url.split("?")[1]);
    requests.add(`${query.get("fieldSelector")} ${query.get("limit")} ${headers["accept-encoding"]}`);
    response.writeHead(200, gzip).end(gzipSync(JSON.stringify(pages[query.get("continue") ?? ""])));
  });
  expect(result).toEqual({ items: ["one", "two"], resourceVersion: "7" });
  expect([...requests]).toEqual(["a 250 gzip"]);
});

it.each<[string, RequestListener, string]>([
  ["has expired", (_, response) => response.writeHead(410).end(), "returned 410"],
  ["is not a list", (_, response) => response.end('{"metadata":{}}'), "invalid response"],
  ["has an invalid item", (_, response) => response.end('{"metadata":{},"items":[1]}'), "invalid response"],
  [
    "is truncated",
    (_, response) => response.writeHead(200, gzip).end(gzipSync("{}").subarray(0, 12)),
    "end of file",
  ],
  [
    "expands beyond the limit",
    (_, response) =>
      response.writeHead(200, gzip).end(Buffer.concat(Array(65).fill(gzipSync(Buffer.alloc(2 ** 20))))),
    "exceeds",
  ],
])("returns no partial list if a page %s", async (_, second, message) => {
  const respond: RequestListener = (request, response) =>
    request.url?.endsWith("next")
      ? second(request, response)
      : response.end('{"metadata":{"continue":"next"},"items":[]}');
  await expect(list(respond)).rejects.toThrow(message);
});

it("stops on a timeout or an abort", async () => {
  const stall: RequestListener = (_, response) => response.writeHead(200, gzip).flushHeaders();
  await expect(list(stall, { timeoutMs: 100 })).rejects.toThrow("timed out");
  const stop = new AbortController();
  await expect(list(() => stop.abort(), { signal: stop.signal })).rejects.toThrow("aborted");
});
