import { type ServerRow, type ServersAnswer, type StateTone, shellWord } from "@ringrift/protocol";
import { signed, table, wrap } from "./table.ts";

const states: Readonly<Record<ServerRow["state"], readonly [StateTone, string]>> = {
  leader: ["ok", "leader"],
  voting: ["ok", "voting"],
  learning: ["warning", "learning"],
  waiting: ["unknown", "not in the list"],
  differs: ["critical", "differs"],
  unreachable: ["critical", "does not answer"],
};

export function serverName({ name, voter }: ServerRow): string {
  return name ?? voter;
}

/** The screen of `ringrift servers`. */
export function serversScreen(answer: ServersAnswer): string {
  const { servers } = answer;
  const rows = servers.map((row) => [
    serverName(row),
    row.url ?? "",
    // The remark names the one that is set otherwise.
    row.state === "differs" && row.problem === null
      ? signed("unknown", "differs from this one")
      : signed(...states[row.state]),
    row.version ?? "unknown",
  ]);
  const remarks = [
    toleranceText(answer),
    ...servers.flatMap((row) => remarkOf(row, answer.leaderId !== null)),
  ];
  return [table(["NAME", "ADDRESS", "STATE", "VERSION"], rows), ...remarks.map((text) => wrap(text, 0))].join(
    "\n\n",
  );
}

/** What one change was to do. */
interface Change {
  readonly before: readonly ServerRow[];
  readonly added?: string | undefined;
  readonly removed?: ServerRow | undefined;
}

/** The list after a change, and what is left to do. */
export function changedScreen(answer: ServersAnswer, { before, added, removed }: Change): string {
  const listed = answer.servers.filter(({ isListed }) => isListed);
  const come = listed.find(({ url }) => url === added);
  const name = come === undefined ? added : serverName(come);
  const wasThere = before.some(({ url }) => url === added) && removed?.url !== added;
  const isGone = removed !== undefined && serverName(removed) !== name && removed.voter !== come?.voter;
  const lines = [
    ...(added === undefined ? [] : [`${name} ${wasThere ? "was in the list already" : "was added"}.`]),
    ...(isGone ? [`${serverName(removed)} was removed.`] : []),
    ...(isGone && removed.state !== "unreachable" && removed.url !== added ? ["You can stop it now."] : []),
  ];
  return `${lines.join(" ")}\n\n${serversScreen({ ...answer, servers: listed })}`;
}

function toleranceText({ servers, leaderId, voting: have }: ServersAnswer): string {
  const listed = servers.filter(({ isListed }) => isListed);
  const count = listed.length;
  const need = Math.floor(count / 2) + 1;
  const has = `The cluster has ${count} ${count === 1 ? "server" : "servers"}`;
  // Its list may be no more than the hint of its settings.
  if (leaderId === null && !listed.some(({ isSelf }) => isSelf))
    return "This server knows no leader. Ask another one. If all others are lost for good, see: ringrift servers reset --help";
  // Those that differ from this server may have a leader.
  if (leaderId === null && listed.some(({ state }) => state === "differs"))
    return `${has}. This one knows no leader.`;
  if (leaderId === null && have < need)
    return `${has}. A leader needs ${need}, and ${have} can vote. Start the others. If they are lost for good, see: ringrift servers reset --help`;
  if (count === 1) return `${has}. With 3, one may fail.`;
  if (count === 2 && have === 2)
    return `${has} and needs both. That is fine for a short time, but less safe than 1 or 3.`;
  const spare = Math.max(0, have - need);
  const [further, more] = have < count ? ["further ", "more "] : ["", ""];
  return `${has}. ${spare === 0 ? `No ${further}server` : `${spare} ${more}of them`} may fail.`;
}

function remarkOf(row: ServerRow, hasLeader: boolean): readonly string[] {
  const { problem, state, url } = row;
  const name = serverName(row);
  if (problem !== null) return [`${problem.summary.replace(/\.?$/, ".")} ${problem.action}`];
  // Without a leader the list cannot change.
  if (!hasLeader) return [];
  // What the asked server has to do stands in a problem.
  if (state === "waiting" && !row.isSelf)
    return [
      `${name} runs, and is not in the list. Stop it, or add it: ringrift servers add ${shellWord(url ?? "ADDRESS")}`,
    ];
  if (state === "unreachable")
    return [
      `${name} does not answer. Start it, or set up another server: ringrift servers replace ${shellWord(name)} ADDRESS`,
    ];
  return [];
}
