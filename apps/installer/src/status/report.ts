import { homedir } from "node:os";
import { loadKeyring } from "@ringrift/mesh";
import { joinToken } from "@ringrift/mesh/internal";
import { shellWord } from "@ringrift/protocol/internal";
import type { Changes } from "../host/changes.ts";
import { type InstallPaths, systemPaths } from "../host/install-paths.ts";
import { type Invitation, invitationLines, invite } from "../join/invitation.ts";
import { invitingServer, isLoopbackOnly, type Plan } from "../plan/plan.ts";
import { advertisedUrl, caOf } from "../plan/service-config.ts";
import { accessLines, exposureLine, type Security, securityOf } from "../secure/access-lines.ts";
import { showStatus } from "./initial-status.ts";
import {
  isClusterReadable,
  isWaitingToBeAdded,
  migrationProblem,
  readinessProblems,
} from "./service-status.ts";
import { sshTunnel } from "./ssh-tunnel.ts";

/** The result of setting up a host. */
export interface Outcome {
  readonly plan: Plan;
  readonly paths: InstallPaths;
  readonly changes: Changes;
  readonly notes: readonly string[];
  /** Whether systemd runs the services. */
  readonly isService: boolean;
  /** The `install.sh` that its server publishes. */
  readonly script: string | null;
}

export interface OutputOptions {
  readonly quiet?: boolean;
  readonly json?: boolean;
}

/** Prints the status, the addresses and the join commands. @returns the join commands */
export async function report(
  { plan, paths, changes, notes: setupNotes, script, isService }: Outcome,
  output: OutputOptions,
): Promise<Invitation | null> {
  const waiting = await waitingNotes(plan, paths);
  const notes = [...setupNotes, ...waiting];
  const server = output.quiet === true || waiting.length > 0 ? null : invitingServer(plan);
  const invitation =
    server === null
      ? null
      : invite(
          advertisedUrl(server),
          joinToken(loadKeyring(server.meshKeyFile ?? ""), Date.now()),
          script,
          caOf(server),
        );
  if (output.json === true || output.quiet === true) {
    reportChanges(changes, notes, output, invitation, securityOf(plan));
    return invitation;
  }
  if (changes.made.length > 0) console.log("");
  const shown = plan.agent ?? plan.server;
  const gpus = shown === null ? undefined : await showStatus(shown, paths.settings);
  const up = `${paths === systemPaths ? "sudo " : ""}ringrift up${isService ? "" : " --foreground"}`;
  const parts = [
    addressLines(plan, paths, up),
    await securityLines(plan, paths, up),
    ...(plan.server === null && gpus === 0
      ? [["The agent detected no GPUs. If this host has GPUs, run: sudo ringrift doctor"]]
      : []),
    ...notes.map((note) => [note]),
    ...(invitation === null ? [] : [invitationLines(invitation, script, up)]),
  ];
  console.log(parts.flatMap((lines) => (lines.length === 0 ? [] : ["", ...lines])).join("\n"));
  return invitation;
}

async function securityLines(plan: Plan, paths: InstallPaths, up: string): Promise<readonly string[]> {
  const { server, agent } = plan;
  const isReadable =
    server === null ? agent !== null && (await isClusterReadable(agent)) : !server.tokenToRead;
  const exposure = exposureLine(plan, isReadable, up);
  if (exposure !== null) return [exposure];
  return server === null ? [] : accessLines(server, paths === systemPaths ? "sudo " : "");
}

async function waitingNotes({ server }: Plan, paths: InstallPaths): Promise<readonly string[]> {
  if (server === null) return [];
  const migration = await migrationProblem(server);
  if (migration !== null && (await readinessProblems(server))?.length !== 0)
    return [
      `${migration.summary}. ${migration.action}`,
      "On each server, `ringrift up --etcd URLS` applies the etcd settings, and `ringrift up --no-etcd` removes them. To check progress, run: ringrift servers",
    ];
  if (!(await isWaitingToBeAdded(server))) return [];
  const servers = `${paths === systemPaths ? "sudo " : ""}ringrift servers`;
  const { protocol, hostname, port, origin } = advertisedUrl(server);
  const address = protocol === "http:" && port === "8790" ? hostname.replace(/^\[|\]$/g, "") : origin;
  return [
    `This server is waiting to be added to the cluster. Run on any server: ${servers} add ${address}`,
    `To replace an existing server: ${servers} replace NAME ${address}`,
  ];
}

/** The end of a run that shows no status. The changes were printed as they were made. */
export function reportChanges(
  { made, isDryRun }: Changes,
  notes: readonly string[],
  { json }: OutputOptions,
  join: Invitation | null = null,
  security?: Security,
): void {
  if (json === true)
    console.log(JSON.stringify({ schema: "ringrift.up/1", changes: made, notes, join, security }, null, 2));
  else {
    const unchanged = notes.length === 0 ? "This host is up to date." : "No changes would be made.";
    for (const line of [...(isDryRun && made.length === 0 ? [unchanged] : []), ...notes]) console.log(line);
  }
}

function addressLines({ server, agent, wasSetUp }: Plan, paths: InstallPaths, up: string): readonly string[] {
  const sudo = paths === systemPaths ? "sudo " : "";
  const forCommands = sudo === "" ? ["  CLI        export PATH=~/.local/bin:$PATH"] : [];
  if (server === null) return [...forCommands, `Monitoring ${agent?.nodeId}.`];
  return [
    `  dashboard  ${server.publicUrl ?? advertisedUrl(server).href}`,
    ...(isLoopbackOnly(server)
      ? sshTunnel(server.port, process.env).map((line) => `             ${line}`)
      : []),
    ...(server.apiTokenFile === null
      ? []
      : [
          `  API token  ${sudo}cat ${sudo === "" ? homePath(server.apiTokenFile) : shellWord(server.apiTokenFile)}`,
        ]),
    ...(wasSetUp ? [] : [`  receivers  none configured: ${sudo}ringrift notify add slack URL`]),
    ...forCommands,
    ...(isLoopbackOnly(server)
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
