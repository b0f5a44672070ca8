// core: pure
import type { MeshStatus } from "@ringrift/mesh";
import type { AlertMessages } from "@ringrift/notify";
import type { NodeHealth } from "@ringrift/protocol";
import { electionOf, leaderlessTexts, reportingServers } from "../state/election.ts";
import { isServerExcluded } from "../state/listed-servers.ts";
import { diskLeaderlessFault, unsavedVotes } from "../state/own-faults.ts";

type ServerFacts = ReturnType<ConstructorParameters<typeof AlertMessages>[0]["servers"]>;

/** Whether the cluster lacks a leader, why, and which server sends that notification. */
export function notifierFacts(
  mesh: MeshStatus,
  healthOf: (server: string) => NodeHealth | null = () => null,
): ServerFacts {
  const election = electionOf(mesh);
  const [{ problem }, texts] = [election, leaderlessTexts(election)];
  const facts = { ...mesh, isExcluded: isServerExcluded(mesh) };
  if (problem === null || texts === null) return facts;
  // This also resolves a notification that this server sent before the others recovered.
  if (problem.peerLeaderId !== null) return { ...mesh, leaderId: problem.peerLeaderId };
  const { summary, ...advice } = texts;
  if (problem.cause !== null) return { ...facts, outage: texts, outageSenders: outageSenders(mesh) };
  const servers = mesh.members.flatMap(({ id, role }) => (role === "server" ? id : [])).sort();
  const unsaved = unsavedVotes(servers.flatMap((id) => healthOf(id) ?? []));
  if (unsaved.length === 0) return { ...facts, outage: advice };
  const fault = diskLeaderlessFault(unsaved, mesh);
  const evidence = `${fault.evidence?.slice(0, 300) ?? ""} ${problem.impact}`.trim();
  return { ...facts, outage: { summary: fault.summary, action: fault.action, evidence, endsEpoch: true } };
}

/** A mismatched server may not notify, and one that has never had a term may not know the receivers. */
function outageSenders(mesh: MeshStatus): readonly string[] {
  const states = ["voting", "learning"];
  return reportingServers(mesh)
    .filter(({ says }) => mesh.term === 0 || !says?.epoch.endsWith(".0"))
    .map(({ peer }) => peer)
    .filter((peer) => mesh.servers?.some(({ name, state }) => name === peer && states.includes(state)));
}
