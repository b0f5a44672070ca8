import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { exitCodes } from "@ringrift/program";
import type { Places } from "../host/install-paths.ts";
import { configsOf } from "../plan/plan.ts";
import type { ServiceConfig } from "../plan/service-config.ts";
import { showArrivals, withoutOurVariables } from "../status/initial-status.ts";
import { type Manner, type Outcome, report } from "../status/report.ts";
import { isWaitingToBeAdded, waitUntil, whatIsMissing } from "../status/service-status.ts";
import { Program } from "./service-process.ts";
import { onEnd } from "./shutdown.ts";

const restartMs = 2000;
const readyMs = 15_000;

/** Does what systemd would, until a signal comes: starts the programs, and starts again one that ends. */
export async function runInForeground(outcome: Outcome, manner: Manner): Promise<void> {
  const programs = configsOf(outcome.plan).map((config) => programOf(config, outcome.places));
  const end = new AbortController();
  const ended = once(end.signal, "abort");
  onEnd(() => end.abort());
  // As under nohup, which Node does not obey by itself: a logout must not end it.
  if (!process.stdout.isTTY)
    process.removeAllListeners("SIGHUP").on("SIGHUP", () => {
      for (const program of programs) program.signal("SIGHUP");
    });
  const kept = programs.map((program) => keepRunning(program, end));
  try {
    await Promise.race([ended, watch(outcome, manner, end.signal).then(() => ended)]);
  } finally {
    end.abort();
    // The agent first, so that it can say goodbye to a server that still listens.
    for (const program of programs.toReversed()) await program.stop();
    await Promise.all(kept);
  }
}

function programOf({ program, entries, nodeId }: ServiceConfig, places: Places): Program {
  const isLevelSet = entries.some(
    ({ setting, source }) => setting.key === "logLevel" && source !== "default",
  );
  return new Program(program, program, {
    ...withoutOurVariables(),
    RINGRIFT_CONFIG: places.settings,
    RINGRIFT_NODE_ID: nodeId,
    RINGRIFT_DATA_DIR: places.data,
    RINGRIFT_LOG_LEVEL: isLevelSet ? undefined : "warn",
  });
}

async function watch(outcome: Outcome, manner: Manner, ended: AbortSignal): Promise<void> {
  const { plan } = outcome;
  for (const config of configsOf(plan))
    await waitUntil(
      readyMs,
      async () =>
        ended.aborted || (await whatIsMissing(config))?.length === 0 || (await isWaitingToBeAdded(config)),
    );
  if (ended.aborted) return;
  await report(outcome, manner);
  if (manner.json === true) return;
  console.log("\nRunning. Press Ctrl-C to stop.");
  if (plan.server !== null) await showArrivals(plan.server, ended);
}

/** A mistake in the settings ends all: a new start does not correct it. */
async function keepRunning(program: Program, end: AbortController): Promise<void> {
  const { signal } = end;
  while (!signal.aborted) {
    program.start();
    const code = await program.exited;
    if (signal.aborted) return;
    if (code === exitCodes.configuration) {
      process.exitCode = code;
      return end.abort();
    }
    console.error(`${program.name} exited; restarting.`);
    await delay(restartMs, undefined, { signal }).catch(() => {});
  }
}
