import { createInterface } from "node:readline/promises";
import { exitCodes } from "@ringrift/program/internal";
import { RingRiftError } from "@ringrift/protocol";
import {
  matchNodes,
  readServerAddress,
  type ServerRow,
  type ServersAnswer,
  serversAnswerSchema,
} from "@ringrift/protocol/internal";
import { type Command, CommanderError } from "commander";
import { type ClientOptions, getAnswer, postJson } from "../ask/client.ts";
import type { FirstAnswer } from "../ask/first-answer.ts";
import { isOfThisHost } from "../ask/server-address.ts";
import { type CommandLine, examples, notice } from "../command-line.ts";
import { changedScreen, serverName, serversScreen } from "../screens/servers-screen.ts";

const path = "/v1/servers";
/** A server answers within 25 s, at the latest that the outcome is not known. */
const longestChangeMs = 30_000;
const aboutAddress = "An address is a host, host:port or URL. The server must already be running.";

export function addServers(program: Command, line: CommandLine): void {
  const servers = program
    .command("servers")
    .description("List, add, remove or replace servers")
    .addHelpText(
      "after",
      examples(
        "ringrift servers",
        "ringrift servers add 10.0.0.2",
        "ringrift servers replace coord-2 10.0.0.4",
      ),
    )
    .action(async () => {
      const { value } = await askForList(line);
      line.print({ json: value, screen: serversScreen(value) });
    });
  servers
    .command("add <address>")
    .description("Add a server to the cluster (maximum: 7)")
    .addHelpText("after", `\n${aboutAddress}\n${examples("ringrift servers add 10.0.0.2")}`)
    .action((add: string) => change(line, { add }));
  servers
    .command("remove <name>")
    .description("Remove a server by name or address, even if it is the leader or is down")
    .addHelpText("after", examples("ringrift servers remove coord-3"))
    .action((remove: string) => change(line, { remove }));
  servers
    .command("replace <name> <address>")
    .description("Replace a server")
    .addHelpText("after", `\n${aboutAddress}\n${examples("ringrift servers replace coord-2 10.0.0.4")}`)
    .action((remove: string, add: string) => change(line, { add, remove }));
  servers
    .command("reset")
    .description("Force a single-server cluster after permanent loss of all other servers")
    .option("--yes", "Skip confirmation")
    .addHelpText(
      "after",
      `
Resets the local server, or --server. The server keeps its receivers, silences and
retired nodes, and agents follow it. If the other servers are only partitioned,
the cluster has two leaders until they reconnect.
${examples("sudo ringrift servers reset")}`,
    )
    .action((options: { readonly yes?: boolean }) => reset(line, options));
}

/** Prefers a server of the list that knows the leader: one that waits or is cut off knows less. */
async function askForList(line: CommandLine): Promise<Pick<FirstAnswer<ServersAnswer>, "server" | "value">> {
  let second: Pick<FirstAnswer<ServersAnswer>, "server" | "value"> | undefined;
  try {
    return await line.ask(async (server) => {
      const value = await getAnswer(path, serversAnswerSchema, server);
      if (value.leaderId !== null && value.servers.some(({ isSelf, isListed }) => isSelf && isListed))
        return value;
      second ??= { server: server.server, value };
      throw new Error("no known leader");
    });
  } catch (error) {
    if (second === undefined) throw error;
    return second;
  }
}

async function change(
  line: CommandLine,
  wanted: { readonly add?: string; readonly remove?: string },
): Promise<void> {
  const { value: before, server } = await askForList(line);
  const listed = before.servers.filter(({ isListed }) => isListed);
  const isSecure = listed.some(({ url }) => url?.startsWith("wss:"));
  const add =
    wanted.add === undefined ? undefined : (readServerAddress(wanted.add, { isSecure })?.mesh ?? null);
  if (add === null) throw usage(`Invalid server address "${wanted.add}": expected host, host:port or a URL.`);
  const removed = wanted.remove === undefined ? undefined : findServer(listed, wanted.remove, isSecure);
  const answer = await post(line, server, path, { add, remove: removed?.voter ?? wanted.remove });
  line.print({ json: answer, screen: changedScreen(answer, { before: listed, added: add, removed }) });
}

function findServer(listed: readonly ServerRow[], text: string, isSecure: boolean): ServerRow | undefined {
  const address = readServerAddress(text, { isSecure })?.mesh;
  const names = listed.flatMap(({ name, voter }) => [name ?? voter, voter]);
  const [id] = text.includes("*") ? [] : (matchNodes([text], names).get(text) ?? []);
  return (
    listed.find(({ name, voter }) => name === id || voter === id) ??
    listed.find(({ url }) => url !== null && url === address)
  );
}

/** Only one server gets the change: a second one would try to make it again. */
async function post(line: CommandLine, server: string, to: string, body: object): Promise<ServersAnswer> {
  return await line.change(async (asked) => serversAnswerSchema.parse(await postJson(to, asked, body)), {
    server,
    timeoutMs: longestChangeMs,
  });
}

async function reset(line: CommandLine, options: { readonly yes?: boolean }): Promise<void> {
  const server = await serverToReset(line.servers());
  const { servers, leaderId, election } = await getAnswer(path, serversAnswerSchema, server);
  if (election.backend === "etcd")
    throw new RingRiftError("A reset does not apply to etcd: any one server that reaches etcd can lead.", {
      code: "SERVERS_UNSAFE",
      nextStep: election.problem?.action ?? "To remove a server, run: ringrift servers remove NAME",
    });
  const self = servers.find(({ isSelf }) => isSelf);
  const name = self === undefined ? server.server : serverName(self);
  const others = servers.filter(({ isSelf, isListed }) => isListed && !isSelf).map(serverName);
  if (leaderId !== null && others.length > 0)
    throw new RingRiftError(`No reset is needed: the cluster has a leader (${leaderId}).`, {
      code: "SERVERS_UNSAFE",
      nextStep: "To remove a server, run: ringrift servers remove NAME",
    });
  if (options.yes !== true)
    await confirm(
      `This makes ${name} (${server.server}) the only server in the cluster. Agents will follow it.`,
      ...(others.length === 0 ? [] : [`Servers to remove: ${others.join(", ")}.`]),
      "Continue only if all other servers are permanently lost. If they are still running, the cluster will have two leaders.",
    );
  const answer = await post(line, server.server, `${path}/reset`, {});
  line.print({
    json: answer,
    screen: `${name} is now the only server in the cluster.\n\n${serversScreen(answer)}`,
  });
}

/** The only one, or that of this host. Never the first that answers. */
async function serverToReset(servers: readonly ClientOptions[]): Promise<ClientOptions> {
  const areHere = await Promise.all(
    servers.map(({ server }) => servers.length === 1 || isOfThisHost(server)),
  );
  const [only, second] = servers.filter((_, index) => areHere[index]);
  if (only !== undefined && second === undefined) return only;
  throw usage("Run this command on the surviving server, or specify it with --server URL.");
}

async function confirm(...warning: readonly string[]): Promise<void> {
  notice(warning.join("\n"));
  if (!process.stdin.isTTY)
    throw usage("No changes were made. Run this command in a terminal, or add --yes.");
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  // Ctrl-C and Ctrl-D mean no.
  const reply = await terminal.question("Type yes to continue: ").catch(() => "");
  terminal.close();
  if (reply.trim().toLowerCase() !== "yes")
    throw new RingRiftError("No changes were made.", { code: "REFUSED" });
}

function usage(text: string): CommanderError {
  return new CommanderError(exitCodes.usage, "servers", text);
}
