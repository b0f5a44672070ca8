import { assertAccess } from "@ringrift/files/internal";
import type { Fault } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";
import { type ConfigFile, inspectConfigFiles } from "./config-files.ts";
import { rejectedReloadFault } from "./rejected-reload.ts";
import { WatchedFiles } from "./watched-files.ts";

/** Files that a service reloads together. */
export interface ReloadedFiles {
  /** A plural noun, such as `rules`. */
  readonly name: string;
  /** Paths alone are reloaded only on SIGHUP. */
  readonly files: WatchedFiles | readonly (string | null)[];
  reload(): unknown;
}

/** Reloads the files of a service, and keeps a fault for each part whose last reload was rejected. */
export class Reloads {
  readonly #parts: readonly ReloadedFiles[];
  readonly #startupFiles: readonly ConfigFile[];
  readonly #onChange: (faults: readonly Fault[]) => void;
  readonly #faults = new Map<ReloadedFiles, Fault>();

  /** @param startupFiles The service cannot start if one of them fails to load. */
  constructor(
    parts: readonly ReloadedFiles[],
    startupFiles: readonly ConfigFile[],
    onChange: (faults: readonly Fault[]) => void,
  ) {
    this.#parts = parts;
    this.#startupFiles = startupFiles;
    this.#onChange = onChange;
    for (const part of parts)
      if (part.files instanceof WatchedFiles) part.files.onResult = (error) => this.#record(part, error);
  }

  /** For SIGHUP. An invalid file does not keep the other parts from reloading. @throws AggregateError */
  async reloadAll(): Promise<void> {
    const errors: unknown[] = [];
    const reload = async (part: ReloadedFiles): Promise<void> => {
      try {
        if (part.files instanceof WatchedFiles) part.files.markRead();
        await part.reload();
        this.#record(part);
      } catch (error) {
        errors.push(error);
        this.#record(part, error);
      }
    };
    await Promise.all(this.#parts.map(reload));
    if (errors.length > 1) throw new AggregateError(errors, errors.map(errorText).join("; "));
    if (errors.length > 0) throw errors[0];
  }

  #record(part: ReloadedFiles, error?: unknown): void {
    const { name, files } = part;
    if (error === undefined) this.#faults.delete(part);
    else {
      const paths = files instanceof WatchedFiles ? files.paths : files.filter((path) => path !== null);
      const own = this.#startupFiles.filter((file) => paths.some((path) => file.paths.includes(path)));
      const readable = paths.map((path) => ({
        paths,
        blocksStart: true,
        load: () => assertAccess(path, "read"),
      }));
      const blocksStart = inspectConfigFiles([...readable, ...own]).problems.length > 0;
      const message = error instanceof Error ? error.message : errorText(error);
      this.#faults.set(part, rejectedReloadFault({ name, paths, message, blocksStart }));
    }
    this.#onChange([...this.#faults.values()]);
  }
}
