import { chmodSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import {
  claimantOf,
  claimDirectory,
  claimName,
  type HostTrees,
  hostTrees,
  validationClaimants,
} from "@ringrift/probe-kit/internal";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

/** @returns a check for whether any process is validating this host. On an idle host it costs one system call. */
export function createValidationCheck({ hostRoot }: { readonly hostRoot: string }): () => boolean {
  const trees = hostTrees(hostRoot);
  return () => validationClaimants(trees).length > 0;
}

/**
 * Each process writes its claim before it looks for others, so two can never both succeed.
 *
 * @returns a function that releases the lock
 * @throws RingRiftError `VALIDATION_RUNNING` or `VALIDATION_LOCK_FAILED`
 */
export function lockValidation(trees: HostTrees): () => void {
  if (validationClaimants(trees).length > 0) throw alreadyRunning();
  const directory = claimDirectory(trees);
  const own = writeClaim(trees, directory);
  const release = (): void => rmSync(join(directory, own), { force: true });
  const names = readdirSync(directory);
  const live = validationClaimants(trees).map(claimName);
  if (live.length !== 1 || live[0] !== own) {
    release();
    throw live.length > 0
      ? alreadyRunning()
      : lockFailed(`${directory} is writable by other users`, "Remove that directory.");
  }
  for (const name of names) if (name !== own) rmSync(join(directory, name), { force: true });
  return release;
}

function writeClaim(trees: HostTrees, directory: string): string {
  try {
    const self = claimantOf(trees, "self");
    if (self === null) throw new Error("/proc is not available");
    // The agent runs as another user, and must be able to read the claim whatever the umask.
    for (const path of [dirname(directory), directory])
      if (mkdirSync(path, { recursive: true, mode: 0o755 }) !== undefined) chmodSync(path, 0o755);
    writeFileSync(join(directory, claimName(self)), "", { flag: "wx" });
    return claimName(self);
  } catch (error) {
    throw lockFailed(errorText(error), `Run the validation as root, with write access to ${directory}.`);
  }
}

function lockFailed(cause: string, nextStep: string): RingRiftError {
  return new RingRiftError(`Failed to lock the node for validation: ${cause}.`, {
    code: "VALIDATION_LOCK_FAILED",
    nextStep,
  });
}

function alreadyRunning(): RingRiftError {
  return new RingRiftError("Another validation is running on this node.", {
    code: "VALIDATION_RUNNING",
    nextStep: "Wait for it to finish, then try again.",
  });
}
