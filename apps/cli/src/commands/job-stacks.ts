import { RingRiftError } from "@ringrift/protocol";
import { jobDetailSchema, jobRasSchema, jobStacksSchema } from "@ringrift/protocol/internal";
import { getAnswer, postJson } from "../ask/client.ts";
import type { CommandLine } from "../command-line.ts";
import { stacksScreen } from "../screens/stacks-screen.ts";

/** For stacks, a server sends requests for 20 s and waits 10 s more. For NCCL RAS, it waits 60 s for each of 3 nodes. */
const timeoutsMs = { stacks: 35_000, "nccl-ras": 185_000 } as const;

/** `ringrift job ID --stacks`. @throws RingRiftError `NO_STACKS` after printing why no stack was captured */
export async function printJobStacks(line: CommandLine, id: string, all: boolean): Promise<void> {
  const stacks = jobStacksSchema.parse(await inspect(line, id, "stacks"));
  line.print({ json: stacks, screen: stacksScreen(stacks, all) });
  if (stacks.groups.length === 0) throw new RingRiftError("No stacks were captured.", { code: "NO_STACKS" });
}

export async function printJobRas(line: CommandLine, id: string): Promise<void> {
  const json = jobRasSchema.parse(await inspect(line, id, "nccl-ras"));
  line.print({ json, screen: json.text });
}

async function inspect(line: CommandLine, id: string, source: keyof typeof timeoutsMs): Promise<unknown> {
  const path = `/v1/jobs/${encodeURIComponent(id)}`;
  // This finds one responsive server, so that a slow capture is not repeated on the others.
  const { value: server } = await line.ask(async (options) => {
    await getAnswer(path, jobDetailSchema, options);
    return options.server;
  });
  return await line
    .change((options) => postJson(`${path}/${source}`, options), { server, timeoutMs: timeoutsMs[source] })
    .catch((error: unknown) => {
      if (!(error instanceof RingRiftError) || error.code !== "NOT_FOUND") throw error;
      throw new RingRiftError(`Failed to inspect the job through ${server}: ${error.message}`, {
        code: error.code,
        nextStep: `--${source} requires a server, not an agent.`,
      });
    });
}
