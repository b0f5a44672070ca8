import { expect, it, onTestFinished } from "vitest";
import { ringrift, SmallServer } from "../cli.test.kit.ts";

/** A server without alerts, whose list is recognizable by its timestamp. */
async function serverWith(leaderId: string | null, timestamp: number): Promise<string> {
  const server = new SmallServer(({ url }, response) => {
    const alerts = { schema: "ringrift.alerts/1", alerts: [], timestamp };
    response.end(JSON.stringify(url === "/v1/leader" ? { leaderId } : alerts));
  });
  onTestFinished(() => server.kill());
  return await server.start();
}

it("lists the alerts of a server that has a leader, rather than those of an earlier one without", async () => {
  const servers = [await serverWith(null, 1), await serverWith("b", 2)];
  const { stdout, stderr } = await ringrift(servers, "alerts", "--json");
  expect([JSON.parse(stdout).timestamp, stderr]).toEqual([2, ""]);
});

it("warns that the alerts may be outdated if no server has a leader", async () => {
  const { code, stdout, stderr } = await ringrift([await serverWith(null, 1)], "alerts", "--json");
  expect([code, JSON.parse(stdout).timestamp]).toEqual([0, 1]);
  expect(stderr).toContain("may be outdated");
});
