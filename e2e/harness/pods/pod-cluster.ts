import { join } from "node:path";
import { type Program, startCommand, waitFor } from "../cluster/program.ts";
import { repository } from "../releases/release.ts";
import { condaPrograms } from "../services/conda.ts";

const script = join(import.meta.dirname, "cluster.sh");
const programs = condaPrograms("kubernetes");

/** The Kubernetes of cluster.sh, in which pods really run. */
export class PodCluster {
  readonly #folder: string;
  readonly #variables: Record<string, string>;
  readonly #program: Program;

  /** @param archives The images that its nodes have. */
  constructor(folder: string, archives: readonly string[]) {
    this.#folder = folder;
    this.#variables = { PATH: `${programs}:${process.env.PATH}`, HOME: folder };
    this.#program = startCommand(script, [folder, "run", ...archives], this.#variables);
  }

  async ready(): Promise<void> {
    const { output } = this.#program;
    await waitFor("Kubernetes", async () => (/^ready$/m.test(output()) ? true : null), output, 600_000);
  }

  /**
   * What a root shell of a node prints for these commands, at the root of the repository.
   * @throws Error with all of it when one of them fails.
   */
  async run(commands: string, node = "gpu-1"): Promise<string> {
    const shell = ["bash", "-e", "-O", "expand_aliases", "-c", `cd ${repository}\n${commands}`];
    const program = startCommand(script, [this.#folder, "on", node, ...shell], this.#variables);
    if ((await program.exited) !== 0) throw new Error(`${commands}\n${program.output().slice(-5000)}`);
    return program.output().trim();
  }

  async stop(): Promise<void> {
    await this.#program.kill("SIGTERM");
  }
}
