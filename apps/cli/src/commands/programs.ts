import type { Command } from "commander";
import { importBeside } from "../beside.ts";
import { type CommandLine, examples } from "../command-line.ts";
import { badValue, readPort } from "../option-value.ts";
import { table } from "../screens/table.ts";
import { runService, type ServiceVerb, services } from "../services.ts";

/** Runs one server and one agent. */
export function addStart(program: Command): void {
  program
    .command("start")
    .description("Run a local server and agent for evaluation")
    .option("--host <address>", "Listen address, so that agents on other hosts can connect")
    .option("--port <port>", "Server and dashboard port (default: 8790)", readPort("port"))
    .option("--agent-port <port>", "Agent port (default: 8791)", readPort("agent-port"))
    .addHelpText(
      "after",
      examples(
        "ringrift start",
        "ringrift start --port 9000 --agent-port 9001",
        "ringrift start --host 10.0.0.5",
      ),
    )
    .action(async ({ host, port, agentPort }: Partial<Record<"host" | "port" | "agentPort", string>>) => {
      if (port !== undefined) process.env.RINGRIFT_HEALTH_SERVER_PORT = port;
      if (agentPort !== undefined) process.env.RINGRIFT_AGENT_PORT = agentPort;
      const { start } = await importBeside<{ start(host?: string): Promise<void> }>("./start.js");
      await start(host);
    });
}

export function addDemo(program: Command, line: CommandLine): void {
  program
    .command("demo")
    .description("Run a simulated 96-GPU cluster with injected faults")
    .option("--list", "List the scenes, each of which injects one fault")
    .option("--scene <name>", "Start at this scene, then continue with the following ones")
    .addHelpText("after", examples("ringrift demo", "ringrift demo --list", "ringrift demo --scene rack"))
    .action(async ({ list, scene }: { list?: boolean; scene?: string }) => {
      const { scenes } = await importBeside<{ scenes: Record<string, { title: string }> }>(
        "./demo-scenes.js",
      );
      if (scene !== undefined && !Object.hasOwn(scenes, scene))
        throw badValue("scene", scene, `one of ${Object.keys(scenes).join(", ")}`);
      if (!list) return void (await importBeside(`./demo.js?scene=${scene ?? ""}`));
      const rows = Object.entries(scenes).map(([name, { title }]) => ({ name, title }));
      line.print({ json: { scenes: rows }, screen: table(["SCENE", "FAULT"], rows.map(Object.values)) });
    });
}

/** They read their own options, and are only listed here: `ringrift agent` starts the agent before any command is loaded. */
export function addServices(program: Command): void {
  for (const verb of Object.keys(services) as ServiceVerb[])
    program
      .command(verb)
      .description(services[verb].description)
      .helpOption(false)
      .allowUnknownOption()
      .allowExcessArguments()
      .action(async () => {
        const words = process.argv.slice(2);
        await runService(verb, words.toSpliced(words.indexOf(verb), 1));
      });
}
