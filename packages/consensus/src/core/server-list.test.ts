import type { ServerList } from "@ringrift/protocol";
import { describe, expect, test } from "vitest";
import { listOf, serversOf } from "../../sim/lists.ts";
import {
  difference,
  firstOrigin,
  isLed,
  isNewer,
  isOneCluster,
  resetList,
  startList,
  yields,
} from "./server-list.ts";

const command = (voters: string): ServerList => startList(serversOf([...voters]));
const foreign = (voters: string, version = 0): ServerList => ({
  ...listOf(voters, 9, version),
  origin: "x 9",
});

test("putting one server in another's place is a difference of two", () => {
  expect(difference(["a", "b"], ["b", "a"])).toBe(0);
  expect(difference(["a", "b"], ["a"])).toBe(1);
  expect(difference(["a", "b"], ["a", "c"])).toBe(2);
});

describe("two lists are of one cluster", () => {
  test("when they have one origin, or the same voters", () => {
    expect(isOneCluster(listOf("abc", 2, 0), listOf("de", 5, 7))).toBe(true);
    expect(isOneCluster(listOf("abc", 2, 0), foreign("cba"))).toBe(true);
    expect(isOneCluster(listOf("abc", 2, 0), foreign("abcd"))).toBe(false);
  });

  test("not when they are two different start commands", () => {
    expect(isLed(command("ab"))).toBe(false);
    expect(isOneCluster(command("ab"), command("abc"))).toBe(false);
  });

  const changed = { ...listOf("bd", 12, 3), origin: firstOrigin(command("abc"), "b", 10) };

  test("when one began with the voters of the other, which is earlier and unchanged", () => {
    for (const first of [command("cab"), foreign("abc")]) {
      expect([isOneCluster(changed, first), isOneCluster(first, changed)]).toEqual([true, true]);
      expect(isNewer(changed, first)).toBe(true);
    }
    expect(isOneCluster(changed, command("ab"))).toBe(false);
    expect(isOneCluster(changed, foreign("abc", 2))).toBe(false);
  });

  test("not when the same start command has begun a second cluster later", () => {
    expect(isOneCluster(changed, { ...foreign("abc"), term: 99 })).toBe(false);
  });
});

test.each([
  ["the next version of a term", listOf("abcd", 2, 1), listOf("abc", 2, 0)],
  ["a later leader's list, over a change that no majority had", listOf("abc", 3, 0), listOf("abcd", 2, 1)],
  ["a list that is two versions ahead, whatever the terms", listOf("abcde", 2, 2), listOf("abc", 9, 0)],
  ["the list after a lone server's, whatever the terms", listOf("ab", 2, 1), listOf("a", 9, 0)],
  ["a leader's list, over a start command", listOf("abc", 2, 0), command("abc")],
])("newer is %s", (_name, newer, older) => {
  expect([isNewer(newer, older), isNewer(older, newer), isNewer(newer, newer)]).toEqual([true, false, false]);
});

describe("server a gives up its vote", () => {
  const heard = { self: "a", isFromLeader: false, isInvited: false, wants: [] };
  const led = { ...heard, isFromLeader: true };

  test("for no ordinary change, and for no start command", () => {
    expect(yields(listOf("abc", 2, 0), listOf("bc", 3, 1), led)).toBe(false);
    expect(yields(listOf("a", 2, 0), command("abc"), led)).toBe(false);
  });

  test("when its data folder is from before a newer list, and has led or may have", () => {
    expect(yields(listOf("a", 2, 0), listOf("ab", 2, 1), heard)).toBe(true);
    expect(yields(listOf("abc", 9, 0), listOf("abcde", 2, 2), heard)).toBe(true);
  });

  test("as a lone server, when another cluster names it or invites it", () => {
    const own = listOf("a", 2, 0);
    expect(yields(own, foreign("abc"), heard)).toBe(true);
    expect(yields(own, foreign("bc"), { ...led, isInvited: true })).toBe(true);
    expect(yields(own, foreign("bc"), led)).toBe(false);
  });

  test("only to a leader when an operator has left it alone or removed it", () => {
    for (const own of [listOf("a", 2, 2), listOf("de", 2, 2)]) {
      expect(yields(own, foreign("abc"), heard)).toBe(false);
      expect(yields(own, foreign("abc"), led)).toBe(true);
    }
  });

  test("as one of several, only without a leader and for the leader that its start command names", () => {
    const [own, wants] = [listOf("ade", 2, 0), ["a", "b", "c"]];
    expect(yields(own, foreign("abc"), { ...led, wants })).toBe(true);
    expect(yields(own, foreign("abc"), { ...led, isInvited: true })).toBe(false);
    expect(yields({ ...own, isOrdered: true }, foreign("abc"), { ...led, wants })).toBe(false);
  });
});

describe("a reset", () => {
  const own = { voter: "a", url: "ws://a" };

  test("outranks the changes that the others have made since", () => {
    const reset = resetList(listOf("abc", 2, 0), own, 3, true);
    expect(reset.servers).toEqual([own]);
    expect(isOneCluster(reset, listOf("bcd", 50, 20))).toBe(true);
    expect(isNewer(reset, listOf("bcd", 50, 20))).toBe(true);
  });

  test("of a removed server begins another cluster", () => {
    const old = listOf("bc", 2, 1);
    expect(isOneCluster(resetList(old, own, 3, true), old)).toBe(false);
  });
});
