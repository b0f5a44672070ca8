import { json } from "node:stream/consumers";
import { beforeEach, expect, it, onTestFinished } from "vitest";
import { nodesResponse, ringrift, SmallServer } from "../cli.test.kit.ts";

/** All servers list them. */
const validations: object[] = [];
beforeEach(() => void validations.splice(0));

/** Its nodes have finished by the first poll. @param refusals Status and code by node. */
async function startServer(refusals: (node: string) => readonly [number, string] | false = () => false) {
  const posts: string[] = [];
  const server = new SmallServer(async (request, response) => {
    const send = (body: object, status = 200): void =>
      void response.writeHead(status).end(JSON.stringify(body));
    if (request.url === "/v1/nodes") return void response.end(nodesResponse);
    if (request.url === "/v1/validations") return send({ schema: "ringrift.validations/1", validations });
    const [, , , node = "", , action] = request.url?.split("/") ?? [];
    const { run = "aborted", by } = (await json(request)) as Record<string, string>;
    posts.push(`${action} ${node}`);
    const refusal = refusals(node);
    if (refusal) return send({ code: refusal[1], detail: `Refused with ${refusal[1]}.` }, refusal[0]);
    const validation = {
      id: node,
      by,
      alert: null,
      scheduler: null,
      bootId: null,
      startedAt: 1,
      finishedAt: null,
    };
    const outcome = node === "gpu-3" ? "failed" : "passed";
    const ports = [
      { rail: 0, port: "ib0", outcome, summary: "Slow.", inBytesPerSecond: 5e9, outBytesPerSecond: 5e9 },
    ];
    const result = { outcome, summary: "", tests: [], gpus: [] };
    validations.push({
      node,
      isConnected: true,
      validation: { ...validation, fabric: { run, ports }, result },
    });
    send({
      schema: "ringrift.validation/1",
      node,
      validation: { ...validation, fabric: { run }, result: null },
    });
  });
  onTestFinished(() => server.kill());
  return { posts, url: await server.start() };
}

const validate = (urls: readonly string[], ...args: readonly string[]) =>
  ringrift(urls, "validate", "--fabric", ...args);

it("prints the run's progress and matrix, with a row for an unknown node", async () => {
  const { url } = await startServer((node) => node === "typo" && [404, "NODE_UNKNOWN"]);
  const { code, stdout, stderr } = await validate([url], "typo", "gpu-1", "gpu-2", "gpu-3");
  expect(stderr).toBe("Starting a fabric test of 4 nodes\nStarting, 1 of 4 nodes finished\n");
  expect(stdout).toMatch(/^NODE +RAIL 0\n■ gpu-3 +■ 40\n▲ typo +Refused with NODE_UNKNOWN.\n● gpu-1 +● 40\n/);
  expect(code).toBe(2);
});

it("aborts a run with too few nodes, and reports it as JSON", async () => {
  const { url, posts } = await startServer((node) => node === "gpu-3" && [409, "NODE_NOT_DRAINED"]);
  const { code, stdout } = await validate([url], "gpu-[1-3]", "--json");
  expect(posts.slice(3)).toEqual(["abort gpu-1", "abort gpu-2"]);
  expect(JSON.parse(stdout)).toMatchObject({
    schema: "ringrift.validation-results/1",
    results: [{ outcome: "could_not_test", error: expect.stringContaining("Only 2 of") }, {}, {}],
  });
  expect(code).toBe(3);
});

it.each([
  ["gpu-[1-2]", 1, "requires 3 to 2048 nodes"],
  ["--local", 64, "cannot be used with"],
])("refuses %s before it starts anything", async (word, code, text) => {
  const { url, posts } = await startServer();
  expect(await validate([url], word)).toMatchObject({ code, stderr: expect.stringContaining(text) });
  expect(posts).toEqual([]);
});
