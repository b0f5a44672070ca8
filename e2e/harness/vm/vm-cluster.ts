import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Program, startCommand } from "../cluster/program.ts";
import { debian } from "../hosts/debian.ts";
import { release, repository, version } from "../releases/release.ts";

const script = join(import.meta.dirname, "cluster.sh");
const directory = join(repository, "node_modules/.cache/vm");
const packages = [
  "linux-image-amd64,initramfs-tools,zstd,systemd,systemd-sysv,udev,dbus,openssh-server,sudo,curl,socat",
  "procps,iproute2,python3,e2fsprogs,smartmontools,chrony,munge,slurmd,slurmctld,slurm-client",
].join();

/** The head and the virtual machine of cluster.sh. Commands return their output, and throw if they fail. */
export class VmCluster {
  readonly #program: Program;

  constructor() {
    rmSync(directory, { recursive: true, force: true });
    mkdirSync(directory, { recursive: true });
    const debianPackage = join(release, `ringrift_${version}_amd64.deb`);
    this.#program = startCommand(script, [directory, "run", debian(packages, "trixie"), debianPackage], {});
  }

  head(commands: string): Promise<string> {
    return run("bash", "-ec", commands);
  }

  guest(commands: string): Promise<string> {
    return run("ssh", "gpu-1", `set -e; ${commands}`);
  }

  /** Sends commands to QEMU's monitor. */
  async monitor(...commands: readonly string[]): Promise<void> {
    for (const command of commands)
      await this.head(`(echo ${command}; sleep 1) | socat - TCP:127.0.0.1:4444`);
  }

  async get<Body>(path: string): Promise<Body> {
    return JSON.parse(await run("curl", "-fsS", `http://head:8790${path}`));
  }

  async waitForBoot(): Promise<void> {
    const deadline = performance.now() + 600_000;
    for (;;) {
      const state = await this.guest("systemctl is-system-running --wait").catch(String);
      if (state === "running") return;
      if (this.#program.process.exitCode !== null || performance.now() > deadline)
        throw new Error(`The guest did not boot: ${state}\n${this.#program.output()}`);
      await sleep(3000);
    }
  }

  async joinCommand(): Promise<string> {
    const log = await readFile(join(directory, "server.log"), "utf8");
    const command = /sudo ringrift up --join .*/.exec(log)?.[0];
    if (command === undefined) throw new Error(`The server printed no join command:\n${log}`);
    return command;
  }

  /** Saves the logs, then kills every process of the cluster. */
  async stop(): Promise<void> {
    const logs = {
      cluster: this.#program.output(),
      status: await this.head("set +e; ringrift node gpu-1 --all; ringrift events --limit 500; sinfo").catch(
        String,
      ),
      journal: await this.head("timeout 60 ssh gpu-1 journalctl --merge").catch(String),
    };
    await this.#program.kill("SIGKILL");
    for (const [name, text] of Object.entries(logs)) writeFileSync(join(directory, `${name}.log`), text);
    console.log(`The cluster's logs are in ${directory}`);
  }
}

async function run(...command: readonly string[]): Promise<string> {
  const program = startCommand(script, [directory, "head", ...command], {});
  const code = await program.exited;
  if (code !== 0) throw new Error(`${command.join(" ")} exited with ${code}:\n${program.output()}`);
  return program.output().trim();
}
