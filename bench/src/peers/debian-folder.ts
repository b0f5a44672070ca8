import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { debianFolder } from "./programs.ts";

const root = join(debianFolder, "root");
const apt = join(debianFolder, "apt");
const versions = join(debianFolder, "versions");

/**
 * Unpacks Debian's packages, and those that they need and the machine lacks, into a folder of ours. None of their scripts runs, so
 * this needs no root and makes no service.
 */
export function unpackPackages(packages: readonly string[], commands: readonly string[]): void {
  rmSync(debianFolder, { recursive: true, force: true });
  for (const folder of ["apt/lists/partial", "apt/archives/partial", "versions", "bin"])
    mkdirSync(join(debianFolder, folder), { recursive: true });
  aptGet("update");
  aptGet("install", "--download-only", "--reinstall", "--no-install-recommends", ...packages);
  for (const file of readdirSync(join(apt, "archives")).filter((name) => name.endsWith(".deb"))) {
    execFileSync("dpkg-deb", ["--extract", join(apt, "archives", file), root]);
    const [name = "", version = ""] = decodeURIComponent(file).split("_");
    writeFileSync(join(versions, name), version);
  }
  rmSync(apt, { recursive: true });
  for (const command of commands)
    writeFileSync(join(debianFolder, "bin", command), starterOf(command), { mode: 0o755 });
}

/** Of the unpacked package, or else of the machine's own. */
export function packageVersion(name: string): string {
  if (existsSync(join(versions, name))) return readFileSync(join(versions, name), "utf8");
  try {
    const text = execFileSync("dpkg-query", ["--show", name], { encoding: "utf8", stdio: "pipe" });
    return text.trim().split("\t")[1] ?? "unknown";
  } catch {
    return "unknown";
  }
}

/** With the machine's sources, but with lists and downloads of its own. */
function aptGet(...args: readonly string[]): void {
  const options = [
    `Dir::State::Lists=${apt}/lists`,
    `Dir::Cache=${apt}`,
    "Debug::NoLocking=true",
    // The user `_apt` may not enter a home folder.
    "APT::Sandbox::User=root",
  ];
  execFileSync("apt-get", ["-qq", ...options.flatMap((option) => ["-o", option]), ...args], {
    stdio: ["ignore", "ignore", "inherit"],
  });
}

/** A script that becomes the program, with the unpacked libraries and Python. */
function starterOf(command: string): string {
  const file = ["usr/bin", "usr/sbin", "bin", "sbin"]
    .map((folder) => `${folder}/${command}`)
    .find((path) => existsSync(join(root, path)));
  if (file === undefined) throw new Error(`none of the packages has ${command}`);
  const isPython = readFileSync(join(root, file)).subarray(0, 40).includes("python3");
  const python = existsSync(join(root, "usr/bin/python3")) ? '"$root/usr/bin/python3"' : "/usr/bin/python3";
  const libraries = ["lib", "usr/lib"].flatMap((folder) =>
    (existsSync(join(root, folder)) ? readdirSync(join(root, folder)) : [])
      .filter((name) => name.includes("-linux-"))
      .map((name) => `$root/${folder}/${name}`),
  );
  return `#!/bin/sh
root=\${0%/*}/../root
export LD_LIBRARY_PATH="${["$root/usr/lib", ...libraries].join(":")}" PYTHONPATH="$root/usr/lib/python3/dist-packages"
exec ${isPython ? `${python} ` : ""}"$root/${file}" "$@"
`;
}
