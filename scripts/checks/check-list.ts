import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { GeneratedPage } from "../generated-page.ts";

const folder = "packages/probes/src";

/** The list of all checks that the sources export. Its lines keep their order, and a new check comes last. */
export function checkList(root: string): GeneratedPage {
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
    text: `// biome-ignore-all assist/source/organizeImports: \`pnpm run docs\` adds each new check to this file.
import type { Check } from "./check.ts";
import type { AgentHost } from "./agent-host.ts";
${imports.join("\n")}

/** All checks, in the order in which people see them. You may move a line. */
export const checks: readonly Check<AgentHost>[] = [
${lines.join("\n")}
];
`,
  };
}
