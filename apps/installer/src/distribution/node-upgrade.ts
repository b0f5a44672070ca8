import { spawnSync } from "node:child_process";
import { learntServers } from "@ringrift/config/internal";
import { RingRiftError } from "@ringrift/protocol";
import { baselineVersion, isBeforeBaseline } from "@ringrift/protocol/internal";
import type { Changes } from "../host/changes.ts";
import { requestJoin, serverUrl } from "../join/join-request.ts";
import type { Plan } from "../plan/plan.ts";
import { withScheme } from "../plan/server-list.ts";
import { caOf, keyringIn } from "../plan/service-config.ts";
import { buildOf, valueIn } from "./archive.ts";
import { runningInstallDir } from "./installed-builds.ts";

const versionUnchanged = "so this host stays on its current version";

/**
 * Upgrades or rolls back a node to the build that its servers publish. Each response is sealed with this node's key and
 * contains the archive's checksum.
 *
 * @param release Releases the host lock for the downloaded installer.
 * @returns true if that installer took over; otherwise, notes for the operator
 * @throws RingRiftError if all servers reject this node
 */
export async function upgradeNode(
  { agent }: Plan,
  changes: Changes,
  release: () => void,
): Promise<true | readonly string[]> {
  const keyring = keyringIn(agent?.meshKeyFile);
  if (agent === null || agent.meshKeyFile === null || agent.meshTls !== null) return [];
  if (keyring === undefined) return ["Checking the servers for a different version requires root."];
  const ca = caOf(agent);
  const responses = await Promise.allSettled(
    learntServers(agent)
      .map((entry) => serverUrl(ca === null ? entry : withScheme(entry, "wss")))
      .map(async (server) => {
        const { installScript } = await requestJoin(server, agent.nodeId, { keyring }, ca);
        return { server: server.host, script: installScript ?? "" };
      }),
  );
  const errors = responses.flatMap((each) => (each.status === "rejected" ? [each.reason] : []));
  const isRefusal = (error: unknown): boolean =>
    error instanceof RingRiftError && ["SERVER_DENIED", "BAD_TLS"].includes(error.code);
  if (errors.length === responses.length && errors.every(isRefusal)) throw errors[0];
  const offer = chooseOffer(
    responses.flatMap((each) => (each.status === "fulfilled" ? [each.value] : [])),
    buildOf(runningInstallDir),
    process.arch,
  );
  if (!("script" in offer)) return offer;
  const argv = process.argv.slice(2);
  const args = argv.toSpliced(argv.indexOf("up"), 1);
  changes.make(`download ${buildText(offer.script)} from ${offer.server} and run its \`up\` command`, () => {
    release();
    process.exitCode =
      spawnSync("sh", ["-c", offer.script, "install.sh", ...args], { stdio: "inherit" }).status ?? 1;
  });
  return true;
}

interface Offer {
  readonly server: string;
  /** Its `install.sh`; empty if it publishes no archive. */
  readonly script: string;
}

/**
 * The build to download, or notes on why there is none. While servers differ, a node would alternate between their
 * builds.
 */
export function chooseOffer(
  responses: readonly Offer[],
  build: string,
  processor: string,
): Offer | readonly string[] {
  if (responses.length === 0) return [`No server reported its version, ${versionUnchanged}.`];
  const offers = responses.filter(({ script }) => script !== "");
  const builds = new Set(offers.map(({ script }) => valueIn(script, "build")));
  if (builds.size > 1) {
    const list = offers.map(({ server, script }) => `${server} runs ${buildText(script)}`).join(", ");
    return [`Server versions differ, ${versionUnchanged}: ${list}. Upgrade all servers first.`];
  }
  if (builds.has(build)) return [];
  if (offers.some(({ script }) => isBeforeBaseline(valueIn(script, "version")) === true))
    return [
      `The servers are older than ${baselineVersion}, ${versionUnchanged}. Upgrade them to ${baselineVersion} first.`,
    ];
  return (
    offers.find(({ script }) => valueIn(script, `sum_${processor}`) !== "") ?? [
      `No server provides an archive for ${processor}, ${versionUnchanged}.`,
    ]
  );
}

function buildText(script: string): string {
  return `RingRift ${valueIn(script, "version")} (build ${valueIn(script, "build").slice(0, 8)})`;
}
