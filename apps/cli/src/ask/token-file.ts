import { readFileSync } from "node:fs";
import { RingRiftError } from "@ringrift/protocol";
import { errorText } from "@ringrift/protocol/internal";

/** Some servers let only those read who have the token. Others do not ask, so a file that this user may not read is no fault. */
export function tokenIfReadable(path: string | null): string | null {
  try {
    return readToken(path ?? "");
  } catch {
    return null;
  }
}

/** The token to send; null without a file. @throws RingRiftError `TOKEN_FILE_UNREADABLE` */
export function readToken(tokenFile: string | undefined): string | null {
  if (tokenFile === undefined || tokenFile === "") return null;
  try {
    return readFileSync(tokenFile, "utf8").trim();
  } catch (error) {
    throw new RingRiftError(`Failed to read token file ${tokenFile}: ${errorText(error)}.`, {
      code: "TOKEN_FILE_UNREADABLE",
      nextStep: "Set --token-file or RINGRIFT_API_TOKEN_FILE to a readable file.",
    });
  }
}
