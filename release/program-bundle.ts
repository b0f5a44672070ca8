import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, relative, sep } from "node:path";
import { type InputOption, type OutputOptions, type Plugin, rolldown } from "rolldown";
import { bundledBeside, commonPlugins, packagesAtOnce, yamlFile } from "./bundle-plugins.ts";
import { packagesOf } from "./notices.ts";

/** Joined modules, and the folders of the other people's packages that are in them. */
export interface Bundle {
  /** Text by file name. */
  readonly files: ReadonlyMap<string, string>;
  readonly packages: ReadonlySet<string>;
}

const root = join(import.meta.dirname, "..");
const trainerModule = "ringrift.py";
/** `ws` works without them. */
const optionalAddons = ["bufferutil", "utf-8-validate"];

/**
 * Joins a program's modules, our packages from their sources. A process that loads hundreds of modules keeps megabytes for that alone
 * (docs/internals/decisions/0010-agent-footprint.md).
 *
 * @param splitting With `true`, shared modules and our own dynamic imports get their own files.
 * @param beside Modules that have a bundle of their own, and its file.
 */
export async function bundleProgram(
  input: InputOption,
  splitting: NonNullable<OutputOptions["codeSplitting"]> = false,
  beside: Readonly<Record<string, string>> = {},
  plugins: readonly Plugin[] = [],
): Promise<Bundle> {
  const bundle = await rolldown({
    input,
    preserveEntrySignatures: "allow-extension",
    platform: "node",
    plugins: [...plugins, bundledBeside(beside), ...commonPlugins, ...(splitting ? [packagesAtOnce] : [])],
    // @peculiar/x509 needs this polyfill, which exports nothing.
    treeshake: { moduleSideEffects: (id) => id.includes("/reflect-metadata/") },
  });
  const { output } = await bundle.generate({
    format: "esm",
    // The log names errors by their class.
    minify: { compress: true, mangle: { keepNames: { class: true, function: false } }, codegen: true },
    codeSplitting: splitting,
    entryFileNames: "[name].js",
    chunkFileNames: "[name]-[hash].js",
  });
  await bundle.close();
  const chunks = output.filter((chunk) => chunk.type === "chunk");
  const missing = chunks
    .flatMap(({ imports }) => imports)
    .find((name) => !isBuiltin(name) && !name.endsWith(".js") && !optionalAddons.includes(name));
  if (missing !== undefined) throw new Error(`${missing} was not found for ${JSON.stringify(input)}.`);
  const files = new Map(chunks.map(({ fileName, code }) => [fileName, code.replace(/[^\0-\x7f]/g, escaped)]));
  const modules = chunks.flatMap(({ moduleIds }) => moduleIds);
  const packages = packagesOf(modules);
  // The agent serves the file that lies beside this module.
  if (modules.some((id) => id.endsWith("/trainer-module.ts")))
    files.set(trainerModule, readFileSync(join(root, "clients/python", trainerModule), "utf8"));
  if (![...files.values()].some((code) => code.includes(yamlFile))) return { files, packages };
  const yaml = await bundleYaml();
  return {
    files: new Map([...files, ...yaml.files]),
    packages: new Set([...packages, ...yaml.packages]),
  };
}

/**
 * The agent shares no chunk, so that it loads only the code that it uses. It has one file for each package, because the
 * memory for parsing the largest file stays resident.
 */
export function bundleAgent(plugins: readonly Plugin[] = []): Promise<Bundle> {
  const name = (id: string): string | null => {
    const [directory, packageName] = relative(root, id).split(sep);
    return directory === "packages" ? `agent-${packageName}` : null;
  };
  const input = { "node-agent": join(root, "apps/node-agent/src/program.ts") };
  return bundleProgram(input, { groups: [{ name, debugName: "package" }] }, {}, plugins);
}

/** The server and the commands, which share chunks. */
export function bundleApps(plugins: readonly Plugin[] = []): Promise<Bundle> {
  return bundleProgram(
    {
      cli: join(root, "apps/cli/src/program.ts"),
      start: join(root, "apps/local/src/start.ts"),
      up: join(root, "apps/installer/src/commands.ts"),
      demo: join(root, "apps/local/src/demo.ts"),
      "demo-scenes": join(root, "apps/local/src/demo/scenes.ts"),
      "demo-trainer": join(root, "apps/local/src/demo/trainer.ts"),
      "ringrift-demo-server": join(root, "apps/health-server/src/demo-server.ts"),
      "health-server": join(root, "apps/health-server/src/program.ts"),
      "health-server-files": join(root, "apps/health-server/src/config-files.ts"),
      "node-agent-files": join(root, "apps/node-agent/src/config-files.ts"),
      "maintenance-worker": join(root, "packages/maintenance/src/worker/maintenance-worker.ts"),
    },
    true,
    {},
    plugins,
  );
}

async function bundleYaml(): Promise<Bundle> {
  const bundle = await rolldown({
    input: join(root, "packages/protocol/node_modules/yaml"),
    platform: "node",
  });
  const { output } = await bundle.generate({ format: "cjs", minify: true });
  await bundle.close();
  const [{ code, moduleIds }] = output;
  return { files: new Map([[yamlFile, code]]), packages: packagesOf(moduleIds) };
}

/** Text with a single letter beyond Latin-1 would take two bytes a letter in memory. */
function escaped(letter: string): string {
  return `\\u${letter.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
