import { readFileSync } from "node:fs";
import { runProgram } from "@ringrift/program";
import type { RecoveryLimits } from "@ringrift/recovery";
import { recoveryLimits } from "@ringrift/recovery/internal";
import { startHealthServer } from "./health-server.ts";

/** The demo repairs the same node in every round, within minutes of its start. */
const limits: RecoveryLimits = {
  ...recoveryLimits,
  newLeaderSeconds: 5,
  faultSeconds: 10,
  wellSeconds: 5,
  personSeconds: 60,
  memorySeconds: 600,
  hangGraceSeconds: 20,
};

// A separate entry point, because no setting of a real server relaxes the limits this far.
await runProgram({
  program: "health-server",
  name: "ringrift-demo-server",
  version: String(JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8")).version),
  description: "The server that `ringrift demo` starts.",
  examples: [],
  start: (config, context) => startHealthServer(config, context, limits),
});
