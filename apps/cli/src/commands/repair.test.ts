import { expect, it, onTestFinished } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";
import { drainOf, node } from "../status.test.kit.ts";

it("warns about each selected node that an operator holds, and a script proceeds", async () => {
  const repaired: string[] = [];
  const nodes = ["gpu-1", "gpu-2", "gpu-3", "gpu-4"].map((id) => node(id));
  const drains = [
    drainOf("gpu-1", { by: "bob", reason: "do not reboot" }),
    drainOf("gpu-2", { alert: "k3f9x2m1aa" }),
    drainOf("gpu-4", { by: "bob", reason: "not selected" }),
  ];
  const server = new SmallServer(({ method, url = "" }, response) => {
    const send = (schema: string, body: object): unknown =>
      response.end(JSON.stringify({ schema: `ringrift.${schema}/1`, timestamp: 1, ...body }));
    if (url === "/v1/nodes") return send("nodes", { nodes });
    if (method === "GET")
      return send("drains", { drains, schedulers: [{ scheduler: "slurm", problem: null, nextStep: null }] });
    repaired.push(url);
    return send("repair", { node: "gpu-1", changed: true, drain: drains[0] });
  });
  onTestFinished(() => server.kill());
  const { stderr, code } = await ringrift([await server.start()], "repair", "gpu-[1-3]");
  expect(stderr).toBe("warning: gpu-1 will be rebooted, although bob drained it: do not reboot\n");
  expect([code, repaired.length]).toEqual([0, 3]);
});
