import type { PortMeasurement } from "@ringrift/protocol/internal";
import type { RdmaConfig } from "../../config/config-schema.ts";
import type { Verdict } from "../core/verdict.ts";
import { judgeLoopback, type LoopbackResult, slowness } from "./loopback-verdict.ts";
import type { Perftest } from "./perftest.ts";
import { parsePerftest } from "./perftest-output.ts";
import type { RdmaHost, TestPort } from "./rdma-host.ts";

/** Tests each active port against itself. A slow one gets a second attempt. */
export async function runLoopbackTest(
  perftest: Perftest,
  { ports }: RdmaHost,
  config: RdmaConfig,
  signal: AbortSignal,
): Promise<Verdict> {
  const active = ports.filter(({ port }) => port.isActive);
  const results: LoopbackResult[] = [];
  for (const target of active) {
    const { name, model, gigabitsPerSecond, isSoftware } = target.port;
    results.push({
      name,
      // The loopback of a software device only measures the CPU.
      kind: isSoftware ? name : `${model} ${gigabitsPerSecond}`,
      measurement: await measure(perftest, target, signal),
    });
  }
  for (const [index, result] of results.entries()) {
    const target = active[index];
    if (target === undefined || slowness(result, results) === null) continue;
    const measurement = await measure(perftest, target, signal);
    if (!("problem" in measurement)) results[index] = { ...result, measurement };
  }
  return judgeLoopback(results, config.enabled === true);
}

async function measure(perftest: Perftest, target: TestPort, signal: AbortSignal): Promise<PortMeasurement> {
  if (target.problem !== undefined) return { problem: target.problem };
  signal.throwIfAborted();
  const done = new AbortController();
  const either = AbortSignal.any([signal, done.signal]);
  const [listener, [written = { problem: "" }]] = await Promise.all([
    // Without its listener, the writer would only wait.
    perftest.listen([target], either).then(([run]) => {
      if (run?.code !== 0) done.abort();
      return run;
    }),
    perftest.write("127.0.0.1", [target], either).finally(() => done.abort()),
  ]);
  return "problem" in written && listener?.end === "exited" ? parsePerftest(listener) : written;
}
