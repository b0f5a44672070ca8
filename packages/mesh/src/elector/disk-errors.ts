import { MeshError } from "@ringrift/mesh-link";
import { errorText } from "@ringrift/protocol/internal";

export const diskAdvice = "Free up disk space for the data directory, or make it writable.";

/** Such as "/data (ENOSPC: no space left on device)". */
export function diskText(dataDir: string, error: unknown): string {
  // After the comma, Node names the system call and the path again.
  return `${dataDir} (${errorText(error).split(",")[0]})`;
}

// Both use `NO_LEADER`, which released servers and clients know as "nothing was changed; retry".

export function leaderCannotStore(dataDir: string, error: unknown): MeshError {
  return new MeshError(
    `The leader failed to store the change on its disk in ${diskText(dataDir, error)}; nothing was changed.`,
    { code: "NO_LEADER", nextStep: diskAdvice },
  );
}

/** @param isCertain False if a server that does not respond may hold the change. */
export function followersCannotStore(voters: readonly string[], isCertain: boolean): MeshError {
  const outcome = isCertain
    ? "nothing was changed"
    : "it was withdrawn, but could still take effect if the leader fails";
  return new MeshError(
    `A majority cannot store the change, because the disk is full or failing on ${voters.join(" and ")}; ${outcome}.`,
    {
      code: isCertain ? "NO_LEADER" : "NOT_AGREED",
      nextStep: `\`ringrift status\` shows the errors. ${diskAdvice}`,
    },
  );
}
