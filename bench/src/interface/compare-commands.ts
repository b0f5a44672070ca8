import { startProgram, todaysPrograms } from "@ringrift/e2e/program";
import { releasedVersion } from "@ringrift/e2e/released";
import { type Figure, median } from "../figure.ts";

const rounds = 40;

/** Elapsed time from start to exit of this checkout's CLI and the last release's, which run alternately. */
export async function compareCommands(server: string, released: string): Promise<Figure[]> {
  const commands = { version: ["--version"], help: ["--help"], status: ["status", "--server", server] };
  const figures: Figure[] = [];
  for (const [name, args] of Object.entries(commands)) {
    const [runs, peerRuns]: [number[], number[]] = [[], []];
    // The first start fills the caches.
    for (const programs of [todaysPrograms, released]) await elapsedMs(args, programs);
    for (let round = 0; round < rounds; round += 1) {
      runs.push(await elapsedMs(args, todaysPrograms));
      peerRuns.push(await elapsedMs(args, released));
    }
    const peer = { name: "ringrift", version: releasedVersion, value: median(peerRuns) };
    figures.push({ name: `cli_${name}_ms`, unit: "ms", value: median(runs), runs, peer });
  }
  return figures;
}

async function elapsedMs(args: readonly string[], programs: string): Promise<number> {
  const startedAt = performance.now();
  const cli = startProgram("cli", args, {}, programs);
  if ((await cli.exited) !== 0) throw new Error(`ringrift ${args.join(" ")} failed: ${cli.output()}`);
  return performance.now() - startedAt;
}
