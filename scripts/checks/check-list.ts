import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { GeneratedPage } from "../generated-page.ts";

/** A package that defines checks. */
export interface CheckPackage {
  readonly name: string;
  /** The name that its `checks.ts` exports. */
  readonly list: string;
  /** The type that its checks receive, and the file that declares it. */
  readonly host: string;
  readonly hostFile: string;
}

export const checkPackages: readonly CheckPackage[] = [
  { name: "probes-host", list: "hostChecks", host: "SystemHost", hostFile: "system-host.ts" },
  { name: "probes-gpu", list: "gpuChecks", host: "GpuHost", hostFile: "gpu-host.ts" },
  { name: "kernel-log", list: "kernelLogChecks", host: "LogHost", hostFile: "log-host.ts" },
];

/** The list of the checks that a package defines. Its lines keep their order, and a new check comes last. */
export function checkList(root: string, { name, list, host, hostFile }: CheckPackage): GeneratedPage {
  const folder = `packages/${name}/src`;
  const read = (file: string): string => readFileSync(join(root, folder, file), "utf8");
  const files = globSync("**/*.ts", { cwd: join(root, folder) }).filter((file) => !file.includes(".test."));
  const found = files
    .sort()
    .flatMap((file) =>
      [...read(file).matchAll(/^export const (\w+): Check</gm)].map(([, name = ""]) => ({ name, file })),
    );
  const listed = [...read("checks.ts").matchAll(/^ {2}(\w+),$/gm)].map(([, name]) => name);
  const names = [...new Set([...listed, ...found.map(({ name }) => name)])];
  const imports = [...Map.groupBy(found, ({ file }) => file)].map(
    ([file, own]) => `import { ${own.map(({ name }) => name).join(", ")} } from "./${file}";`,
  );
  const lines = names.filter((name) => found.some((one) => one.name === name)).map((name) => `  ${name},`);
  return {
    path: `${folder}/checks.ts`,
    text: `// biome-ignore-all format: the generator reads one check per line.
// biome-ignore-all assist/source/organizeImports: \`pnpm run docs\` adds each new check to this file.
import type { Check } from "@ringrift/probe-kit/internal";
import type { ${host} } from "./${hostFile}";
${imports.join("\n")}

/** In display order. You can reorder the lines. */
export const ${list}: readonly Check<${host}>[] = [
${lines.join("\n")}
];
`,
  };
}
