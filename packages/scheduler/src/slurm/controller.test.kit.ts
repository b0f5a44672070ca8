import { onTestFinished, vi } from "vitest";
import * as output from "./command-output.ts";
import { createSlurm, type SlurmAdapter } from "./slurm.ts";

interface Job {
  node: string;
  gpus: number;
  state: string;
  isHidden?: boolean;
}

/** The Slurm adapter on simulated commands, in virtual time. */
export class Controller {
  now = 1000;
  version = 24;
  config = "PrivateData = none";
  /** The duration of a query for all jobs. */
  bulkSeconds = 0;
  readonly nodes = {
    n1: { state: "MIXED", reason: "", lastBusy: 0 },
    n2: { state: "MIXED", reason: "", lastBusy: 0 },
  };
  readonly jobs: Map<number, Job> = new Map();
  readonly changes: string[] = [];
  /** Runs before each query. It can throw or wait. */
  onQuery: (query: string) => unknown = () => undefined;
  readonly slurm: SlurmAdapter;
  readonly #queries: string[] = [];

  constructor(readsAllocations: boolean = true) {
    const respond = this.#respond.bind(this);
    const spy = vi.spyOn(output, "commandOutput").mockImplementation(async function* (
      command,
      args,
      { env },
    ) {
      const text = await respond([command, ...args].join(" "));
      yield Buffer.from(text.replaceAll("<time>", env.SLURM_TIME_FORMAT?.replace("%s", "") ?? ""));
    });
    onTestFinished(() => spy.mockRestore());
    this.slurm = createSlurm(
      { env: {} },
      { intervalSeconds: 10, nowSeconds: () => this.now, readsAllocations },
    );
  }

  start(id: number, fields: Partial<Job> = {}): void {
    this.jobs.set(id, { node: "n1", gpus: 1, state: "RUNNING", ...fields });
  }

  /** The queries that have reached the controller since the last call. */
  takeQueries(): string[] {
    return this.#queries.splice(0);
  }

  async #respond(line: string): Promise<string> {
    if (line.endsWith("--version")) return `slurm ${this.version}.11.5`;
    if (line.endsWith("show config")) return this.config;
    if (line.includes("--only-job-state")) {
      if (this.version < 23) throw new output.CommandFailure("unrecognized option '--only-job-state'");
      await this.#record("states");
      return Array.from(this.jobs, ([id, { state }]) => `${id} ${state}\n`).join("");
    }
    const shared = /--jobs=(\d+) --states=all/.exec(line)?.[1];
    if (shared !== undefined) {
      await this.#record(`row ${shared}`);
      const job = this.jobs.get(Number(shared));
      if (job === undefined || job.isHidden) throw new output.CommandFailure("Invalid job id specified");
      return `${shared} ${job.state}\n`;
    }
    // Everything is in a hidden partition.
    if (line.includes("--all"))
      return /show nodes|^sinfo/.test(line) ? this.#showNodes(line) : this.#showJobs(line);
    this.changes.push(line);
    return "";
  }

  async #showNodes(line: string): Promise<string> {
    const only = /--nodes=(\S+)/.exec(line)?.[1];
    await this.#record(only === undefined ? "nodes" : `node ${only}`);
    return Object.entries(this.nodes)
      .filter(([name]) => name === (only ?? name))
      .map(([name, { state, reason, lastBusy }]) => {
        const used = [...this.jobs.values()].reduce(
          (sum, job) => sum + (job.node === name ? job.gpus : 0),
          0,
        );
        const text = reason && ` Reason=${reason} [root@<time>1800000000]`;
        return `NodeName=${name} Gres=gpu:999 GresUsed=gpu:${used} State=${state} LastBusyTime=<time>${lastBusy}${text}\n`;
      })
      .join("");
  }

  async #showJobs(line: string): Promise<string> {
    const only = /(?:--jobs=|job )(\d+)$/.exec(line)?.[1];
    const isQueue = line.startsWith("squeue");
    if (only === undefined) this.now += this.bulkSeconds;
    await this.#record(`${isQueue ? "job" : "gres"} ${only ?? "all"}`);
    const jobs = [...this.jobs].filter(([id, { isHidden }]) => !isHidden && id === Number(only ?? id));
    if (only !== undefined && jobs.length === 0) throw new output.CommandFailure("Invalid job id specified");
    return jobs
      .map(([id, { node, state, gpus }]) =>
        isQueue
          ? `<time>1|${id}|${id}|ada|${node}|${state}|OK|train\n`
          : `JobId=${id} JobName=train SubmitTime=<time>1 Nodes=${node} CPU_IDs=0 Mem=0 GRES=gpu:${gpus} MinCPUsNode=1\n`,
      )
      .join("");
  }

  async #record(query: string): Promise<void> {
    this.#queries.push(query);
    await this.onQuery(query);
  }
}
