import type { DaemonLogsAnswer } from "@ringrift/protocol/internal";
import { afterEach, beforeEach, expect, it } from "vitest";
import { nodesResponse, ringrift, SmallServer, StartedCli } from "../cli.test.kit.ts";

let texts: string[];
let asked: string[];
let server: SmallServer;

beforeEach(async () => {
  texts = ["one", "two"];
  asked = [];
  server = new SmallServer((request, response) => {
    if (request.url === "/v1/nodes") return void response.end(nodesResponse);
    asked.push(request.url ?? "");
    const lines = texts.map((text, timeMs) => ({ stream: "stdout", text, timeMs }) as const);
    const rest = { dropped: 0, file: null, droppedOnDisk: 0, problem: null };
    const answer: DaemonLogsAnswer = { schema: "ringrift.daemon-logs/1", daemon: "trainer", lines, ...rest };
    response.end(JSON.stringify(answer));
  });
  await server.start();
});
afterEach(() => server.kill());

it("the servers are asked for the log of a daemon on any node", async () => {
  const { stdout } = await ringrift([server.url], "logs", "trainer", "--node", "gpu-7", "--lines", "20");
  expect(stdout).toBe("one\ntwo\n");
  expect(asked).toEqual(["/v1/nodes/gpu-7/daemons/trainer/logs?lines=20"]);
});

it("the log of another node is followed from its last lines on, each line once", async () => {
  const args = ["logs", "trainer", "--node", "gpu-7", "--lines", "1", "--follow"];
  const run = new StartedCli(args, [server.url]);
  await run.until(({ stdout }) => stdout.includes("two"));
  texts.push("three");
  await run.until(({ stdout }) => stdout.includes("three"));
  expect((await run.interrupt()).stdout).toBe("two\nthree\n");
});
