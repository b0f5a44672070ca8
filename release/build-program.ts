import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { keepProgramsCurrent } from "./last-build.ts";
import { launcher } from "./programs.ts";

// Run in the folder of a program before it is packed. Its launcher leads out of that folder, so it gets the joined programs themselves.
const [name] = Object.keys(JSON.parse(readFileSync("package.json", "utf8")).bin);
keepProgramsCurrent();
cpSync(join(import.meta.dirname, "../dist"), "dist", { recursive: true });
writeFileSync("dist/main.js", launcher(`./${name}.js`));
