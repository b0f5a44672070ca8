import { describe, expect, it } from "vitest";
import { acceptParts, compareParts, type KnownPart, type Part } from "./known-parts.ts";

const port = (number: number, size: number | null = 400, more: Partial<Part> = {}): Part => ({
  id: `serial-${number}`,
  place: `slot-${number}`,
  name: `port ${number}`,
  model: "NDR",
  size,
  ...more,
});
const ports = (...sizes: (number | null)[]) => sizes.map((size, index) => port(index, size));
const learned = (...seen: Part[]) => compareParts([], seen).known;
/** What is short of a host that was once like `before`. */
function shortOf(before: readonly KnownPart[], now: readonly Part[]) {
  return compareParts(before, now).short.map(({ part, by, wanted, now: size }) => [
    part.name,
    by,
    wanted,
    size,
  ]);
}

describe("a part that worked", () => {
  const known = learned(...ports(400, 400));

  it("is short when it is missing, down or slower, until it is whole again", () => {
    expect(shortOf(known, ports(400))).toEqual([["port 1", "before", 400, null]]);
    expect(shortOf(known, ports(400, 0))).toEqual([["port 1", "before", 400, 0]]);
    const slow = compareParts(known, ports(100, 400));
    expect(slow.short).toMatchObject([{ part: { name: "port 0" }, wanted: 400, now: 100 }]);
    expect(shortOf(slow.known, ports(100, 400))).toHaveLength(1);
    expect(shortOf(slow.known, ports(400, 400))).toEqual([]);
  });

  it("is not short while nothing is known of it", () => {
    const compared = compareParts(known, ports(400, null));
    expect(compared.short).toEqual([]);
    expect(shortOf(compared.known, ports(400, 0))).toHaveLength(1);
  });

  it("is replaced by another one in its place, which is known from then on", () => {
    const other = port(1, 400, { id: "serial-new" });
    const compared = compareParts(known, [port(0), other]);
    expect(compared.short).toEqual([]);
    expect(compared.known.map(({ id }) => id)).toEqual(["serial-0", "serial-new"]);
    expect(shortOf(compared.known, [port(0)])).toEqual([["port 1", "before", 400, null]]);
  });

  it("is not replaced by one that does less", () => {
    expect(shortOf(known, [port(0), port(1, 200, { id: "serial-new" })])).toEqual([
      ["port 1", "before", 400, 200],
    ]);
  });

  it("is found again in another host with the same parts in other places", () => {
    const moved = [port(7), port(8)];
    expect(shortOf(known, moved)).toEqual([]);
    expect(shortOf(known, [port(7)])).toHaveLength(1);
    expect(shortOf(known, [port(7), port(8, 400, { model: "other" })])).toHaveLength(1);
  });

  it("changes nothing that would have to be saved as long as it works", () => {
    expect(compareParts(known, ports(400, 400)).known).toBe(known);
    expect(compareParts(known, ports(400, 0)).known).toBe(known);
  });
});

describe("a part that never worked", () => {
  it("is short when most others of its model work, also later", () => {
    const first = compareParts([], ports(400, 400, 400, 0));
    expect(first.short).toMatchObject([{ part: { name: "port 3" }, by: "others", wanted: 400, now: 0 }]);
    expect(shortOf(first.known, ports(400, 400, 400, 0))).toHaveLength(1);
    expect(shortOf([], ports(400, 400, 400, 100))).toEqual([["port 3", "others", 400, 100]]);
  });

  it("is not missed where none works, half of them work, or there are too few to compare", () => {
    for (const sizes of [[0, 0, 0, 0, 0], [400, 400, 0, 0], [400, 400, 0], [0]])
      expect(shortOf([], ports(...sizes))).toEqual([]);
    const others = [...ports(400, 400, 400), port(3, 0, { model: "storage" })];
    expect(shortOf([], others)).toEqual([]);
    expect(learned(...ports(0, 0))).toEqual([]);
  });
});

describe("an operator who accepts the parts", () => {
  it("ends every fault that is open, and no later one", () => {
    const before = learned(...ports(400, 400, 400, 400, 400));
    const now = ports(400, 400, 400, 0, 200);
    expect(shortOf(before, now)).toHaveLength(2);
    const accepted = acceptParts(before, now);
    expect(shortOf(accepted, now)).toEqual([]);
    expect(shortOf(accepted, ports(400, 400, 0, 0, 200))).toEqual([["port 2", "before", 400, 0]]);
    expect(shortOf(accepted, ports(400, 400, 400, 0, 100))).toEqual([["port 4", "before", 200, 100]]);
  });

  it("has them back in the memory once they work", () => {
    const accepted = acceptParts(learned(...ports(400, 400)), ports(400));
    const repaired = compareParts(accepted, ports(400, 400)).known;
    expect(shortOf(repaired, ports(400))).toHaveLength(1);
  });
});

it("never remembers more than 2048 parts of a kind", () => {
  expect(learned(...Array.from({ length: 3000 }, (_, index) => port(index)))).toHaveLength(2048);
});
