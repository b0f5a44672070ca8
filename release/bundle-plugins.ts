import { isBuiltin } from "node:module";
import { join } from "node:path";
import type { Plugin } from "rolldown";

const root = join(import.meta.dirname, "..");
export const yamlFile = "./yaml.cjs";
const packageImport = /await import\(["']([\w@][^:"']*)["']\)/g;

/** A process can outlive its files during an upgrade. A required package is in the importer's chunk, and still evaluated on first use. */
export const packagesAtOnce: Plugin = {
  name: "packages-at-once",
  transform: (code) => code.replace(packageImport, 'require("$1")'),
};

export const bundledBeside = (beside: Readonly<Record<string, string>>): Plugin => ({
  name: "bundled-beside",
  resolveId: (id) => (beside[id] === undefined ? null : { id: beside[id], external: true }),
});

/**
 * Node's own modules are required, not imported: an import reads every export, and those of `node:http` that nobody uses load a
 * whole second HTTP client, 40 ms and 16 MiB.
 */
const requiredNodeModules: Plugin = {
  name: "required-node-modules",
  resolveId(id, importer, { kind }) {
    // The thread of the history is started from its text, which has no place to require from.
    if (!isBuiltin(id) || importer?.endsWith("sqlite-worker.ts")) return null;
    const name = id.replace(/^(?:node:)?/, "node:");
    return kind === "require-call" || name === "node:module"
      ? { id: name, external: true }
      : { id: `\0${name}`, moduleSideEffects: false };
  },
  load(id) {
    return id.startsWith("\0node:") ? `module.exports = require(${JSON.stringify(id.slice(1))});` : null;
  },
};

/** `ringrift scan` calls four of its functions, on Linux only. The package is CommonJS, so the rest cannot be tree-shaken. */
const systemParts: Plugin = {
  name: "system-parts",
  resolveId: (id) => (id === "systeminformation" ? `\0${id}` : null),
  load: (id) =>
    id === "\0systeminformation"
      ? Object.entries({ cpu: "cpu", mem: "mem", osInfo: "os-info", system: "system" })
          .map(([name, file]) => {
            const path = join(root, `apps/cli/node_modules/systeminformation/dist/linux/${file}.js`);
            return `export { ${name} } from ${JSON.stringify(path)};`;
          })
          .join("\n")
      : null,
};

/** What libraries require for features that we do not use: trace IDs, other metric types, log threads, debug colors and Kerberos. */
const unused = [
  "@opentelemetry/api",
  "thread-stream",
  "pump",
  "pino-abstract-transport",
  "supports-color",
  "kerberos",
];
const withoutUnused: Plugin = {
  name: "without-unused",
  resolveId: (id, importer = "") =>
    unused.includes(id) ||
    (importer.includes("/systeminformation/") && /\/(?:bsd|darwin|sun|windows)\//.test(id)) ||
    (importer.endsWith("/prom-client/index.js") &&
      !/registry|counter|histogram|validation|bucket/.test(id)) ||
    (id === "sonic-boom" && importer.includes("/pino-pretty/"))
      ? `\0unused ${id}`
      : null,
  load: (id) => (id.startsWith("\0unused ") ? "module.exports = {};" : null),
};

/** The types of attached files: a hundredth of all that people install, and our e-mails have none. */
const withoutAttachments: Plugin = {
  name: "without-attachments",
  load: (id) =>
    id.endsWith("/mime-funcs/mime-types.js")
      ? 'export const detectMimeType = () => "application/octet-stream", detectExtension = () => "bin";'
      : null,
};

/** The parser of YAML is loaded only where a file is given, so it is a file of its own. */
const yamlBeside: Plugin = {
  name: "yaml-beside",
  transform: (code) => code.replace(/\b(\w+\(import\.meta\.url\))\("yaml"\)/g, `$1("${yamlFile}")`),
};

/** What holds for every program. */
export const commonPlugins: readonly Plugin[] = [
  requiredNodeModules,
  systemParts,
  withoutUnused,
  withoutAttachments,
  yamlBeside,
];
