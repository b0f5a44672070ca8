import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { loadConfig } from "@ringrift/config";
import {
  assertPortsFree,
  onShutdown,
  requestService,
  ServiceProcess,
  sshTunnel,
} from "@ringrift/installer/internal";
import { commandName, withCommandName } from "@ringrift/presentation/internal";
import { statusDocumentSchema } from "@ringrift/protocol/internal";
import { openToOthers } from "./open-to-others.ts";

/** What is not known by then is told as it is. */
const firstStatusMs = 30_000;

/**
 * Runs one server and the agent of this host until a signal comes, and shows a first status.
 *
 * @param host address of this host at which agents of other hosts reach the server; without it only this host does
 * @throws ConfigError, and as {@link needFreePorts} and {@link openToOthers}
 */
export async function start(host?: string): Promise<void> {
  const { RINGRIFT_HEALTH_SERVER_PORT: port = "8790", RINGRIFT_AGENT_PORT: agentPort = "8791" } = process.env;
  const serverUrl = `http://127.0.0.1:${port}`;
  const agentUrl = `http://127.0.0.1:${agentPort}`;
  const common = {
    RINGRIFT_LOG_LEVEL: "warn",
    ...process.env,
    // Not those of the cluster that the commands of this shell may ask.
    RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`,
    // Nor that of a person's kubectl.
    KUBECONFIG: undefined,
  };
  // A port that is none is told with its variable, as the programs do.
  for (const program of ["health-server", "node-agent"] as const)
    loadConfig(program, { env: { ...common, RINGRIFT_SERVERS: undefined } });
  await assertPortsFree([Number(port), Number(agentPort)]);
  const opened = host === undefined ? null : await openToOthers(host, port);
  const programs = [
    new ServiceProcess("health-server", "health-server", { ...common, ...opened?.server }),
    new ServiceProcess("node-agent", "node-agent", { ...common, ...opened?.agent }),
  ];

  const ended = new AbortController();
  const end = (): void => ended.abort();
  onShutdown(end);
  for (const program of programs) {
    program.start();
    void program.exited.then((code) => {
      if (ended.signal.aborted) return;
      console.error(`${program.name} exited unexpectedly with code ${code}; shutting down.`);
      end();
    });
  }
  await showFirstStatus([serverUrl, agentUrl], ended.signal);
  if (!ended.signal.aborted) {
    // An open page needs no tunnel.
    const tunnel = opened === null ? sshTunnel(port, process.env) : [];
    const lines = [
      "",
      `  dashboard  ${opened?.server.RINGRIFT_PUBLIC_URL ?? `${serverUrl}/`}`,
      ...tunnel.map((line) => `             ${line}`),
      ...(port === "8790" ? [] : [`  CLI        export RINGRIFT_SERVERS=${common.RINGRIFT_SERVERS}`]),
      `  server     ${serverUrl}/health  /ready  /metrics  /status`,
      `  agent      ${agentUrl}/health  /ready  /metrics  /status`,
      "",
      ...(opened === null ? [] : [withCommandName(opened.nextSteps, commandName(process.env)), ""]),
      "Running. Press Ctrl-C to stop.",
    ];
    console.log(lines.join("\n"));
    await once(ended.signal, "abort");
  }
  // The agent first, so that it can say goodbye to a server that still listens.
  for (const program of programs.toReversed()) if ((await program.stop()) !== 0) process.exitCode = 1;
}

async function showFirstStatus(urls: readonly string[], ended: AbortSignal): Promise<void> {
  const limit = AbortSignal.any([ended, AbortSignal.timeout(firstStatusMs)]);
  while (!limit.aborted && !(await isKnown(urls).catch(() => false))) await delay(100);
  if (ended.aborted) return;
  const ringrift = fileURLToPath(new URL("ringrift.js", import.meta.url));
  const status = spawn(process.execPath, [ringrift, "status", "--server", urls[0] ?? ""], {
    stdio: "inherit",
  });
  await once(status, "exit");
}

/** Whether all are ready, the first checks have run, and the server has heard of it: before, there is nothing to show. */
async function isKnown(urls: readonly string[]): Promise<boolean> {
  for (const url of urls) if (!(await requestService(`${url}/ready`, 1000)).ok) return false;
  const answer = await requestService(`${urls[0]}/status`, 1000);
  return statusDocumentSchema.parse(JSON.parse(answer.text)).headline.severity !== "unknown";
}
