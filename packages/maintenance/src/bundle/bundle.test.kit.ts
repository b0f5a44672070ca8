import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { gunzipSync } from "node:zlib";
import { unpackTar } from "modern-tar";
import { onTestFinished } from "vitest";
import type { BundleOptions } from "./bundle-options.ts";

/** A temporary host with these files. Those in `usr/bin` are shell scripts, in which `$root` is the host's root. */
export function hostWith(files: Readonly<Record<string, string>>): BundleOptions {
  const hostRoot = mkdtempSync(join(tmpdir(), "bundle-host-"));
  onTestFinished(() => rmSync(hostRoot, { recursive: true, force: true }));
  for (const [name, text] of Object.entries(files)) {
    const path = join(hostRoot, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, name.startsWith("usr/bin/") ? `#!/bin/sh\nroot='${hostRoot}'\n${text}` : text, {
      mode: 0o700,
    });
  }
  return {
    hostRoot,
    nvidiaSmi: join(hostRoot, "usr/bin/nvidia-smi"),
    dataDir: join(hostRoot, "data"),
    nodeId: "gpu-7",
  };
}

/** The text of each file, with nested .gz files decompressed. */
export async function filesOf(archive: Buffer): Promise<Readonly<Record<string, string>>> {
  return Object.fromEntries(
    (await unpackTar(gunzipSync(archive))).map(({ header: { name }, data = new Uint8Array() }) => [
      name.slice(name.indexOf("/") + 1),
      (name.endsWith(".gz") ? gunzipSync(data) : Buffer.from(data)).toString(),
    ]),
  );
}
