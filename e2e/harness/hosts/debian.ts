import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir, tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { type Program, startCommand, waitFor } from "../cluster/program.ts";

const variables = {
  HOME: "/root",
  LANG: "C.UTF-8",
  PATH: "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin",
};

const hostPackages =
  "systemd,systemd-sysv,dbus,ca-certificates,openssl,curl,procps,openssh-server,sudo,python3";

export interface DebianPlan {
  readonly name: string;
  /** Of its network, such as `/run/netns/a`. */
  readonly networkPath: string;
  /** Lines of its /etc/hosts. */
  readonly hosts: string;
}

/**
 * A host with Debian's own systemd, booted in a container. It has Python, sudo and an SSH server, but no Node. Root may log in from
 * one host to another. Needs root, systemd-nspawn and debootstrap.
 */
export class DebianHost {
  readonly name: string;
  readonly #folder: string;
  readonly #groups: readonly string[];
  readonly #start: () => Program;
  #container: Program;

  constructor({ name, networkPath, hosts }: DebianPlan) {
    this.name = name;
    this.#folder = mkdtempSync(join(tmpdir(), `ringrift-${name}-`));
    // Its systemd ends what it finds in the control groups of its services, so no two hosts may share them.
    this.#groups = groupTrees().map((tree) => join(tree, `host-${basename(this.#folder)}`));
    for (const group of this.#groups) mkdirSync(group);
    const root = join(this.#folder, "root");
    // What the host writes stays in memory: below a container's own root, the kernel refuses to keep it.
    run("mount", "-t", "tmpfs", "none", this.#folder);
    for (const part of ["root", "written", "work"]) mkdirSync(join(this.#folder, part));
    const layers = `lowerdir=${debian(hostPackages)},upperdir=${this.#folder}/written,workdir=${this.#folder}/work`;
    run("mount", "-t", "overlay", "none", "-o", layers, root);
    writeFileSync(join(root, "etc/hostname"), `${name}\n`);
    writeFileSync(join(root, "etc/hosts"), `127.0.0.1 localhost\n${hosts}`);
    const options = [
      "-c",
      // Of the group's paths, which end with an empty argument, and then of the container's options.
      'while [ -n "$1" ]; do echo $$ >"$1/cgroup.procs"; shift; done; shift; exec systemd-nspawn "$@"',
      "sh",
      ...this.#groups,
      "",
      "--boot",
      "--quiet",
      `--directory=${root}`,
      `--machine=${name}-${process.pid}`,
      `--network-namespace-path=${networkPath}`,
      "--register=no",
      "--keep-unit",
      "--link-journal=no",
      "--console=pipe",
    ];
    this.#start = () => startCommand("sh", options, {});
    this.#container = this.#start();
  }

  /** Waits until systemd has started all services. In a container, some of its own fail now and then. */
  async booted(): Promise<void> {
    await waitFor(
      `${this.name} to boot`,
      async () => {
        const state = await this.run("systemctl is-system-running || true");
        return state === "running" || state === "degraded" ? true : null;
      },
      this.#container.output,
    );
  }

  async reboot(): Promise<void> {
    await this.run("systemctl reboot");
    // The container ends, and whoever runs it starts it again.
    await this.#container.exited;
    this.#container = this.#start();
    await this.booted();
  }

  /**
   * What a root shell prints for these commands.
   * @throws Error with all of it when one of them fails.
   */
  async run(commands: string): Promise<string> {
    const spaces = ["--mount", "--pid", "--uts", "--ipc", "--net", "--cgroup"];
    const environment = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
    const shell = ["env", "-i", ...environment, "bash", "-e", "-c", `cd\n${commands}`];
    const program = startCommand("nsenter", [`--target=${this.#firstProcess()}`, ...spaces, ...shell], {});
    const code = await program.exited;
    if (code !== 0) throw new Error(`${this.name} ended with ${code}: ${commands}\n${program.output()}`);
    return program.output().trim();
  }

  /** Puts a file or folder there. A name that is no full path is in the folder in which `run` begins. */
  copyIn(file: string, name: string): void {
    cpSync(file, this.path(name), { recursive: true });
  }

  /** Where the tests find a file of this host. */
  path(name: string): string {
    return join(this.#folder, "root", resolve("/root", name));
  }

  /** As people who installed the npm package have them. */
  async addNodeAndNpm(node: string): Promise<void> {
    this.copyIn(node, "/usr/local/bin/node");
    this.copyIn(npmFolder(), "/usr/local/lib/node_modules/npm");
    await this.run("ln -s ../lib/node_modules/npm/bin/npm-cli.js /usr/local/bin/npm");
  }

  async remove(): Promise<void> {
    // To kill systemd-nspawn alone would leave the container running.
    const group = this.#groups.at(-1) ?? "";
    writeFileSync(join(group, "cgroup.kill"), "1");
    await waitFor(`${this.name} to end`, async () =>
      readFileSync(join(group, "cgroup.events"), "utf8").includes("populated 0") ? true : null,
    );
    run("find", ...this.#groups, "-depth", "-type", "d", "-delete");
    run("umount", "--recursive", this.#folder);
    rmSync(this.#folder, { recursive: true });
  }

  /** systemd, which has another number after each boot. */
  #firstProcess(): number {
    for (let pid = this.#container.pid; ; ) {
      const [child] = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").split(" ");
      if (!child) throw new Error(`${this.name} does not run`);
      pid = Number(child);
      if (readFileSync(`/proc/${pid}/comm`, "utf8") === "systemd\n") return pid;
    }
  }
}

/** Where systemd makes its control groups: in one tree or, beside version 1, in two. The last one is of version 2. */
function groupTrees(): readonly string[] {
  const beside = ["/sys/fs/cgroup/systemd", "/sys/fs/cgroup/unified"].filter((tree) => existsSync(tree));
  return beside.length > 0 ? beside : ["/sys/fs/cgroup"];
}

/** The files of a fresh Debian. They take a minute to install, so later tests use them again. */
export function debian(packages: string, release: string = hostRelease()): string {
  const cache = process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache");
  const root = join(cache, "ringrift-debian", `${release}-${hash("sha256", packages).slice(0, 8)}`);
  if (existsSync(root)) return root;
  const install = `
    [ ! -e "$1" ] || exit 0
    rm -rf "$1.new"
    debootstrap --variant=minbase --include=${packages} ${release} "$1.new" "$2"
    if [ -e "$1.new/usr/sbin/sshd" ]; then
      chroot "$1.new" ssh-keygen -q -t ed25519 -N "" -f /root/.ssh/id_ed25519
      cp "$1.new/root/.ssh/id_ed25519.pub" "$1.new/root/.ssh/authorized_keys"
      echo "StrictHostKeyChecking accept-new" >"$1.new/root/.ssh/config"
    fi
    mv "$1.new" "$1"`;
  mkdirSync(dirname(root), { recursive: true });
  // Several files of tests may come here at once.
  run("flock", `${root}.lock`, "sh", "-e", "-c", install, "sh", root, mirror());
  return root;
}

function hostRelease(): string {
  return /^VERSION_CODENAME=(.*)$/m.exec(readFileSync("/etc/os-release", "utf8"))?.[1] ?? "stable";
}

/** Where this machine itself gets its packages from. */
function mirror(): string {
  const folder = "/etc/apt/sources.list.d";
  const files = ["/etc/apt/sources.list", ...readdirSync(folder).map((name) => join(folder, name))];
  const text = files.map((file) => (existsSync(file) ? readFileSync(file, "utf8") : "")).join("\n");
  const found = /^(?:URIs:|deb(?: \[.*?\])?) *(\S+)/m.exec(text)?.[1];
  if (found === undefined) throw new Error("apt has no source of packages");
  return found;
}

export function npmFolder(): string {
  const program = execFileSync("/bin/sh", ["-c", "command -v npm"], { encoding: "utf8" }).trim();
  return dirname(dirname(realpathSync(program)));
}

function run(command: string, ...args: readonly string[]): void {
  execFileSync(command, args, { stdio: ["ignore", "ignore", "inherit"] });
}
