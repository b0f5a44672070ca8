import { execFile } from "node:child_process";
import { hash } from "node:crypto";
import {
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, relative } from "node:path";
import { promisify } from "node:util";
import { gzipSync } from "node:zlib";
import { commands, type Processor, versionOf } from "@ringrift/installer/archive";
import type { NodeRuntime } from "../node-runtime.ts";

const run = promisify(execFile);
const architectures: Readonly<Record<Processor, string>> = { x64: "amd64", arm64: "arm64" };
/** Who hands the package on gives an address, as for Debian's own tools. */
const { DEBFULLNAME = "RingRift Health contributors", DEBEMAIL = "ringrift@packages.invalid" } = process.env;
const maintainer = `${DEBFULLNAME} <${DEBEMAIL}>`;
const completions = {
  bash: "usr/share/bash-completion/completions/ringrift",
  fish: "usr/share/fish/vendor_completions.d/ringrift.fish",
  zsh: "usr/share/zsh/vendor-completions/_ringrift",
};

/** Writes the Debian package of a folder with the files of an archive. */
export async function packDebian(
  program: string,
  { processor, version: nodeVersion }: NodeRuntime,
  destination: string,
): Promise<void> {
  const [tree, version, architecture] = [`${program}-debian`, versionOf(program), architectures[processor]];
  const write = (path: string, content: string, mode = 0o644): void => {
    mkdirSync(dirname(join(tree, path)), { recursive: true });
    writeFileSync(join(tree, path), path.endsWith(".gz") ? gzipSync(content, { level: 9 }) : content, {
      mode,
    });
  };
  const output = async (command: string, ...args: readonly string[]): Promise<string> => {
    const env = { NO_COLOR: "1" };
    return (await run(process.execPath, [join(program, `dist/${command}.js`), ...args], { env })).stdout;
  };
  const beside = (name: string): string => readFileSync(join(import.meta.dirname, name), "utf8");

  cpSync(program, join(tree, "usr/lib/ringrift"), { recursive: true });
  moveExecutables(tree);
  mkdirSync(join(tree, "usr/bin"));
  for (const command of commands) {
    symlinkSync(`../libexec/ringrift/bin/${command}`, join(tree, "usr/bin", command));
    const help = await output(command, "--help", ...(command === "ringrift" ? ["--all"] : []));
    write(`usr/share/man/man1/${command}.1.gz`, manPage(command, version, help));
  }
  for (const [shell, path] of Object.entries(completions))
    write(path, await output("ringrift", "completion", shell));
  write(
    "usr/share/doc/ringrift/copyright",
    `${readFileSync(join(program, "LICENSE"), "utf8").replace("(c)", `(c) ${new Date().getFullYear()}`)}\n${beside("copyright")}`,
  );
  const date = new Date().toUTCString().replace("GMT", "+0000");
  write(
    "usr/share/doc/ringrift/changelog.gz",
    `ringrift (${version}) stable; urgency=medium\n\n  * RingRift Health ${version} with Node ${nodeVersion}.\n  * See CHANGELOG.md in this directory for details.\n\n -- ${maintainer}  ${date}\n`,
  );
  write("usr/share/lintian/overrides/ringrift", beside("lintian-overrides"));

  const files = readdirSync(tree, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .sort();
  const kibibytes = files.reduce((sum, file) => sum + Math.ceil(statSync(file).size / 1024), 0);
  write(
    "DEBIAN/md5sums",
    files.map((file) => `${hash("md5", readFileSync(file))}  ${relative(tree, file)}\n`).join(""),
  );
  // The programs read these below /usr/lib, since many systems leave out /usr/share/doc. The links come last, since the list of files
  // above would follow them.
  for (const name of ["docs", "deploy", "CHANGELOG.md", "README.md"])
    symlinkSync(`../../../lib/ringrift/${name}`, join(tree, "usr/share/doc/ringrift", name));
  symlinkSync("../../lib/ringrift/dist", join(tree, "usr/libexec/ringrift/dist"));
  const facts = `Version: ${version}\nArchitecture: ${architecture}\nMaintainer: ${maintainer}\nInstalled-Size: ${kibibytes}\n`;
  write("DEBIAN/control", beside("control").replace("\n", `\n${facts}`));
  for (const script of ["preinst", "postinst", "prerm", "postrm"])
    write(`DEBIAN/${script}`, beside(script), 0o755);
  await run("dpkg-deb", [
    "--root-owner-group",
    "-Zgzip",
    "-z6",
    "--build",
    tree,
    join(destination, `ringrift_${version}_${architecture}.deb`),
  ]);
}

/**
 * SELinux labels executables in libexec `bin_t`. Each file leaves a symlink behind: dpkg swaps files and symlinks in upgrades and
 * downgrades, but never directories and symlinks.
 */
function moveExecutables(tree: string): void {
  const [from, to] = [join(tree, "usr/lib/ringrift/bin"), join(tree, "usr/libexec/ringrift/bin")];
  mkdirSync(to, { recursive: true });
  for (const name of readdirSync(from)) {
    renameSync(join(from, name), join(to, name));
    symlinkSync(relative(from, join(to, name)), join(from, name));
  }
}

/** The help text as it is. */
function manPage(command: string, version: string, help: string): string {
  const text = help
    .replaceAll("\\", "\\e")
    .replaceAll("-", "\\-")
    .replace(
      /[^\0-\x7f]/g,
      (sign) => `\\[u${sign.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}]`,
    )
    .replace(/^[.']/gm, "\\&$&");
  const name = `${command} \\- health monitoring for GPU training clusters`;
  return `.TH ${command.toUpperCase()} 1 "" "RingRift Health ${version}"\n.SH NAME\n${name}\n.SH DESCRIPTION\n.nf\n${text}.fi\n.SH "SEE ALSO"\nThe command\n.B ringrift manual\nprints the manual. Each server also shows it at /manual.\n`;
}
