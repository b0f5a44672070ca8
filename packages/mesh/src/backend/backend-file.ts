import { rmSync } from "node:fs";
import { join } from "node:path";
import { kindOf } from "@ringrift/consensus/internal";
import type { ServerAddress } from "@ringrift/mesh-link";
import { type BackendRecord, backendRecordSchema } from "@ringrift/protocol/internal";
import { type OnDamage, openChecksumFile, peekChecksumFile } from "../elector/checksum-file.ts";
import { keptEpoch } from "../elector/generation.ts";

// While `backend.json` exists, the server does not vote in the built-in election.

const pathIn = (dataDir: string): string => join(dataDir, "backend.json");

function parse(fields: unknown): BackendRecord | null {
  return backendRecordSchema.safeParse(fields).data ?? null;
}

/** @throws if the file exists and cannot be read */
export function readBackendFile(dataDir: string, onDamage: OnDamage): BackendRecord | null {
  const record = openChecksumFile(pathIn(dataDir), parse, onDamage).read();
  if (record === null) return null;
  const { generation } = keptEpoch(dataDir);
  // An older version, which ignores this file, may have returned to the built-in election.
  return kindOf(generation) !== "etcd" && generation > record.generation ? null : record;
}

/** @throws if the file cannot be written */
export function writeBackendFile(
  dataDir: string,
  record: Omit<BackendRecord, "format" | "generation">,
): void {
  const { generation } = keptEpoch(dataDir);
  openChecksumFile(pathIn(dataDir), parse, () => undefined, "backend").write({
    format: 1,
    generation,
    ...record,
  });
}

export function removeBackendFile(dataDir: string): void {
  rmSync(pathIn(dataDir), { force: true });
}

/** The entry of the server with this data directory in etcd's server list. @throws if it is unreadable */
export function registeredAddress(dataDir: string): ServerAddress | undefined {
  const record = peekChecksumFile(pathIn(dataDir), parse);
  return record?.state?.list.servers.find(({ voter }) => voter === record.voter);
}
