import { execFileSync } from "node:child_process";
import { chmodSync, mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { completeReceiver } from "@ringrift/notify";
import { runProgram } from "@ringrift/program";
import { recoveryLimits } from "@ringrift/recovery/internal";
import { loadRulesFile } from "@ringrift/rules/internal";
import { startHealthServer } from "../../../apps/health-server/src/health-server.ts";
import { clusterLimit } from "../../../packages/recovery/src/requeue/decide-requeue.ts";
import { version } from "../releases/release.ts";

// HASTY_UPTIME_SECONDS backdates the start, which shortens the 60 s in which a server waits for its agents.
const { HASTY_USER, HASTY_UPTIME_SECONDS = 0, RINGRIFT_DATA_DIR = "" } = process.env;
if (HASTY_USER !== undefined) {
  mkdirSync(RINGRIFT_DATA_DIR, { recursive: true });
  execFileSync("chown", ["-R", HASTY_USER, RINGRIFT_DATA_DIR]);
  chmodSync(dirname(RINGRIFT_DATA_DIR), 0o711);
  process.setgroups?.([]);
  process.setgid?.(Number(execFileSync("id", ["--group", HASTY_USER], { encoding: "utf8" })));
  process.setuid?.(HASTY_USER);
}

// The cluster's restart rate limit is not a setting.
const { HASTY_CLUSTER_RESTARTS = clusterLimit.restarts } = process.env;
Object.assign(clusterLimit, { restarts: Number(HASTY_CLUSTER_RESTARTS) });

/** A health-server that waits seconds where others wait minutes before they drain a node or let it work again. */
await runProgram({
  program: "health-server",
  name: "hasty-server",
  version,
  description: "A health-server for tests.",
  examples: [],
  checkFiles: ({ rulesFile }) => {
    if (rulesFile !== null) loadRulesFile(rulesFile, completeReceiver);
  },
  start: (config, context) =>
    startHealthServer(
      config,
      { ...context, startedAtSeconds: context.startedAtSeconds - Number(HASTY_UPTIME_SECONDS) },
      {
        ...recoveryLimits,
        newLeaderSeconds: 5,
        wellSeconds: 5,
        hangGraceSeconds: Number(process.env.HASTY_GRACE_SECONDS ?? 30),
        // Their nodes are few, and lose GPUs all the time.
        drainsPerHour: 100,
        drainedShare: 1,
        illNodes: 100,
      },
    ),
});
