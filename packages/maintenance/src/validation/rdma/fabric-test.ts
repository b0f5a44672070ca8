import { once } from "node:events";
import { networkInterfaces } from "node:os";
import {
  errorText,
  type FabricEndpoint,
  type FabricStep,
  type PortResult,
} from "@ringrift/protocol/internal";
import type { RdmaConfig } from "../../config/config-schema.ts";
import type { FabricLink } from "../../host-actions.ts";
import { resultText } from "../core/result-text.ts";
import { untested, type Verdict } from "../core/verdict.ts";
import { parametersText } from "../test-parameters.ts";
import { judgeFabric } from "./fabric-verdict.ts";
import type { Perftest } from "./perftest.ts";
import type { RdmaHost } from "./rdma-host.ts";

/** Offers the host's ports to the leader and follows its steps. Resolves when all test processes have exited. */
export async function runFabricTest(
  perftest: Perftest,
  host: RdmaHost,
  config: RdmaConfig,
  link: FabricLink,
  signal: AbortSignal,
): Promise<Verdict> {
  const address = setupAddress(config.interface ?? host.managementInterface);
  if (address === undefined)
    return untested(
      "No IPv4 address was found at which partners can connect.",
      "Set rdma.interface in maintenance.yaml.",
    );
  const endpoint = endpointOf(
    host,
    address,
    `perftest ${await perftest.version(signal)}, ${parametersText(config)}, ${config.timeoutSeconds} s timeout`,
  );
  const finished = Promise.withResolvers<readonly PortResult[]>();

  async function follow(step: FabricStep, stop: AbortSignal): Promise<void> {
    if (step.role === "finish") return finished.resolve(step.ports);
    if (stop.aborted) return;
    if (step.role === "listen")
      return void (await perftest.listen(
        step.ports.flatMap((at) => host.ports[at] ?? []),
        stop,
      ));
    const targets = step.targets.flatMap(({ port, tcpPort }) =>
      host.ports[port] ? { ...host.ports[port], tcpPort } : [],
    );
    const measurements = await perftest
      .write(step.address, targets, stop)
      .catch((error: unknown) => targets.map(() => ({ problem: resultText(errorText(error)) })));
    if (!stop.aborted) link.report({ endpoint, written: { id: step.id, measurements } });
  }

  let current = new AbortController();
  let work = Promise.resolve();
  link.onStep((step) => {
    current.abort();
    current = new AbortController();
    const stop = AbortSignal.any([signal, current.signal]);
    // The partner reports a listener that did not start.
    work = work.then(() => follow(step, stop)).catch(() => {});
  });
  link.report({ endpoint });
  try {
    signal.throwIfAborted();
    return judgeFabric(await Promise.race([finished.promise, once(signal, "abort").then(() => [])]));
  } finally {
    link.onStep(() => {});
    current.abort();
    await work;
  }
}

/** Nodes whose tests could disagree for another reason than a fault get different setups, and are never paired. */
function endpointOf({ ports }: RdmaHost, address: string, tool: string): FabricEndpoint {
  // The highest rate, so that a link that has trained down is still compared with the others.
  const rate = Math.max(...ports.map(({ port }) => (port.isActive ? port.gigabitsPerSecond : 0)));
  const addresses = Object.values(networkInterfaces()).flat();
  return {
    address,
    linkBytesPerSecond: ports[0]?.port.isSoftware ? undefined : rate * 125e6,
    setup: resultText(`${ports.length} x ${rate} Gb/s ${ports[0]?.port.fabric}, ${tool}`),
    ports: ports.map(({ port, tcpPort, problem }) => {
      const own = addresses.find((each) => each?.address === port.gid?.ipv4);
      const mask = own?.netmask.split(".") ?? [];
      const subnet = own?.address.split(".").map((byte, index) => Number(byte) & Number(mask[index]));
      return {
        name: resultText(port.name, 60),
        tcpPort,
        subnet: subnet?.join("."),
        isDown: !port.isActive,
        problem,
      };
    }),
  };
}

function setupAddress(name: string | undefined): string | undefined {
  const all = networkInterfaces();
  const candidates =
    name === undefined
      ? Object.values(all)
          .flat()
          .filter((each) => !each?.internal)
      : all[name];
  return candidates?.find((each) => each?.family === "IPv4")?.address;
}
