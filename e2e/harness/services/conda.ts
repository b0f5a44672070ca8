import { homedir } from "node:os";
import { join } from "node:path";

/** The `bin` directory of an environment that `.ci/run` installs from conda-forge or another Debian release. */
export function condaPrograms(environment: string): string {
  return join(
    process.env.XDG_CACHE_HOME ?? join(homedir(), ".cache"),
    "ringrift-programs",
    environment,
    "bin",
  );
}
