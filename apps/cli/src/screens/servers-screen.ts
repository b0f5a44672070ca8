import { type ServerRow, type ServersAnswer, type StateTone, shellWord } from "@ringrift/protocol/internal";
import { problemText } from "./election-text.ts";
import { signed, table, wrap } from "./table.ts";

const states: Readonly<Record<ServerRow["state"], readonly [StateTone, string]>> = {
  leader: ["ok", "leader"],
  voting: ["ok", "voting"],
  learning: ["warning", "learning"],
  waiting: ["unknown", "not a member"],
  differs: ["critical", "mismatch"],
  unreachable: ["critical", "unreachable"],
};

export function serverName({ name, voter }: ServerRow): string {
  return name ?? voter;
}

/** The screen of `ringrift servers`. */
export function serversScreen(answer: ServersAnswer): string {
  const { servers, election } = answer;
  const rows = servers.map((row) => [
    serverName(row),
    row.url ?? "",
    // The remark names the one that is set otherwise.
    row.state === "differs" && row.problem === null
      ? signed("unknown", "mismatch with this server")
      : signed(...stateOf(row, answer)),
    row.version ?? "unknown",
  ]);
  const remarks = [
    ...electionRemarks(answer),
    ...servers
      .filter((row) => !isWaiting(row, answer))
      .flatMap((row) => remarkOf(row, answer.leaderId !== null, election.backend === "etcd")),
  ];
  return [table(["NAME", "ADDRESS", "STATE", "VERSION"], rows), ...remarks.map((text) => wrap(text, 0))].join(
    "\n\n",
  );
}

function isWaiting({ isSelf, problem }: ServerRow, { election }: ServersAnswer): boolean {
  return isSelf && problem !== null && election.problem?.isWaiting === true;
}

function stateOf(row: ServerRow, answer: ServersAnswer): readonly [StateTone, string] {
  if (isWaiting(row, answer)) return ["warning", "waiting"];
  if (row.state !== "voting" && row.state !== "learning") return states[row.state];
  const { etcd, problem } = answer.election;
  if (problem?.peerLeaderId === serverName(row)) return states.leader;
  if (problem?.isWaiting === true) return ["unknown", "connected"];
  if (etcd == null) return states[row.state];
  const isCutOff = row.isSelf ? etcd.state !== "reachable" : etcd.unavailableTo.includes(serverName(row));
  return isCutOff ? ["critical", "cannot use etcd"] : ["ok", "standby"];
}

function electionRemarks(answer: ServersAnswer): readonly string[] {
  const { backend, detail, tolerance, problem } = answer.election;
  if (backend !== "etcd" && problem?.cause == null) return [detail, toleranceText(answer)];
  return [detail, problem === null ? tolerance : problemText(problem)];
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
    ...(added === undefined ? [] : [`${name} ${wasThere ? "is already a member" : "was added"}.`]),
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
    return "This server has no known leader. Try another server. If all others are permanently lost, see: ringrift servers reset --help";
  // Those that differ from this server may have a leader.
  if (leaderId === null && listed.some(({ state }) => state === "differs"))
    return `${has}. This server has no known leader.`;
  if (leaderId === null && have < need)
    return `${has}. Quorum requires ${need}, but only ${have} can vote. Start the other servers. If they are permanently lost, see: ringrift servers reset --help`;
  if (count === 1) return `${has}. High availability requires 3.`;
  if (count === 2 && have === 2)
    return `${has} and requires both for quorum. Use this only temporarily: it is less reliable than 1 or 3 servers.`;
  const spare = Math.max(0, have - need);
  const [further, more] = have < count ? ["further ", "more "] : ["", ""];
  return `${has} and can tolerate ${spare === 0 ? `no ${further}failures` : `${spare} ${more}${spare === 1 ? "failure" : "failures"}`}.`;
}

function remarkOf(row: ServerRow, hasLeader: boolean, usesEtcd: boolean): readonly string[] {
  const { problem, state, url } = row;
  const name = serverName(row);
  if (problem !== null) return [`${problem.summary.replace(/\.?$/, ".")} ${problem.action}`];
  // Without a leader the list cannot change.
  if (!hasLeader) return [];
  // What the asked server has to do stands in a problem.
  if (state === "waiting" && !row.isSelf)
    return [
      `${name} is running but is not a member. Stop it, or add it: ringrift servers add ${shellWord(url ?? "ADDRESS")}`,
    ];
  if (state === "unreachable" && usesEtcd)
    return [`${name} is unreachable. Start it, or remove it: ringrift servers remove ${shellWord(name)}`];
  if (state === "unreachable")
    return [
      `${name} is unreachable. Start it, or replace it: ringrift servers replace ${shellWord(name)} ADDRESS`,
    ];
  return [];
}
