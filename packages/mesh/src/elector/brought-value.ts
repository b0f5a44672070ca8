import { rmSync } from "node:fs";
import { join } from "node:path";
import { type OnDamage, openChecksumFile } from "./checksum-file.ts";
import { openVoteFile } from "./vote-file.ts";

/**
 * The value of a server that was the whole cluster, and now has another list. New servers may have
 * begun without it, and under a new address it has no vote. So it keeps the value until the servers
 * have agreed on all that it holds.
 */
export interface BroughtValue {
  /** Null where there is none. @throws when the disk gives no answer */
  read(): string | null;
  /** Keeps the value of the voter that this server was. @throws when the disk refuses */
  keep(voter: string): void;
  /** @throws when the disk refuses */
  remove(): void;
}

export function openBroughtValue(dataDir: string, onDamage: OnDamage): BroughtValue {
  const file = openChecksumFile(
    join(dataDir, "brought.json"),
    ({ format, value }) => (format === 1 && typeof value === "string" ? value : null),
    onDamage,
  );
  return {
    read: file.read,
    keep: (voter) => {
      const value = openVoteFile(dataDir, voter, onDamage).read()?.copy?.value ?? "";
      if (value !== "") file.write({ format: 1, value });
    },
    remove: () => rmSync(file.path, { force: true }),
  };
}
