import type { ServerList } from "@ringrift/protocol";
import { votersOf } from "../../src/core/server-list.ts";
import type { Invariant } from "../invariant.ts";

/**
 * A later leader may overrule the last change of the list. But a list is final once a leader has written the next one: no leader
 * goes on from another list of that version, and no leader of a later term begins with an earlier one.
 */
export const oneHistoryOfLists: Invariant = {
  name: "the lists of servers have one history",
  sees: ["vote_on_disk", "leads"],
  watch: () => {
    const onDisk = new Map<string, ServerList | undefined>();
    const leaders = new Map<number, string>();
    /** The final lists, each with the term of the leader that went on from it. */
    const finals: { readonly list: ServerList; readonly term: number }[] = [];
    const store = (voter: string, term: number, list: ServerList | undefined): string | null => {
      const before = onDisk.get(voter);
      onDisk.set(voter, list);
      if (before === undefined || leaders.get(term) !== voter || list?.term !== term) return null;
      if (list.version <= before.version) return null;
      const other = finals.find((final) => isBeside(final.list, before));
      finals.push({ list: before, term });
      return other === undefined ? null : broken(`${voter} goes on from`, before, other.list);
    };
    const leads = (voter: string, term: number): string | null => {
      leaders.set(term, voter);
      const list = onDisk.get(voter);
      if (list === undefined) return null;
      const lost = finals.find(
        (final) => final.term < term && (list.version < final.list.version || isBeside(final.list, list)),
      );
      return lost === undefined ? null : broken(`${voter} leads term ${term} with`, list, lost.list);
    };
    return (fact) => {
      if (fact.type === "vote_on_disk") return store(fact.voter, fact.vote.term, fact.vote.list);
      return fact.type === "leads" ? leads(fact.voter, fact.term) : null;
    };
  },
};

function isBeside(a: ServerList, b: ServerList): boolean {
  return a.version === b.version && votersOf(a).join() !== votersOf(b).join();
}

function broken(act: string, list: ServerList, final: ServerList): string {
  const described = (each: ServerList): string => `version ${each.version} (${votersOf(each).join(" ")})`;
  return `${act} ${described(list)}, but ${described(final)} is final`;
}
