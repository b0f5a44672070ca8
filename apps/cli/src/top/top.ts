import { setTimeout as sleep } from "node:timers/promises";
import { exitCodes } from "@ringrift/program/internal";
import { type GpuList, RingRiftError } from "@ringrift/protocol";
import { errorText, gpuListSchema } from "@ringrift/protocol/internal";
import { type ClientOptions, getAnswer, getStatus } from "../ask/client.ts";
import { firstAnswer } from "../ask/first-answer.ts";
import { cleanText } from "../screens/clean-text.ts";
import { type ClusterView, composeView } from "./cluster-view.ts";
import { frame } from "./frame.ts";
import { nodeLength } from "./node-view.ts";
import { press, showFailure, showView, startState, type TopState } from "./state.ts";
import { Terminal } from "./terminal.ts";

const renewMs = 2000;
/**
 * The pause after an answer is so many times as long as the answer took, so that screens cost a
 * large cluster little.
 */
const restFactor = 4;
/** The same for the values of all GPUs, which are most of the data. */
const gpuRestFactor = 20;

/** Shows the cluster until a person, a signal or the end of the terminal ends the program. */
export async function runTop(servers: readonly ClientOptions[]): Promise<never> {
  // Answers that are still awaited do not matter any more. The terminal is restored on exit.
  const end = (): never => process.exit(exitCodes.done);
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.once(signal, end);
  const terminal = new Terminal(process.stdin, process.stdout, {
    onKey: (key) => update(press(state, key, nodeLength) ?? end()),
    onResize: (size) => update({ ...state, size }),
    onGone: end,
  });
  let state = startState(terminal.size);
  const update = (next: TopState): void => {
    state = next;
    terminal.show(frame(state, Date.now() / 1000));
  };
  // The age of the data goes on without an answer.
  const clock = setInterval(() => update(state), 1000);
  try {
    update(state);
    return await renew(servers, {
      onView: (clusterView) => update(showView(state, clusterView)),
      onFailure: (reason) => update(showFailure(state, reason, Date.now() / 1000)),
    });
  } finally {
    clearInterval(clock);
    terminal.close();
  }
}

interface Renewal {
  onView(clusterView: ClusterView): void;
  onFailure(reason: string): void;
}

async function renew(servers: readonly ClientOptions[], { onView, onFailure }: Renewal): Promise<never> {
  let last = servers[0]?.server;
  let gpus: GpuList | null = null;
  let gpusDueAt = 0;
  for (;;) {
    const began = performance.now();
    // The one that answered last is asked first.
    const turn = servers.toSorted((a, b) => Number(b.server === last) - Number(a.server === last));
    const answer = await firstAnswer(turn, async (options) => ({
      status: await getStatus(options),
      options,
    })).catch(reasonOf);
    if (typeof answer === "string") onFailure(answer);
    else {
      const { status, options } = answer.value;
      last = answer.server;
      const receivedAt = Date.now() / 1000;
      // What is wrong is shown at once; the GPUs of a large cluster take longer.
      onView(composeView(status, gpus, receivedAt));
      const askedAt = performance.now();
      if (askedAt >= gpusDueAt) {
        gpus = await getAnswer("/v1/gpus", gpuListSchema, options).catch(() => null);
        gpusDueAt = askedAt + gpuRestFactor * (performance.now() - askedAt);
        onView(composeView(status, gpus, receivedAt));
      }
    }
    await sleep(Math.max(renewMs, restFactor * (performance.now() - began)));
  }
}

/** Why no server answered, and what to do, in one line. */
function reasonOf(error: unknown): string {
  const nextStep = error instanceof RingRiftError ? (error.nextStep ?? "") : "";
  return cleanText(`${errorText(error)} ${nextStep}`.trim());
}
