import { json } from "node:stream/consumers";
import { expect, it, onTestFinished } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";
import { drainOf, node } from "../status.test.kit.ts";

it("skips a held node of a batch, even with --yes, unless its hold is overridden", async () => {
  const repaired: string[] = [];
  const server = new SmallServer(async (request, response) => {
    const { method, url = "" } = request;
    const send = (schema: string, body: object): unknown =>
      response.end(JSON.stringify({ schema: `ringrift.${schema}/1`, timestamp: 1, ...body }));
    if (url === "/v1/nodes") return send("nodes", { nodes: [node("gpu-1"), node("gpu-2")] });
    if (method === "GET")
      return send("drains", {
        drains: [],
        schedulers: [{ scheduler: "slurm", problem: null, nextStep: null }],
      });
    const { overrideHolds } = (await json(request)) as { overrideHolds?: string[] };
    if (url.includes("gpu-1") && overrideHolds?.join(" ") !== "a b c")
      return response.writeHead(409).end(JSON.stringify({ code: "NODE_HELD", detail: "Held by bob." }));
    repaired.push(url);
    return send("repair", { node: "gpu-1", changed: true, drain: drainOf("gpu-1") });
  });
  onTestFinished(() => server.kill());
  const servers = [await server.start()];
  const { stderr, code } = await ringrift(servers, "repair", "gpu-[1-2]", "--yes");
  expect([stderr, code, repaired]).toEqual(["gpu-1  Held by bob.\n", 1, ["/v1/nodes/gpu-2/repair"]]);
  const overrides = ["--override-hold", "a,b", "--override-hold", "c"];
  expect((await ringrift(servers, "repair", "gpu-1", ...overrides)).code).toBe(0);
});
