import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { connect } from "node:net";
import { errorText, hostAndPort, type Shortage, shortageOf, shortageSaid } from "@ringrift/protocol/internal";
import { type Exit, exitText, type Run, type StartFailure } from "../core/run.ts";
import type { DaemonDefinition, Probe } from "../definition/definition.ts";
import { DaemonLog } from "../log/daemon-log.ts";
import { childEnvironment } from "../process/child-environment.ts";
import type { ContainmentOptions } from "../process/containment.ts";
import { DaemonProcess } from "../process/process.ts";
import type { InProcessService } from "./in-process-service.ts";

export type ProbeOutcome = {
  readonly reason: string;
  /** An exec check that could not be killed. */
  readonly stuck?: Run;
} & (
  | { readonly ok: boolean }
  /** The daemon was not asked, because the host lacked something. */
  | { readonly ok: null; readonly shortage: Shortage }
);

/** The daemon that is asked after, and how its exec checks are held. */
export interface ProbeSurroundings {
  readonly daemon: Pick<DaemonDefinition, "cwd" | "env" | "user" | "service">;
  /** What daemons inherit. */
  readonly env: NodeJS.ProcessEnv;
  readonly containment: ContainmentOptions;
}

/** Only the end of a check's output is kept. */
const checkOutput = { lineBytes: 4096, ringLines: 20, maxBytes: 0, files: 0 };

/**
 * Asks once; never throws and never takes longer than the check's time-out and the killing of an exec check.
 * `signal` gives it up early; it must be of this check alone.
 */
export async function probeHealth(
  check: Probe,
  surroundings: ProbeSurroundings,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  try {
    const { target, timeoutMs } = check;
    if (target.kind === "http") return await probeHttp(target.url, timeoutMs, signal);
    if (target.kind === "tcp") return await probeTcp(target.host, target.port, timeoutMs, signal);
    if (target.kind === "service") return await probeService(surroundings.daemon.service, timeoutMs, signal);
    return await probeExec(target.argv, timeoutMs, surroundings, signal);
  } catch (error) {
    return failed(error, `check error: ${errorText(error)}`);
  }
}

/** A check that could not be begun says nothing of the daemon. */
function failed(error: unknown, reason: string): ProbeOutcome {
  const shortage = shortageOf(error);
  return shortage === null ? { ok: false, reason } : notAsked(shortage, reason);
}

function notAsked(found: Shortage, reason: string): ProbeOutcome {
  // Whose name is looked up without a file descriptor seems to have no address.
  const shortage = found === "ENOTFOUND" ? (fileShortage() ?? found) : found;
  return { ok: null, shortage, reason };
}

function fileShortage(): Shortage | null {
  try {
    closeSync(openSync("/", "r"));
    return null;
  } catch (error) {
    return shortageOf(error);
  }
}

async function probeHttp(url: string, timeoutMs: number, signal: AbortSignal): Promise<ProbeOutcome> {
  const limit = AbortSignal.timeout(timeoutMs);
  try {
    const { get } = /^https:/i.test(url)
      ? process.getBuiltinModule("node:https")
      : process.getBuiltinModule("node:http");
    // With an agent of its own: `fetch` would ask the proxy of NODE_USE_ENV_PROXY, which does not reach a daemon.
    const asked = get(url, { agent: false, signal: AbortSignal.any([limit, signal]) }).on(
      "error",
      () => undefined,
    );
    const [{ statusCode = 0 }] = (await once(asked, "response")) as [IncomingMessage];
    asked.destroy();
    return { ok: statusCode >= 200 && statusCode < 300, reason: `${url} returned HTTP ${statusCode}` };
  } catch (error) {
    if (limit.aborted) return { ok: false, reason: `${url} timed out after ${timeoutMs / 1000} s` };
    return failed(error, `${url}: ${errorText(error)}`);
  }
}

function probeTcp(host: string, port: number, timeoutMs: number, signal: AbortSignal): Promise<ProbeOutcome> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const settle = (outcome: ProbeOutcome): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(outcome);
    };
    const answer = (ok: boolean, reason: string): void =>
      settle({ ok, reason: `${hostAndPort(host, port)} ${reason}` });
    const timer = setTimeout(() => answer(false, `timed out after ${timeoutMs / 1000} s`), timeoutMs);
    signal.addEventListener("abort", () => answer(false, "was canceled"), { once: true });
    socket.once("connect", () => answer(true, "is accepting connections"));
    socket.on("error", (error) => settle(failed(error, `${hostAndPort(host, port)} ${errorText(error)}`)));
  });
}

/** A service says it itself; what it says after the time-out is not heard. */
function probeService(
  service: InProcessService | null,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(
      () => resolve({ ok: false, reason: `timed out after ${timeoutMs / 1000} s` }),
      timeoutMs,
    );
    const settle = (outcome: ProbeOutcome): void => {
      clearTimeout(timer);
      resolve(outcome);
    };
    signal.addEventListener("abort", () => settle({ ok: false, reason: "was canceled" }), {
      once: true,
    });
    Promise.resolve(service?.healthCheck?.()).then(
      (answer) => {
        if (typeof answer === "object")
          settle({ ok: answer.status !== "unhealthy", reason: answer.message || answer.status });
        else
          settle({
            ok: answer === true,
            reason: answer === true ? "reported healthy" : "reported unhealthy",
          });
      },
      (error: unknown) => {
        clearTimeout(timer);
        reject(error);
      },
    );
  });
}

/** Exit code 0 is healthy. Everything that the check started is killed when it ends, at its time-out at the latest. */
function probeExec(
  argv: readonly string[],
  timeoutMs: number,
  { daemon, env, containment }: ProbeSurroundings,
  signal: AbortSignal,
): Promise<ProbeOutcome> {
  return new Promise((resolve) => {
    const log = new DaemonLog(checkOutput, Date.now);
    let answered = false;
    const listener = {
      spawned: () => undefined,
      exited: (exit: Exit) => answer(exitText(exit), exit.kind === "code" && exit.code === 0),
      notStarted: ({ reason, shortage }: StartFailure) => answer(reason, false, shortage),
      notified: () => undefined,
    };
    const surroundings = {
      env: childEnvironment(env, { env: daemon.env, user: daemon.user }),
      log,
      containment,
      files: null,
    };
    const run = new DaemonProcess({ ...daemon, command: argv, notifyFd: null }, surroundings, listener);
    const timer = setTimeout(() => answer(`timed out after ${timeoutMs / 1000} s`), timeoutMs);
    signal.addEventListener("abort", () => answer("was canceled"), { once: true });
    function answer(how: string, ok = false, lacked: Shortage | null = null): void {
      // What is ended for being late also exits.
      if (answered) return;
      answered = true;
      clearTimeout(timer);
      const words = log.lastLine();
      const reason = `check ${argv[0]} ${how}${words === "" ? "" : `: ${words}`}`;
      const shortage = ok ? null : (lacked ?? shortageSaid(words));
      void run.end("SIGKILL", 0).then(
        (left) => {
          if (left.length > 0) resolve({ ok: false, reason, stuck: run });
          else resolve(shortage === null ? { ok, reason } : notAsked(shortage, reason));
        },
        () => resolve({ ok: false, reason }),
      );
    }
  });
}
