import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ListedEvent } from "@ringrift/protocol";
import type { Member } from "../cluster/cluster.ts";
import { startProgram, waitFor } from "../cluster/program.ts";

/** The sorted IDs of the agents that a server lists. */
export async function agentIds(server: Member): Promise<readonly string[]> {
  const { nodes } = await server.status();
  return nodes.flatMap(({ id, role }) => (role === "agent" ? id : [])).sort();
}

/** The data of a node's stored events of one name. */
export async function nodeEvents(
  server: Member,
  node: string,
  name: string,
): Promise<readonly ListedEvent["data"][]> {
  const response = await fetch(`${server.url}/v1/events?node=${node}`);
  const { events } = (await response.json()) as { readonly events: readonly ListedEvent[] };
  return events.flatMap((event) => (event.name === name ? [event.data] : []));
}

export async function runCli(
  server: Member,
  ...args: string[]
): Promise<{ readonly code: number | string; readonly output: string }> {
  const program = startProgram("cli", [...args, "--server", server.url], {});
  return { code: await program.exited, output: program.output() };
}

/** Waits until all agents are healthy, and the server has found the given number of them in a scheduler. */
export async function waitForScheduled(server: Member, scheduled: number, agents: number): Promise<void> {
  const file = join(server.dataDir, "health-server", server.id, "scheduled-nodes.json");
  await waitFor(`${scheduled} scheduled nodes`, async () => {
    const healthy = (await server.status()).nodes.filter(
      ({ role, state }) => role === "agent" && state === "healthy",
    );
    return (
      (healthy.length === agents && JSON.parse(readFileSync(file, "utf8")).nodes.length === scheduled) || null
    );
  });
}

/** Every score that the server reports until it lists only this many agents. */
export async function scoresUntil(server: Member, agents: number): Promise<readonly (number | null)[]> {
  const scores = new Set<number | null>();
  await waitFor(`${agents} remaining agents`, async () => {
    const { score, nodes } = await server.status();
    scores.add(score);
    return nodes.filter(({ role }) => role === "agent").length === agents || null;
  });
  return [...scores];
}
