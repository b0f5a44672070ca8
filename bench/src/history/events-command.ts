import { freePort } from "@ringrift/e2e/cluster";
import { type Program, startProgram, waitFor } from "@ringrift/e2e/program";
import { type Figure, median } from "../figure.ts";

const runs = 20;

/** `ringrift events --since 24h --node X` as a person runs it, beside the start of the command alone. The server uses the data of `folder`. */
export async function eventsCommand(folder: string, serverId: string): Promise<readonly Figure[]> {
  const port = await freePort();
  const url = `http://127.0.0.1:${port}`;
  const server = startProgram("health-server", [], {
    RINGRIFT_NODE_ID: serverId,
    RINGRIFT_SERVERS: `ws://127.0.0.1:${port}/mesh`,
    RINGRIFT_HEALTH_SERVER_PORT: String(port),
    RINGRIFT_DATA_DIR: folder,
    RINGRIFT_LOG_LEVEL: "warn",
  });
  try {
    await waitFor("the server", async () => ((await fetch(`${url}/livez`)).ok ? true : null), server.output);
    const whole: number[] = [];
    const starts: number[] = [];
    for (let run = 0; run < runs; run += 1) {
      starts.push(await timed(["--help"]));
      whole.push(await timed(["events", "--since", "24h", "--node", `gpu-${run * 90 + 3}`, "--server", url]));
    }
    const note = `CLI startup alone: ${median(starts).toFixed(0)} ms`;
    return [{ name: "events_of_node_command_ms", unit: "ms", value: median(whole), runs: whole, note }];
  } finally {
    await server.kill("SIGKILL");
  }
}

async function timed(args: readonly string[]): Promise<number> {
  const from = performance.now();
  const program: Program = startProgram("cli", args, {});
  const code = await program.exited;
  const ms = performance.now() - from;
  if (code !== 0 || program.output().trim() === "" || program.output().includes("No matching events"))
    throw new Error(`ringrift ${args.join(" ")} exited with ${code}: ${program.output()}`);
  return ms;
}
