import { spawnSync } from "node:child_process";
import { learntServers } from "@ringrift/config";
import { RingRiftError } from "@ringrift/protocol";
import type { Changes } from "../host/changes.ts";
import { callServer, serverUrl } from "../join/join-request.ts";
import type { Plan } from "../plan/plan.ts";
import { withScheme } from "../plan/server-list.ts";
import { caOf, keyringIn } from "../plan/service-config.ts";
import { reloadRisk } from "../systemd/gpu-containers.ts";
import { buildOf, valueIn } from "./archive.ts";
import { thisProgram } from "./installed-builds.ts";

const keeps = "so this host stays on its current version";

/**
 * Upgrades a node to the build that its servers hand out, or takes it back to that. An answer is sealed with the key of this node, and
 * holds the checksum of the archive.
 *
 * @param release Lets the program that comes change the host.
 * @returns whether that program has done all; else what people should know
 * @throws RingRiftError where all servers refuse this node
 */
export async function followServer(
  { agent }: Plan,
  changes: Changes,
  release: () => void,
): Promise<true | readonly string[]> {
  const keyring = keyringIn(agent?.meshKeyFile);
  if (agent === null || agent.meshKeyFile === null || agent.meshTls !== null) return [];
  if (keyring === undefined) return ["Checking the servers for a different version requires root."];
  const ca = caOf(agent);
  const answers = await Promise.allSettled(
    learntServers(agent)
      .map((entry) => serverUrl(ca === null ? entry : withScheme(entry, "wss")))
      .map(async (server) => {
        const { installScript } = await callServer(server, agent.nodeId, { keyring }, ca);
        return { server: server.host, script: installScript ?? "" };
      }),
  );
  const errors = answers.flatMap((each) => (each.status === "rejected" ? [each.reason] : []));
  const isRefusal = (error: unknown): boolean =>
    error instanceof RingRiftError && ["SERVER_DENIED", "BAD_TLS"].includes(error.code);
  if (errors.length === answers.length && errors.every(isRefusal)) throw errors[0];
  const offer = chooseOffer(
    answers.flatMap((each) => (each.status === "fulfilled" ? [each.value] : [])),
    buildOf(thisProgram),
    process.arch,
  );
  if (!("script" in offer)) return offer;
  const risk = valueIn(offer.script, "reload") === "" ? reloadRisk() : null;
  if (risk !== null)
    return [
      `The installer for the servers' ${buildText(offer.script)} always reloads systemd, and ${risk}, ${keeps}. Run \`sudo ringrift up\` again when no container uses GPUs.`,
    ];
  const words = process.argv.slice(2);
  const args = words.toSpliced(words.indexOf("up"), 1);
  changes.make(`download ${buildText(offer.script)} from ${offer.server} and run its \`up\` command`, () => {
    release();
    process.exitCode =
      spawnSync("sh", ["-c", offer.script, "install.sh", ...args], { stdio: "inherit" }).status ?? 1;
  });
  return true;
}

interface Offer {
  readonly server: string;
  /** Its `install.sh`; empty where it hands out nothing. */
  readonly script: string;
}

/** What to fetch, else what to say. While servers differ, a node would go back and forth between them. */
export function chooseOffer(
  answers: readonly Offer[],
  build: string,
  processor: string,
): Offer | readonly string[] {
  if (answers.length === 0) return [`No server reported its version, ${keeps}.`];
  const offers = answers.filter(({ script }) => script !== "");
  const builds = new Set(offers.map(({ script }) => valueIn(script, "build")));
  if (builds.size > 1) {
    const list = offers.map(({ server, script }) => `${server} runs ${buildText(script)}`).join(", ");
    return [`Server versions differ, ${keeps}: ${list}. Upgrade all servers first.`];
  }
  if (builds.has(build)) return [];
  return (
    offers.find(({ script }) => valueIn(script, `sum_${processor}`) !== "") ?? [
      `No server provides an archive for ${processor}, ${keeps}.`,
    ]
  );
}

function buildText(script: string): string {
  return `RingRift ${valueIn(script, "version")} (build ${valueIn(script, "build").slice(0, 8)})`;
}
