import { homedir } from "node:os";
import { joinToken, loadKeyring } from "@ringrift/mesh";
import { shellWord } from "@ringrift/protocol/internal";
import type { Changes } from "../host/changes.ts";
import { type Places, systemPlaces } from "../host/install-paths.ts";
import { type Invitation, invitationLines, invite } from "../join/invitation.ts";
import { invitingServer, isAlone, type Plan } from "../plan/plan.ts";
import { caOf, ownEntry } from "../plan/service-config.ts";
import { accessLines, exposureLine, type Security, securityOf } from "../secure/access-lines.ts";
import { showStatus } from "./initial-status.ts";
import { isClusterReadable, isWaitingToBeAdded, migrationProblem, whatIsMissing } from "./service-status.ts";
import { sshTunnel } from "./ssh-tunnel.ts";

/** A host that is set up, and what there is to say of it. */
export interface Outcome {
  readonly plan: Plan;
  readonly places: Places;
  readonly changes: Changes;
  readonly notes: readonly string[];
  /** systemd runs its programs. */
  readonly isService: boolean;
  /** The `install.sh` that its server hands out. */
  readonly script: string | null;
}

export interface Manner {
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** Prints the status, the addresses, and what to run on other hosts. @returns the last of these */
export async function report(
  { plan, places, changes, notes: ofSetUp, script, isService }: Outcome,
  manner: Manner,
): Promise<Invitation | null> {
  const waiting = await waitingNotes(plan, places);
  const notes = [...ofSetUp, ...waiting];
  const server = manner.quiet === true || waiting.length > 0 ? null : invitingServer(plan);
  const invitation =
    server === null
      ? null
      : invite(
          ownEntry(server),
          joinToken(loadKeyring(server.meshKeyFile ?? ""), Date.now()),
          script,
          caOf(server),
        );
  if (manner.json === true || manner.quiet === true) {
    reportChanges(changes, notes, manner, invitation, securityOf(plan));
    return invitation;
  }
  if (changes.made.length > 0) console.log("");
  const shown = plan.agent ?? plan.server;
  const gpus = shown === null ? undefined : await showStatus(shown, places.settings);
  const up = `${places === systemPlaces ? "sudo " : ""}ringrift up${isService ? "" : " --foreground"}`;
  const parts = [
    addressLines(plan, places, up),
    await securityLines(plan, places, up),
    ...(plan.server === null && gpus === 0
      ? [["The agent detected no GPUs. If this host has GPUs, run: sudo ringrift doctor"]]
      : []),
    ...notes.map((note) => [note]),
    ...(invitation === null ? [] : [invitationLines(invitation, script, up)]),
  ];
  console.log(parts.flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines])).join("\n"));
  return invitation;
}

async function securityLines(plan: Plan, places: Places, up: string): Promise<readonly string[]> {
  const { server, agent } = plan;
  const isReadable =
    server === null ? agent !== null && (await isClusterReadable(agent)) : !server.tokenToRead;
  const exposure = exposureLine(plan, isReadable, up);
  if (exposure !== null) return [exposure];
  return server === null ? [] : accessLines(server, places === systemPlaces ? "sudo " : "");
}

async function waitingNotes({ server }: Plan, places: Places): Promise<readonly string[]> {
  if (server === null) return [];
  const migration = await migrationProblem(server);
  if (migration !== null && (await whatIsMissing(server))?.length !== 0)
    return [
      `${migration.summary}. ${migration.action}`,
      "On each server, `ringrift up --etcd URLS` applies the etcd settings, and `ringrift up --no-etcd` removes them. To check progress, run: ringrift servers",
    ];
  if (!(await isWaitingToBeAdded(server))) return [];
  const servers = `${places === systemPlaces ? "sudo " : ""}ringrift servers`;
  const { protocol, hostname, port, origin } = ownEntry(server);
  const address = protocol === "http:" && port === "8790" ? hostname.replace(/^\[|\]$/g, "") : origin;
  return [
    `This server is waiting to be added to the cluster. Run on any server: ${servers} add ${address}`,
    `To replace an existing server: ${servers} replace NAME ${address}`,
  ];
}

/** The end of a run that shows no status. The changes were printed as they were made. */
export function reportChanges(
  { made, isDry }: Changes,
  notes: readonly string[],
  { json }: Manner,
  join: Invitation | null = null,
  security?: Security,
): void {
  if (json === true)
    console.log(JSON.stringify({ schema: "ringrift.up/1", changes: made, notes, join, security }, null, 2));
  else {
    const unchanged = notes.length === 0 ? "This host is up to date." : "No changes would be made.";
    for (const line of [...(isDry && made.length === 0 ? [unchanged] : []), ...notes]) console.log(line);
  }
}

function addressLines({ server, agent, wasSetUp }: Plan, places: Places, up: string): readonly string[] {
  const sudo = places === systemPlaces ? "sudo " : "";
  const forCommands = sudo === "" ? ["  CLI        export PATH=~/.local/bin:$PATH"] : [];
  if (server === null) return [...forCommands, `Monitoring ${agent?.nodeId}.`];
  return [
    `  dashboard  ${server.publicUrl ?? ownEntry(server).href}`,
    ...(isAlone(server) ? sshTunnel(server.port, process.env).map((line) => `             ${line}`) : []),
    ...(server.apiTokenFile === null
      ? []
      : [
          `  API token  ${sudo}cat ${sudo === "" ? homePath(server.apiTokenFile) : shellWord(server.apiTokenFile)}`,
        ]),
    ...(wasSetUp ? [] : [`  receivers  none configured: ${sudo}ringrift notify add slack URL`]),
    ...forCommands,
    ...(isAlone(server)
      ? [
          "",
          `The server is listening on loopback only. To let other hosts join, run: ${up} --address ADDRESS`,
        ]
      : []),
  ];
}

/** The tilde stays outside the quotes, so that the shell expands it. */
function homePath(path: string): string {
  const home = `${homedir()}/`;
  return path.startsWith(home) ? `~/${shellWord(path.slice(home.length))}` : shellWord(path);
}
