import { rmSync } from "node:fs";
import { join } from "node:path";
import type { AgreedCopy } from "@ringrift/protocol";
import { type OnDamage, openChecksumFile } from "./checksum-file.ts";

export interface Brought {
  readonly value: string;
  /** Only a cluster that began empty after this term lacks it. Absent: any cluster may. */
  readonly term?: number;
}

/**
 * The value of a server that comes to a cluster which may have begun without it. It keeps the value
 * until the servers have agreed on all that it holds.
 */
export interface BroughtValue {
  /** Null where there is none. @throws when the disk gives no answer */
  read(): Brought | null;
  /** @param when `if_younger`: for a cluster that began empty after the copy was written. @throws when the disk refuses */
  keep(copy: AgreedCopy | undefined, when: "always" | "if_younger"): void;
  /** @throws when the disk refuses */
  remove(): void;
}

export function openBroughtValue(dataDir: string, onDamage: OnDamage): BroughtValue {
  const file = openChecksumFile(join(dataDir, "brought.json"), asBrought, onDamage);
  return {
    read: file.read,
    keep: (copy, when) => {
      if (copy === undefined || copy.value === "") return;
      file.write({ format: 1, value: copy.value, ...(when === "if_younger" && { term: copy.term }) });
    },
    remove: () => rmSync(file.path, { force: true }),
  };
}

function asBrought({ format, value, term }: Readonly<Record<string, unknown>>): Brought | null {
  if (format !== 1 || typeof value !== "string") return null;
  return typeof term === "number" ? { value, term } : { value };
}
