import type { ServerList } from "@ringrift/protocol";

/** One cluster's keys in etcd, at one revision. */
export interface StoreContent {
  /** Identifies the etcd cluster. */
  readonly id: string;
  readonly prefix: string;
  readonly leader: string | null;
  /** Null if the key is missing or invalid. */
  readonly list: ServerList | null;
  readonly listRevision: number;
  /** The replicated state. Null if it has not been read yet or is invalid. */
  readonly value: string | null;
  readonly isInvalid: boolean;
  /** When the value was written; 0 if its key is missing. */
  readonly revision: number;
}

export interface StoreChange {
  readonly list: ServerList;
  /** If this replaces a different value, that value is kept in the `replaced` key. */
  readonly value?: string;
}

/** Direct access to an elector's storage, for registration and migration. */
export interface ElectorStore {
  /** Null while etcd is unreachable. */
  content(): StoreContent | null;
  /** Resolves to false if a key has changed since `seen`. @throws RingRiftError if the outcome is unknown */
  write(change: StoreChange, seen: StoreContent): Promise<boolean>;
  /** The servers that may lead. With none, the elector only reads. */
  setVoters(voters: readonly string[]): void;
}
