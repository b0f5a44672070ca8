import { learntServers } from "@ringrift/config/internal";
import { connectionFault } from "@ringrift/http-client";
import { RingRiftError } from "@ringrift/protocol";
import { baselineVersion, isBeforeBaseline } from "@ringrift/protocol/internal";
import { z } from "zod";
import { serverUrl } from "../join/join-request.ts";
import type { Plan } from "../plan/plan.ts";
import { withScheme } from "../plan/server-list.ts";
import { isInList, type ServiceConfig, usesTls } from "../plan/service-config.ts";
import { readJson, serviceUrl } from "../status/service-status.ts";

const maxNamedMembers = 10;
/** Only fields that every release sends. */
const memberList = z.object({
  members: z.array(z.object({ id: z.string(), role: z.string(), link: z.string(), version: z.string() })),
  mesh: z.object({ links: z.array(z.unknown()) }),
});
type MemberList = z.output<typeof memberList>;
type Member = MemberList["members"][number];

interface PreflightOptions {
  /** The server that a node joins, which may belong to another cluster than its running agent. */
  readonly join?: string | undefined;
  /** This host's server is not expected to respond, for example because it is stopped. */
  readonly mayBeUnreadable: boolean;
}

/**
 * Checks that a new build would not disconnect this host from members older than the baseline. It changes nothing.
 *
 * @returns notes for the operator
 * @throws RingRiftError `MEMBERS_TOO_OLD`, or `MEMBERS_UNKNOWN` if this host's server is running but does not list them
 */
export async function preflightUpgrade(plan: Plan, options: PreflightOptions): Promise<readonly string[]> {
  const config = plan.server === null ? plan.agent : (plan.previousServer ?? plan.server);
  if (config === null || (!plan.wasSetUp && options.join === undefined)) return [];
  const members = (await localMembers(config, options)) ?? (await remoteMembers(config));
  if (members === null)
    return plan.wasSetUp
      ? [
          `The versions of the other members could not be checked. Members older than ${baselineVersion} cannot connect to this version. To list them, run: ringrift members`,
        ]
      : [];
  // This command upgrades the host's own services, and agents do not connect to each other.
  const own = [config.nodeId, plan.agent?.nodeId];
  const peers = members.filter(
    ({ id, role }) => !own.includes(id) && (plan.server !== null || role === "server"),
  );
  const outdated = peers.filter(
    ({ link, version }) => !["down", "left"].includes(link) && isBeforeBaseline(version) !== false,
  );
  if (outdated.length === 0) return [];
  throw new RingRiftError(
    `This version cannot connect to members older than ${baselineVersion}: ${membersText(outdated)}.`,
    {
      code: "MEMBERS_TOO_OLD",
      nextStep: `Nothing was changed. Upgrade all servers and agents to ${baselineVersion} first, then rerun this command. See \`ringrift manual upgrades\`.`,
    },
  );
}

/** The members according to this host's service; null if it is stopped or disconnected. */
async function localMembers(
  config: ServiceConfig,
  { join, mayBeUnreadable }: PreflightOptions,
): Promise<readonly Member[] | null> {
  if (join !== undefined) return null;
  // A configuration copied from another server has no TLS address for this host.
  if (config.program === "health-server" && usesTls(config) && !isInList(config)) return null;
  try {
    const { members, mesh } = await readMembers(config, serviceUrl(config));
    // A disconnected agent keeps its last list, although the servers may have been upgraded since.
    return config.program === "node-agent" && mesh.links.length === 0 ? null : members;
  } catch (cause) {
    const { fault, reason } = connectionFault(cause);
    if (fault === "refused" || mayBeUnreadable || config.program === "node-agent") return null;
    throw new RingRiftError(
      `Failed to read the members' versions from ${serviceUrl(config)}: ${reason}. Members older than ${baselineVersion} cannot connect to this version.`,
      {
        code: "MEMBERS_UNKNOWN",
        nextStep: `Nothing was changed. Rerun this command when \`ringrift members\` works. If you know that all members run ${baselineVersion} or later, you can stop this server and upgrade it.`,
        cause,
      },
    );
  }
}

/** The members according to the first server that lists them; null if none does. */
async function remoteMembers(config: ServiceConfig): Promise<readonly Member[] | null> {
  const origins = learntServers(config).map(
    (entry) => serverUrl(config.meshTlsCaFile === null ? entry : withScheme(entry, "wss")).href,
  );
  const list = await Promise.any(origins.map((origin) => readMembers(config, origin))).catch(() => null);
  return list?.members ?? null;
}

async function readMembers(config: ServiceConfig, base: string): Promise<MemberList> {
  const list = memberList.safeParse(await readJson(config, new URL("v1/members", base)));
  if (list.success) return list.data;
  throw new RingRiftError("the response is not a member list", { code: "SERVER_ANSWER_BAD" });
}

function membersText(members: readonly Member[]): string {
  const named = members
    .toSorted((a, b) => a.id.localeCompare(b.id, "en", { numeric: true }))
    .slice(0, maxNamedMembers)
    .map(({ id, version }) => `${id} (${isBeforeBaseline(version) === null ? "unknown version" : version})`);
  const rest = members.length - named.length;
  return `${named.join(", ")}${rest > 0 ? ` and ${rest} more` : ""}`;
}
