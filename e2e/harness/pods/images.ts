import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { startCommand } from "../cluster/program.ts";
import { debian, npmFolder } from "../hosts/debian.ts";
import { commandsOf, release, repository, version } from "../releases/release.ts";
import { releasedPackage } from "../releases/released.ts";

export const image: string = `localhost/ringrift:${version}`;
/** Makes the released chart use `image` instead of the image of its own version. */
export const useImage: string = `--set image.tag=${version}`;
const base = "docker.io/library/node:24-slim";

/** Images without a registry, with podman in the place of docker. All that it stores lies in one folder. Needs root. */
export class Images {
  readonly #folder: string;

  /** @param folder Best in memory: a build writes each layer several times. */
  constructor(folder: string) {
    this.#folder = folder;
    for (const part of ["bin", "tmp"]) mkdirSync(join(folder, part), { recursive: true });
    // Root may lack the right to raise limits, which podman does unless it is told otherwise.
    const settings = `
      [containers]
      default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
      netns = "host"
      [engine]
      cgroup_manager = "cgroupfs"
      events_logger = "file"
      # By default, all instances share one lock segment in /dev/shm, which the first one creates.
      lock_type = "file"
      runtime = "runc"
      tmp_dir = "${folder}/libpod"`;
    writeFileSync(join(folder, "containers.conf"), settings);
    const docker = `#!/bin/sh\nexec podman --root ${folder}/storage --runroot ${folder}/run "$@"\n`;
    writeFileSync(join(folder, "bin/docker"), docker, { mode: 0o755 });
  }

  /** With these, a shell has the command `docker`. */
  get variables(): Record<string, string> {
    return {
      PATH: `${this.#folder}/bin:${process.env.PATH}`,
      CONTAINERS_CONF: join(this.#folder, "containers.conf"),
      TMPDIR: join(this.#folder, "tmp"),
      BUILDAH_ISOLATION: "chroot",
    };
  }

  /** What these commands print at the root of the repository. @throws Error with all of it when one fails */
  async run(commands: string): Promise<string> {
    const program = startCommand("bash", ["-ec", `cd ${repository}\n${commands}`], this.variables);
    if ((await program.exited) !== 0) throw new Error(`${commands}\n${program.output().slice(-5000)}`);
    return program.output().trim();
  }

  /** Builds the image by the command of the manual. */
  async build(): Promise<void> {
    await this.#makeBase();
    await this.run(commandsOf("kubernetes*", "Install")[0] ?? "false");
  }

  /** The image `localhost/ringrift:released`, with the programs of the last release in place of today's. */
  async buildReleased(): Promise<void> {
    await this.#buildFrom(
      "localhost/ringrift:released",
      `tar -xzf ${releasedPackage} && chmod +x package/dist/ringrift*.js`,
      `FROM ${image}\nUSER 0\nRUN rm -r /opt/ringrift\nCOPY package /opt/ringrift\nUSER 1000:1000`,
    );
  }

  /** The image `localhost/ringrift:hasty`, whose servers wait 5 s instead of minutes before they drain or undrain. */
  async buildHasty(): Promise<void> {
    const shorten = "sed -Ei 's/\\b((newLeader|fault|well|person)Seconds):[0-9e]+/\\1:5/g'";
    await this.#buildFrom(
      "localhost/ringrift:hasty",
      "",
      `FROM ${image}\nUSER 0\nRUN ${shorten} $(grep -l newLeaderSeconds:600 /opt/ringrift/dist/*.js)\nUSER 1000:1000`,
    );
  }

  /** Writes these images, and the one that keeps the namespaces of a pod. @returns the archives */
  async save(...names: readonly string[]): Promise<readonly string[]> {
    const pause = 'FROM scratch\nCOPY busybox /\nENTRYPOINT ["/busybox", "sleep", "infinity"]';
    await this.#buildFrom("localhost/pause:1", "cp /bin/busybox .", pause);
    const archive = join(this.#folder, "images.tar");
    await this.run(
      `docker save --multi-image-archive --output ${archive} localhost/pause:1 ${names.join(" ")}`,
    );
    return [archive];
  }

  /** Stands in for Node's own image: a Debian without manuals, with Node and npm. It reaches registries as this machine does. */
  async #makeBase(): Promise<void> {
    const certificates = process.env.NODE_EXTRA_CA_CERTS ?? "/etc/ssl/certs/ca-certificates.crt";
    const settings = join(process.env.HOME ?? "", ".npmrc");
    const files = `
      cp -a ${debian("libstdc++6")} root && cd root
      rm -rf var/cache/apt/* var/lib/apt/lists/* usr/share/{doc,info,locale,man}/* dev/*
      printf 'path-exclude /usr/share/%s/*\\n' doc info locale man >etc/dpkg/dpkg.cfg.d/slim
      echo 'Dir::Cache::pkgcache ""; Dir::Cache::srcpkgcache ""; DPkg::Post-Invoke { "rm -f /var/cache/apt/archives/*.deb"; };' >etc/apt/apt.conf.d/slim
      tar -xzf ${release}/ringrift-${version}-linux-${process.arch}.tar.gz --strip-components=1 -C usr/local ringrift/bin/node
      mkdir -p usr/local/lib/node_modules && cp -a ${npmFolder()} usr/local/lib/node_modules/
      for name in npm npx; do ln -s ../lib/node_modules/npm/bin/$name-cli.js usr/local/bin/$name; done
      cp ${certificates} etc/site.crt
      echo 'Acquire::https::CAInfo "/etc/site.crt";' >etc/apt/apt.conf.d/site
      ${existsSync(settings) ? `grep '^registry' ${settings} >root/.npmrc || true` : ""}
      cd ..`;
    const settled = "ENV NODE_EXTRA_CA_CERTS=/etc/site.crt SSL_CERT_FILE=/etc/site.crt";
    const path = "ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    await this.#buildFrom(base, files, `FROM scratch\nCOPY root /\n${settled}\n${path}`);
  }

  /** @param commands Fill an empty folder with what the image copies. */
  async #buildFrom(name: string, commands: string, containerfile: string): Promise<void> {
    const file = join(this.#folder, "context/Containerfile");
    mkdirSync(dirname(file));
    writeFileSync(file, containerfile);
    await this.run(
      `cd ${dirname(file)}\n${commands}\ndocker build --quiet --layers=false --tag ${name} .\nrm -r ${dirname(file)}`,
    );
  }
}
