import { dirname, join, relative } from "node:path";
import { isPresent } from "@ringrift/files/internal";
import { followLinks } from "@ringrift/probe-kit/internal";
import { fileIn, isForeignElf, linkerDirectories, textIn } from "./linker-paths.ts";

const programName = "nvidia-smi";
const libraryName = "libnvidia-ml.so.1";
const operatorRoot = "run/nvidia/driver";
const systemPath = ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
const programDirectories = [
  "/home/kubernetes/bin/nvidia/bin", // GKE
  "/usr/local/nvidia/bin",
  "/usr/lib/wsl/lib",
  ...systemPath,
  "/var/lib/nvidia/bin", // Container-Optimized OS
  "/usr/libexec/nvidia/tesla/bin", // older Bottlerocket
  "/opt/bin", // Flatcar
  "/opt/nvidia/current/usr/bin",
  "/run/current-system/sw/bin", // NixOS
];
const librariesBelow = (prefix: string): readonly string[] =>
  ["lib64", "lib/x86_64-linux-gnu", "lib/aarch64-linux-gnu", "lib"].map((name) => join(prefix, name));
/** The linker's defaults, and those of systems that keep their linker configuration elsewhere. */
const libraryDirectories = [
  ...["/usr", "/", "/usr/local"].flatMap(librariesBelow),
  "/usr/lib/nvidia/tesla", // older Bottlerocket
  "/usr/local/glibc/usr/lib", // Talos
  "/usr/local/glibc/lib",
  "/opt/nvidia/current/usr/lib64", // Flatcar
  "/run/opengl-driver/lib", // NixOS
];

interface DriverFile {
  /** As a process inside the driver's root names it. */
  readonly path: string;
  /** As this process names it, with symlinks resolved inside that root. */
  readonly file: string;
}

export interface DriverLocation {
  /** The root of the host, or of the GPU Operator's driver container. */
  readonly root: string;
  readonly program: DriverFile;
  readonly library: DriverFile | null;
}

/** Finds the host's nvidia-smi and its NVML library. An installation that has both is preferred. */
export function findDriver(hostRoot: string): DriverLocation | null {
  const isLoaded = isPresent(join(hostRoot, "proc/driver/nvidia"));
  let incomplete: DriverLocation | null = null;
  for (const root of [followLinks(hostRoot, join(hostRoot, operatorRoot)), hostRoot].filter(isPresent))
    for (const program of programsIn(root, isLoaded)) {
      const location = { root, program, library: libraryOf(root, program) };
      if (location.library !== null) return location;
      incomplete ??= location;
    }
  return incomplete;
}

function* programsIn(root: string, isLoaded: boolean): Generator<DriverFile> {
  yield* filesIn(root, programDirectories, programName);
  // A site's own directories may be on a file server that hangs, so nodes without a driver never touch them.
  if (!isLoaded) return;
  const path = /^(?:export )?PATH=["']?([^"'\n]+)/m.exec(textIn(root, "/etc/environment"))?.[1];
  yield* filesIn(root, path?.split(":") ?? [], programName);
  for (const library of filesIn(root, linkerDirectories(root, libraryName), libraryName)) {
    const nearby = [".", "bin", "../bin", "../../bin"].map((each) => join(dirname(library.path), each));
    yield* filesIn(root, nearby, programName);
  }
}

function libraryOf(root: string, program: DriverFile): DriverFile | null {
  // A driver with a prefix of its own must get its own library, whatever else the host has.
  const own = [program.path, join("/", relative(root, program.file))]
    .map((path) => dirname(path))
    .filter((directory) => !systemPath.includes(directory))
    .flatMap((directory) => [directory, ...librariesBelow(dirname(directory))]);
  const directories = [...own, ...linkerDirectories(root, libraryName), ...libraryDirectories];
  const [library = null] = filesIn(root, directories, libraryName);
  return library;
}

function* filesIn(root: string, directories: readonly string[], name: string): Generator<DriverFile> {
  for (const directory of directories) {
    const path = join("/", directory, name);
    const file = fileIn(root, path);
    if (file !== null && !isForeignElf(file)) yield { path, file };
  }
}
