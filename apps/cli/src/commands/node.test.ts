import { unknownFacts } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished } from "vitest";
import { nodesResponse, ringrift, SmallServer } from "../cli.test.kit.ts";
import { fault, node } from "../status.test.kit.ts";

const faults = (
  [
    ["warning", "custom:scratch"],
    ["info", "gpu_program_error"],
    ["critical", "gpu_lost"],
    ["critical", "gpu_lost"],
    ["warning", "port_slow"],
    ["warning", "swap_low"],
  ] as const
).map(([severity, kind], at) => ({ ...fault(severity, `fault ${at}`, 60), kind }));

/** The lines of the screen that name a runbook. */
async function runbookLines(hasPage: (path: string) => boolean): Promise<readonly string[]> {
  const shown = { ...node("gpu-7"), ...unknownFacts, faults, version: "1", checks: [] };
  const server = new SmallServer(({ url = "" }, response) => {
    if (url === "/v1/nodes") return void response.end(nodesResponse);
    if (url === "/v1/nodes/gpu-7")
      response.end(JSON.stringify({ schema: "ringrift.node/1", node: shown, drain: null, advice: [] }));
    else response.writeHead(hasPage(url) ? 200 : 404).end();
  });
  await server.start();
  onTestFinished(() => server.kill());
  const { stdout } = await ringrift([server.url], "node", "gpu-7");
  expect(stdout).toContain("fault 0");
  return stdout.replaceAll(server.url, "SERVER").match(/^Runbook.*/gm) ?? [];
}

it("gives the addresses of the runbooks of a node's three worst kinds of faults", async () => {
  expect(await runbookLines(() => true)).toEqual([
    "Runbook: SERVER/runbooks/gpu_lost",
    "Runbook: SERVER/runbooks/custom%3Ascratch",
    "Runbook: SERVER/runbooks/port_slow",
  ]);
});

it("gives no address that the program lacks, as an agent does", async () => {
  expect(await runbookLines(() => false)).toEqual([]);
  expect(await runbookLines((path) => !path.includes("custom"))).toHaveLength(2);
});
