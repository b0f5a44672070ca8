import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { StatusDocument } from "@ringrift/protocol";
import { afterAll, afterEach, expect, it } from "vitest";
import { freePort } from "../harness/cluster/cluster.ts";
import { killLeftovers, startProgram, waitFor } from "../harness/cluster/program.ts";

const directory = mkdtempSync(join(tmpdir(), "ringrift-thresholds-"));
const daemonsFile = join(directory, "daemons.yaml");
const failed = join(directory, "failed");
// Every second health check of the first daemon fails. The second one writes nothing.
writeFileSync(
  daemonsFile,
  `daemons:
  - name: shaky
    command: [sleep, "1000"]
    liveness:
      exec: [/bin/sh, -c, "if [ -e ${failed} ]; then rm ${failed}; else touch ${failed}; exit 1; fi"]
      intervalSeconds: 0.05
      graceSeconds: 0
  - name: silent
    command: [sleep, "1000"]
    expectsOutput: true
`,
);
afterEach(killLeftovers);
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it.each([
  [
    "shaky",
    /error rate [\d.]+% is above 20%$/,
    {
      RINGRIFT_ERROR_RATE_THRESHOLD: "0.2",
      RINGRIFT_ERROR_RATE_WARNING: "0.1",
      RINGRIFT_ERROR_MINIMUM_SAMPLES: "4",
    },
  ],
  [
    "shaky",
    /warning: error rate [\d.]+% is above 10%$/,
    { RINGRIFT_ERROR_RATE_THRESHOLD: "0.9", RINGRIFT_ERROR_RATE_WARNING: "0.1" },
  ],
  ["silent", /no activity for more than 1 s$/, { RINGRIFT_INACTIVITY: "1" }],
])("The agent judges daemon %s by its settings: %s", async (name, reason, settings) => {
  const port = await freePort();
  const agent = startProgram("node-agent", [], {
    RINGRIFT_AGENT_PORT: String(port),
    RINGRIFT_DATA_DIR: directory,
    RINGRIFT_DAEMONS_FILE: daemonsFile,
    ...settings,
  });
  await waitFor(`the reason of ${name}`, async () => {
    const status = (await (await fetch(`http://127.0.0.1:${port}/status`)).json()) as StatusDocument;
    return status.daemons.some((daemon) => daemon.name === name && reason.test(daemon.reason)) ? true : null;
  });
  // It stops its daemons, which would outlive a kill.
  expect(await agent.kill("SIGTERM")).toBe(0);
});
