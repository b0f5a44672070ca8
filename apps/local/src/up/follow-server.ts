import { spawnSync } from "node:child_process";
import { buildOf, valueIn } from "./archive.ts";
import type { Changes } from "./changes.ts";
import { callServer, serverUrl } from "./join-call.ts";
import { keyringIn, type Plan } from "./plan.ts";
import { thisProgram } from "./program-copy.ts";

/**
 * Upgrades a node to the build that its server hands out, or takes it back to that. The answer is sealed with the key of this node, and
 * holds the checksum of the archive.
 *
 * @returns whether that program has done all; else what people should know
 */
export async function followServer({ agent }: Plan, changes: Changes): Promise<true | readonly string[]> {
  const keyring = keyringIn(agent?.meshKeyFile);
  if (agent === null || keyring === undefined || agent.meshTls !== null) return [];
  const ask = async (server: string) => await callServer(serverUrl(server), agent.nodeId, { keyring });
  const welcome = await Promise.any(agent.servers.map(ask)).catch(() => null);
  if (welcome === null) return ["No server said which version it has, so this host keeps its own."];
  const script = welcome.installScript ?? "";
  if (valueIn(script, "build") === buildOf(thisProgram)) return [];
  if (valueIn(script, `sum_${process.arch}`) === "")
    return [`The server hands out no archive for ${process.arch}, so this host keeps its version.`];
  const words = process.argv.slice(2);
  const args = words.toSpliced(words.indexOf("up"), 1);
  changes.make(
    `fetch RingRift ${valueIn(script, "version")}, build ${valueIn(script, "build")}, from the server, and run its \`up\``,
    () => {
      process.exitCode =
        spawnSync("sh", ["-c", script, "install.sh", ...args], { stdio: "inherit" }).status ?? 1;
    },
  );
  return true;
}
