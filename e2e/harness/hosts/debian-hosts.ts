import { execFileSync } from "node:child_process";
import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll } from "vitest";
import { waitFor } from "../cluster/program.ts";
import { repository } from "../releases/release.ts";
import { DebianHost } from "./debian.ts";
import { Network } from "./network.ts";

export interface Status {
  readonly cluster: {
    readonly leaderId: string | null;
    readonly quorum: { readonly voters: readonly { readonly reachable: boolean }[] };
  };
  readonly nodes: readonly {
    readonly id: string;
    readonly role: string;
    readonly link: string;
    readonly gpus: { readonly total: number } | null;
  }[];
}

/** Hosts with the addresses 10.0.0.1, 10.0.0.2 and so on, for all tests of a file. Those called `gpu-…` have eight GPUs of files. */
export class DebianHosts {
  readonly network: Network;
  readonly #hosts = new Map<string, DebianHost>();

  constructor(names: readonly string[]) {
    const network = new Network(names.length, "10.0.0");
    this.network = network;
    const hosts = names.map((name, index) => `${network.address(index + 1)} ${name}\n`).join("");
    beforeAll(async () => {
      for (const [index, name] of names.entries())
        this.#hosts.set(name, new DebianHost({ name, networkPath: network.path(index + 1), hosts }));
      for (const name of names.filter((each) => each.startsWith("gpu-"))) addGpus(this.host(name));
      await Promise.all([...this.#hosts.values()].map((each) => each.booted()));
    }, 600_000);
    afterAll(async () => {
      await Promise.all([...this.#hosts.values()].map((each) => each.remove()));
      network.remove();
    });
  }

  host(name: string): DebianHost {
    const found = this.#hosts.get(name);
    if (found === undefined) throw new Error(`There is no host ${name}`);
    return found;
  }

  /** Runs it on all of them at once. */
  async run(names: readonly string[], script: string | undefined): Promise<readonly string[]> {
    if (script === undefined) throw new Error("The page has no such commands");
    return await Promise.all(names.map((name) => this.host(name).run(script)));
  }

  /** What the first host says once it has a leader, all servers and so many nodes, servers among them. */
  async wholeCluster(count: number): Promise<Status> {
    const [first] = this.#hosts.values();
    let seen = "";
    const look = async (): Promise<Status | null> => {
      seen = (await first?.run("curl -fsS http://127.0.0.1:8790/status")) ?? "";
      const status = JSON.parse(seen) as Status;
      const { leaderId, quorum } = status.cluster;
      const isWhole = leaderId !== null && quorum.voters.every(({ reachable }) => reachable);
      return isWhole && status.nodes.filter(({ link }) => link === "alive").length === count ? status : null;
    };
    return await waitFor("the whole cluster", look, () => seen);
  }

  /** Files, processes and the user of RingRift on these hosts, but for what tests have put into the home of root. */
  async leftovers(names: readonly string[]): Promise<string> {
    const look = `
      find / /run /tmp -xdev \\( -name '*ringrift*' -o -name 'tmp.??????????' -o -nouser \\) -not -path '/root/*' -not -path '/run/systemd/*'
      find /root -maxdepth 1 -name '.ringrift*'
      pgrep --list-full 'node|MainThread' || true
      id ringrift 2>/dev/null || true`;
    return (await this.run(names, look)).join("");
  }
}

function addGpus(host: DebianHost): void {
  const fixtures = join(repository, "packages/probes/fixtures");
  const env = {
    NVIDIA_SMI_REPLAY_FILE: join(fixtures, "xml/h100-sxm5-v13.xml"),
    NVIDIA_SMI_REPLAY_GPUS: "8",
  };
  const capture = execFileSync(process.execPath, [join(fixtures, "nvidia-smi-replayer.mjs"), "-q", "-x"], {
    env,
    encoding: "utf8",
  });
  writeFileSync(host.path("/opt/gpus.xml"), capture.replaceAll("<uuid>GPU-", `<uuid>GPU-${host.name}-`));
  writeFileSync(host.path("/usr/bin/nvidia-smi"), "#!/bin/sh\nexec cat /opt/gpus.xml\n");
  chmodSync(host.path("/usr/bin/nvidia-smi"), 0o755);
}
