import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { findDriver } from "./driver-location.ts";
import { createSmi } from "./smi-program.ts";

type Files = Readonly<Record<string, string | Buffer | { readonly link: string }>>;

/** A host with these files, seen from a container without nvidia-smi. */
function host(files: Files, program = "nvidia-smi") {
  const hostRoot = mkdtempSync(join(tmpdir(), "smi-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true }));
  const write = (more: Files): void => {
    for (const [path, content] of Object.entries(more)) {
      const file = join(hostRoot, path);
      mkdirSync(dirname(file), { recursive: true });
      if (typeof content === "object" && "link" in content) symlinkSync(content.link, file);
      else writeFileSync(file, content, { mode: 0o755 });
    }
  };
  write({ "container/env": { link: "/usr/bin/env" }, ...files });
  vi.stubEnv("PATH", join(hostRoot, "container"));
  const smi = createSmi({ program, hostRoot, timeoutMs: 20_000, nowSeconds: () => 1000 });
  return { hostRoot, write, run: () => smi(["-q"], new AbortController().signal) };
}

const script = '#!/bin/sh\necho "$0 $LD_PRELOAD $*"\n';
const nvml = "libnvidia-ml.so.1";
const driver = (bin: string, lib: string): Files => ({
  [`${bin}/nvidia-smi`]: script,
  [`${lib}/${nvml}`]: "",
});
const operator = "run/nvidia/driver";
const sysRoot = "x86_64-bottlerocket-linux-gnu/sys-root/usr";
const loaded = { "proc/driver/nvidia/version": "" };

it.each<[string, string, string, Files?]>([
  ["the GPU Operator", `${operator}/usr/bin`, `${operator}/usr/lib64`, driver("usr/bin", "usr/lib64")],
  [
    "an absolute symlink in the Operator's root",
    `${operator}/usr/bin`,
    `${operator}/x`,
    { [`${operator}/usr/lib64`]: { link: "/x" } },
  ],
  [
    "GKE",
    "home/kubernetes/bin/nvidia/bin",
    "home/kubernetes/bin/nvidia/lib64",
    { [`usr/lib64/${nvml}`]: "" },
  ],
  ["WSL", "usr/lib/wsl/lib", "usr/lib/wsl/lib"],
  ["Ubuntu on arm64", "usr/bin", "usr/lib/aarch64-linux-gnu"],
  ["Bottlerocket", `${sysRoot}/bin`, `${sysRoot}/lib`, { usr: { link: `/${sysRoot}` } }],
  [
    "older Bottlerocket",
    `${sysRoot}/libexec/nvidia/tesla/bin`,
    `${sysRoot}/lib/nvidia/tesla`,
    { usr: { link: sysRoot } },
  ],
  ["Talos", "usr/local/bin", "usr/local/glibc/usr/lib"],
  ["Flatcar", "opt/bin", "opt/nvidia/535/usr/lib64", { "opt/nvidia/current": { link: "/opt/nvidia/535" } }],
  [
    "NixOS",
    "nix/store/a/bin",
    "nix/store/b/lib",
    { "run/current-system/sw": { link: "/nix/store/a" }, "run/opengl-driver": { link: "/nix/store/b" } },
  ],
  [
    "Debian's alternatives",
    "usr/lib/nvidia/current",
    "usr/lib/x86_64-linux-gnu/nvidia/current",
    {
      "usr/bin/nvidia-smi": { link: "/etc/alternatives/smi" },
      "etc/alternatives/smi": { link: "/usr/lib/nvidia/current/nvidia-smi" },
      [`usr/lib/x86_64-linux-gnu/${nvml}`]: { link: "/etc/alternatives/nvml" },
      "etc/alternatives/nvml": { link: `/usr/lib/x86_64-linux-gnu/nvidia/current/${nvml}` },
    },
  ],
  [
    "ld.so.conf with includes",
    "usr/bin",
    "site/new",
    {
      "etc/ld.so.conf": "# /usr/lib64\ninclude ld.so.conf.d/*.conf\n",
      "etc/ld.so.conf.d/a.conf.old": "/usr/lib64\n",
      "etc/ld.so.conf.d/b.conf": "include /etc/ld.so.conf\n  /site/new/ # driver\n",
      [`usr/lib64/${nvml}`]: "",
    },
  ],
  [
    "ld.so.cache with a 32-bit and a deleted entry",
    "usr/bin",
    "site/64",
    {
      "etc/ld.so.cache": `glibc-ld.so.cache1.1\0/site/32/${nvml}\0/gone/${nvml}\0/site/64/${nvml}\0`,
      [`site/32/${nvml}`]: "\x7fELF\x01",
    },
  ],
  ["a prefix known only to the linker", "site/bin", "site/lib", { ...loaded, "etc/ld.so.conf": "/site/lib" }],
  [
    "the PATH of /etc/environment",
    "site/tools",
    "usr/lib",
    { ...loaded, "etc/environment": 'PATH="/bin:/site/tools"' },
  ],
  [
    "a host with a symlink loop and a leftover program",
    "usr/bin",
    "usr/lib",
    { "usr/lib64": { link: "lib64" }, [`${operator}/usr/bin/nvidia-smi`]: script },
  ],
])("finds the driver of %s", async (_, bin, lib, more = {}) => {
  const { hostRoot, run } = host({ ...driver(bin, lib), ...more });
  const stdout = `${hostRoot}/${bin}/nvidia-smi ${hostRoot}/${lib}/${nvml} -q\n`;
  expect(await run()).toMatchObject({ code: 0, stdout });
});

it.each([9, 12, 18, 127, 255])("keeps the error of an nvidia-smi that exits with %i", async (code) => {
  const { run } = host({ "usr/bin/nvidia-smi": `#!/bin/sh\necho why\nexit ${code}\n` });
  expect(await run()).toMatchObject({ kind: "exited", code, stdout: "why\n" });
});

it("does not replace an nvidia-smi that the settings name", async () => {
  expect(await host(driver("usr/bin", "usr/lib"), "/nowhere/smi").run()).toEqual({ kind: "missing" });
});

it("follows a driver that is installed later, moved and removed", async () => {
  const { hostRoot, write, run } = host({});
  expect(await run()).toEqual({ kind: "missing" });
  for (const prefix of ["usr", `${operator}/usr`]) {
    write(driver(`${prefix}/bin`, `${prefix}/lib`));
    expect(await run()).toMatchObject({ code: 0 });
    rmSync(join(hostRoot, prefix), { recursive: true });
  }
  expect(await run()).toEqual({ kind: "missing" });
});

it.skipIf(process.getuid?.() !== 0)(
  "runs nvidia-smi in the host's root if only that has its interpreter",
  async () => {
    const libraries = execFileSync("/usr/bin/ldd", ["/bin/sh"], { encoding: "utf8" }).match(/\/\S+/g) ?? [];
    const { run } = host({
      ...Object.fromEntries(libraries.map((path) => [path, readFileSync(path)])),
      "nix/store/a/sh": readFileSync("/bin/sh"),
      "run/current-system/sw/bin/nvidia-smi": '#!/nix/store/a/sh\necho "$LD_LIBRARY_PATH $*"\n',
      [`run/opengl-driver/lib/${nvml}`]: "",
    });
    expect(await run()).toMatchObject({ code: 0, stdout: "/run/opengl-driver/lib -q\n" });
  },
);

it("finds the default library whatever the linker's files contain (seed 1)", () => {
  const { hostRoot, write } = host(driver("usr/bin", "usr/lib"));
  const tokens = [
    "\ninclude ",
    "/",
    "..",
    "*",
    "?",
    "[",
    "(",
    "\\",
    "\0",
    "\n",
    "#",
    "ld.so.conf",
    nvml,
    "é",
  ];
  let seed = 1;
  const token = (): string | undefined => {
    seed = (seed * 48_271) % 2_147_483_647;
    return tokens[seed % tokens.length];
  };
  for (let round = 0; round < 100; round += 1) {
    const text = Array.from({ length: 30 }, token).join("");
    write({ "etc/ld.so.conf": text, "etc/ld.so.cache": text });
    expect(findDriver(hostRoot)?.library?.path, JSON.stringify(text)).toBe(`/usr/lib/${nvml}`);
  }
});
