import { execFile } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pm2Folder } from "../peers/programs.ts";
import type { SupervisedPrograms, Supervisor } from "./supervised-programs.ts";

const patienceMs = 60_000;

function pm2Version(): string {
  const text = readFileSync(join(pm2Folder, "node_modules/pm2/package.json"), "utf8");
  return (JSON.parse(text) as { readonly version: string }).version;
}

/** With its defaults, and a home of its own, so that it meets no other of this user's. */
export async function pm2(place: string, programs: SupervisedPrograms): Promise<Supervisor> {
  const home = join(place, "pm2");
  const env = { ...process.env, PM2_HOME: home, CI: "1" };
  const ask = (...args: readonly string[]): Promise<void> =>
    new Promise((resolve) => {
      const command = join(pm2Folder, "node_modules/.bin/pm2");
      execFile(command, args, { env, timeout: patienceMs }, () => resolve());
    });
  await ask("ping");
  return {
    name: "pm2",
    version: pm2Version(),
    start: (program) => ask("start", programs.path(program), "--name", program, "--interpreter", "none"),
    startAll: async () => {
      const apps = programs.names.map((name) => ({ name, script: programs.path(name), interpreter: "none" }));
      const file = join(place, "all.config.json");
      writeFileSync(file, JSON.stringify({ apps }));
      await ask("start", file);
    },
    stop: (program) => ask("stop", program),
    ownPids: () => [Number(readFileSync(join(home, "pm2.pid"), "utf8"))],
    close: () => ask("kill"),
  };
}
