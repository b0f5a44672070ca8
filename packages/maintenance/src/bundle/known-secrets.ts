import { readdir } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import type { BundleOptions } from "./bundle-options.ts";
import { readTail } from "./host-files.ts";

/** Masking shorter values would destroy ordinary text. */
const minLength = 8;
const maxSecrets = 1000;

/**
 * The keys, tokens and receiver targets that this user can read on this host. Configuration files are searched rather
 * than parsed, because a bundle is also needed when they are invalid.
 */
export async function knownSecrets({
  hostRoot,
  dataDir,
  configFile,
}: BundleOptions): Promise<readonly string[]> {
  const etc = join(hostRoot, "etc/ringrift");
  const named = Object.entries(process.env).flatMap(([key, path = ""]) =>
    key.startsWith("RINGRIFT_") ? [{ key, path }] : [],
  );
  for (const file of [join(etc, "ringrift.yaml"), configFile ?? process.env.RINGRIFT_CONFIG ?? ""]) {
    const settings = (await textOf(file)).matchAll(/(\w{1,40}File)["']?:\s*["']?([^\n"'#,}]+)/g);
    for (const [, key = "", path = ""] of settings)
      for (const base of [dirname(file), "."]) named.push({ key, path: resolve(base, path.trim()) });
  }
  const pathsOf = (keys: RegExp): string[] =>
    named.filter(({ key }) => keys.test(key)).map(({ path }) => path);
  const servers = await readdir(join(dataDir, "health-server")).catch(() => []);

  const secretFiles = [
    ...pathsOf(/(?:key|token|secret|password)_?file$/i),
    ...["mesh.keys", "api.token", "tls-ca-key.pem"].map((name) => join(etc, name)),
    join(dataDir, "mesh.keys"),
  ];
  const receiverFiles = [
    ...pathsOf(/rules_?file$/i),
    ...servers.slice(0, 20).map((server) => join(dataDir, "health-server", server, "cluster.json")),
  ];
  const secrets: (readonly string[])[] = [];
  for (const path of new Set(secretFiles)) secrets.push(valuesIn(await textOf(path)));
  for (const path of new Set(receiverFiles)) secrets.push(targetsIn(await textOf(path)));
  return secrets.flatMap((found) => found.filter(({ length }) => length >= minLength).slice(0, maxSecrets));
}

/** Each line, and the key within a line of a key file. */
function valuesIn(text: string): readonly string[] {
  const lines = text.split(/[\r\n]/).map((line) => line.trim());
  return [...lines.filter((line) => !line.startsWith("-----")), ...(text.match(/[A-Za-z\d+/]{40,}/g) ?? [])];
}

function targetsIn(text: string): readonly string[] {
  return text.match(/(?<=\b(?:target|pagerduty)[\\"']{0,4}:[\s\\"']{0,20})[^\s\\"',{}]+/g) ?? [];
}

async function textOf(path: string): Promise<string> {
  return (await readTail(path).catch(() => null))?.content?.toString() ?? "";
}
