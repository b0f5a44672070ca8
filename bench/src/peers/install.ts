import { execFileSync } from "node:child_process";
import { rmSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { unpackPackages } from "./debian-folder.ts";
import {
  debianFolder,
  hasCommand,
  isInstalled,
  type OtherProgram,
  otherPrograms,
  type ProgramName,
  peersFolder,
  pm2Folder,
  trainersFolder,
} from "./programs.ts";

const systemScript = fileURLToPath(new URL("../../../scripts/install-programs.sh", import.meta.url));

/** One way to get programs. `install` throws an error that says what to do instead. */
interface Source {
  readonly does: string;
  readonly install: (packages: readonly string[], commands: readonly string[]) => void;
}

const sources: Readonly<Record<OtherProgram["source"], Source>> = {
  unpacked: {
    does: `extracting Debian packages into ${debianFolder}`,
    install: (packages, commands) => {
      if (!hasCommand("apt-get"))
        throw new Error(
          `apt not found. Install these commands with your package manager and add them to PATH: ${commands.join(", ")}. Benchmarks skip missing comparison tools.`,
        );
      unpackPackages(packages, commands);
    },
  },
  npm: {
    does: `installing from npm into ${pm2Folder}`,
    install: (packages) => {
      if (!hasCommand("npm")) throw new Error("npm not found. Add it to PATH and retry.");
      const quietly = ["--no-fund", "--no-audit", "--ignore-scripts", "--loglevel=error"];
      run("npm", ["install", "--prefix", pm2Folder, ...quietly, ...packages]);
    },
  },
  system: {
    does: "installing Debian packages system-wide, with their services stopped and disabled",
    install: (packages) => {
      if (!hasCommand("apt-get"))
        throw new Error("apt not found. Run the affected benchmarks in a Debian container.");
      if (process.getuid?.() !== 0)
        throw new Error(`Root is required. Run: sudo bash ${systemScript} ${packages.join(" ")}`);
      run("bash", [systemScript, ...packages]);
    },
  },
  "conda-forge": {
    does: `installing from conda-forge into ${trainersFolder}`,
    install: (packages) => {
      if (!hasCommand("micromamba")) throw new Error("micromamba not found. Add it to PATH and retry.");
      const downloads = join(peersFolder, "conda");
      const places = ["--root-prefix", downloads, "--prefix", trainersFolder];
      const channel = ["--override-channels", "--channel", "conda-forge"];
      run("micromamba", ["create", "--yes", "--quiet", ...places, ...channel, ...packages]);
      rmSync(downloads, { recursive: true });
    },
  },
};

/** Installs what the benchmarks need. A source that fails does not hold up the others. @returns whether all is there */
export function installPeers(): boolean {
  let isComplete = true;
  for (const [source, { does, install }] of Object.entries(sources)) {
    const all = (Object.keys(otherPrograms) as ProgramName[]).filter(
      (name) => otherPrograms[name].source === source,
    );
    // The unpacked ones share a folder, which is made as a whole.
    const names = source === "unpacked" ? all : all.filter((name) => !isInstalled(name));
    if (all.every(isInstalled)) {
      console.error(`${all.join(", ")}: already installed`);
      continue;
    }
    console.error(`${names.join(", ")}: ${does}`);
    try {
      const programs = names.map((name): OtherProgram => otherPrograms[name]);
      install(
        programs.flatMap(({ packages }) => packages),
        programs.flatMap(({ commands }) => commands),
      );
    } catch (error) {
      console.error(`  Not installed. ${(error as Error).message}`);
      isComplete = false;
    }
  }
  if (isComplete) console.error("All benchmark prerequisites are installed.");
  return isComplete;
}

function run(command: string, args: readonly string[]): void {
  execFileSync(command, args, { stdio: ["ignore", "ignore", "inherit"] });
}
