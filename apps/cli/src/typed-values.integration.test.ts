import { text } from "node:stream/consumers";
import { afterAll, beforeAll, beforeEach, expect, it } from "vitest";
import { ringrift, SmallServer } from "./cli.test.kit.ts";

const nodes = [
  ...["gpu-01", "gpu-02", "gpu-03"].map((id) => ({ id, role: "agent" })),
  { id: "gpu-01-server", role: "server" },
];
const posted: { readonly path: string; readonly body: unknown }[] = [];
/** Serves below a path prefix. It records and rejects every change. */
const server = new SmallServer(async (request, response) => {
  if (request.url === "/prefix/v1/nodes") return void response.end(JSON.stringify({ nodes }));
  posted.push({ path: request.url ?? "", body: JSON.parse((await text(request)) || "null") });
  response.writeHead(409).end(JSON.stringify({ code: "REJECTED", detail: "Rejected." }));
});
beforeAll(async () => void (await server.start()));
afterAll(() => server.kill());
beforeEach(() => void posted.splice(0));

const run = (line: string) =>
  ringrift([server.url], "--server", `${new URL(server.url).host}/prefix/`, ...line.split(" "));

it.each([
  "retire gpu-*",
  "unretire GPU-[01-03]",
  "accept gpu-01 GPU-02 gpu-03",
  "daemon stop a --node gpu-01,gpu-02 --node gpu-03",
])("%s tries each agent and reports each failure", async (line) => {
  expect(await run(line)).toMatchObject({ code: 1, stderr: expect.stringContaining("gpu-03  Rejected.") });
  expect(posted.map(({ path }) => path.split("/")[4])).toEqual(["gpu-01", "gpu-02", "gpu-03"]);
});

it.each([
  [
    "silence --node GPU-01 --node gpu-[02-03] --for 1h30m",
    { node: "gpu-01,gpu-02,gpu-03", durationSeconds: 5400 },
  ],
  [
    "notify add Slack URL --severity CRITICAL --replace",
    { type: "slack", severity: "critical", replace: true },
  ],
  ["notify add slack URL --remind never", { remindSeconds: null }],
])("%s sends resolved values", async (line, body) => {
  await run(line);
  expect(posted).toMatchObject([{ body }]);
});

it.each([
  ["drain gpu-[01-04] --reason x", 1, "No node matches gpu-04"],
  ["retire gpu-[01", 64, "unbalanced brackets"],
  ["drill xid79 --node gpu-*", 64, "a single node"],
  ["silence --node gpu-[01 --for 1h", 64, "unbalanced brackets"],
  ["start --port 0", 64, "a port from 1"],
])("%s changes nothing", async (line, code, message) => {
  expect(await run(line)).toMatchObject({ code, stderr: expect.stringContaining(message) });
  expect(posted).toEqual([]);
});

it("uses the last of several --server flags, with a warning", async () => {
  const { stderr } = await run(`notify remove slack --server ${server.url}/other`);
  expect(stderr).toContain("warning: --server was specified more than once");
  expect(posted).toMatchObject([{ path: "/other/v1/receivers/slack" }]);
});
