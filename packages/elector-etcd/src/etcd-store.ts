import { randomUUID } from "node:crypto";
import type { ElectorStore, StoreChange, StoreContent } from "@ringrift/mesh/internal";
import { agreementError } from "./agreement-error.ts";
import type { AgreedKey, Snapshot } from "./core/etcd-state.ts";
import type { Answer } from "./etcd-client.ts";
import { type EtcdKeys, hasSucceeded, snapshotOf, storeQuestion } from "./etcd-messages.ts";

export interface EtcdStoreOptions extends Pick<ElectorStore, "setVoters"> {
  readonly keys: EtcdKeys;
  /** The election's newest snapshot. Null while etcd is unreachable. */
  readonly latest: () => Snapshot | null;
  readonly transact: (request: unknown) => Promise<Answer>;
  readonly onSnapshot: (snapshot: Snapshot, sentAt: number) => void;
}

/** Gives the mesh the server list and the replicated state. It shares the election's reads, so that both see the same revision. */
export class EtcdStore implements ElectorStore {
  readonly #options: EtcdStoreOptions;
  readonly setVoters: ElectorStore["setVoters"];
  /** Most reads omit the value. This is from the last one that included it. */
  #agreed: AgreedKey | null = null;

  constructor(options: EtcdStoreOptions) {
    this.#options = options;
    this.setVoters = options.setVoters;
  }

  /** @param latest the newest snapshot, which may have overtaken the received one */
  see({ agreed }: Snapshot, latest: Snapshot | null): void {
    if (agreed?.stored !== "unread" && agreed?.modRevision === latest?.agreed?.modRevision)
      this.#agreed = agreed;
  }

  content(): StoreContent | null {
    const latest = this.#options.latest();
    if (latest === null) return null;
    const { etcdId = "", leader, servers, agreed } = latest;
    const stored = agreed?.modRevision === this.#agreed?.modRevision ? this.#agreed?.stored : "unread";
    const value = typeof stored === "object" ? stored.value : null;
    return {
      id: etcdId,
      prefix: this.#options.keys.prefix,
      leader: leader?.voter ?? null,
      list: servers?.list ?? null,
      listRevision: servers?.modRevision ?? 0,
      value: agreed === null ? "" : value,
      isInvalid: stored === "unreadable",
      revision: agreed?.modRevision ?? 0,
    };
  }

  async write(change: StoreChange, seen: StoreContent): Promise<boolean> {
    const { keys, transact, onSnapshot } = this.#options;
    const { body, sentAt, unanswered } = await transact(storeQuestion(keys, change, seen, randomUUID()));
    onSnapshot(snapshotOf(body, true), sentAt);
    if (hasSucceeded(body)) return true;
    if (unanswered > 0) throw agreementError("unknown", "an earlier attempt timed out");
    return false;
  }
}
