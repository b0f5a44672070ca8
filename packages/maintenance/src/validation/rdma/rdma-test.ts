import { errorText } from "@ringrift/protocol/internal";
import type { RdmaConfig } from "../../config/config-schema.ts";
import type { FabricLink } from "../../host-actions.ts";
import { type TestedGpu, untested } from "../core/verdict.ts";
import type { PlannedTest, TestVerdict } from "../node-tests.ts";
import { runFabricTest } from "./fabric-test.ts";
import { runLoopbackTest } from "./loopback-test.ts";
import { Perftest } from "./perftest.ts";
import { noPerftest, noPorts, readRdmaHost } from "./rdma-host.ts";

/**
 * The loopback test, or with a link to the leader, the fabric test.
 * Empty if nobody asked for it and the host has no compute ports.
 */
export async function rdmaTests(
  config: RdmaConfig,
  hostRoot: string,
  gpus: readonly TestedGpu[],
  link?: FabricLink,
): Promise<readonly PlannedTest[]> {
  const isOptional = link === undefined && config.enabled === undefined;
  const host = await readRdmaHost(config, hostRoot, gpus).catch(errorText);
  if (isOptional && typeof host !== "string" && host.ports.length === 0) return [];

  async function run(signal: AbortSignal): Promise<TestVerdict> {
    if (config.enabled === false)
      return untested("RDMA tests are disabled on this node.", "Remove rdma.enabled from maintenance.yaml.");
    if (typeof host === "string")
      return untested(
        `Failed to find the ports: ${host}.`,
        "Check `ibstat`, and rdma.ports in maintenance.yaml.",
      );
    if (!host.ports.some(({ port }) => port.isActive)) return { ...noPorts, notes: host.notes };
    const perftest = Perftest.find(config, hostRoot);
    if (perftest === null) return noPerftest(config);
    const { notes = [], ...verdict } = await (link === undefined
      ? runLoopbackTest(perftest, host, config, signal)
      : runFabricTest(perftest, host, config, link, signal)
    ).catch(
      (error: unknown): TestVerdict =>
        untested(
          `Failed to run ${config.path}: ${errorText(error)}`,
          "Check the rdma settings in maintenance.yaml.",
        ),
    );
    const { survivors } = perftest;
    return signal.aborted
      ? { ...untested("Aborted.", ""), survivors }
      : { ...verdict, notes: [...notes, ...host.notes], survivors };
  }

  return [{ name: link === undefined ? "rdma" : "fabric", coversGpus: false, isOptional, run }];
}
