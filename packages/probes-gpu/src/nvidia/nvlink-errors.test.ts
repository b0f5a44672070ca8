import { createHostParts } from "@ringrift/probe-kit";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createNvlinkWatch } from "./nvlink.ts";
import { findingsText, grownErrors, nvlinkErrorMeasures, parseNvlinkErrors } from "./nvlink-errors.ts";

const uuid = "GPU-00000000-0000-0000-0000-000000000000";
const labels = { gpu: "0", uuid };
const head = `GPU 0: NVIDIA H100 80GB HBM3 (UUID: ${uuid})\n`;
/** As drivers print it for GPUs up to Hopper. */
const hopper = (replay: number, recovery: number, crc: number) =>
  [0, 1]
    .map((link) => {
      const lines = [`Replay Errors: ${replay}`, `Recovery Errors: ${recovery}`, `CRC Errors: ${crc}`];
      return lines.map((line) => `\t Link ${link}: ${line}\n`).join("");
    })
    .join("\n");
/** As driver 595 prints it for NVLink 5. */
const blackwell = (failed: number) =>
  [
    "Malformed packet Errors: 0",
    "Buffer overrun Errors: 0",
    "Rx Errors: 3",
    "Rx remote Errors: 0",
    "Rx General Errors: 0",
    "Local link integrity Errors: 0",
    "Tx discards: 1",
    "Link recovery successful events: 2",
    `Link recovery failed events: ${failed}`,
    `Total link recovery events: ${2 + failed}`,
    "Effective Errors: 0",
    "Symbol Errors: 0",
    "FEC Errors - 0: 36140749276",
    "FEC Errors - 1: 12",
    "Effective BER: 15e-255",
  ]
    .map((line) => `\t Link 4: ${line}\n`)
    .join("");
const sums = (text: string) =>
  nvlinkErrorMeasures(parseNvlinkErrors(text).get(uuid) ?? new Map(), labels, 1000).map(
    ({ labels: { kind } = {}, value }) => `${kind} ${value}`,
  );

describe("NVLink errors", () => {
  it("are summed over a GPU's links, one series for each kind", () => {
    expect(sums(head + hopper(1, 0, 7))).toEqual(["replay 2", "recovery 0", "crc 14"]);
  });

  it("of NVLink 5 leave out sums of others, rates, and what error correction put right", () => {
    expect(sums(head + blackwell(0))).toEqual([
      "malformed_packet 0",
      "buffer_overrun 0",
      "receive 3",
      "receive_remote 0",
      "receive_general 0",
      "link_integrity 0",
      "transmit_discard 1",
      "recovery_successful 2",
      "recovery_failed 0",
      "effective 0",
      "symbol 0",
    ]);
  });

  it("grow between two answers; a counter that went back was reset", () => {
    const at = (text: string) => parseNvlinkErrors(head + text).get(uuid) ?? new Map();
    const all = () => true;
    expect(findingsText(grownErrors(at(hopper(0, 0, 0)), at(hopper(2, 0, 0)), all))).toBe(
      "NVLink 0: 2 replay, NVLink 1: 2 replay",
    );
    expect(grownErrors(at(hopper(5, 0, 0)), at(hopper(0, 0, 0)), all)).toEqual([]);
    expect(grownErrors(at(""), at(hopper(5, 0, 0)), all)).toEqual([]);
  });

  it("are a fault when a link failed to recover since the answer before", () => {
    const watch = createNvlinkWatch(createHostParts());
    watch.takeErrors(head + blackwell(3), 0);
    expect(watch.fault(uuid)).toBeNull();
    watch.takeErrors(null, 1);
    watch.takeErrors(head + blackwell(4), 2);
    expect(watch.fault(uuid)).toBe("NVLink 4: 1 recovery failed");
    watch.takeErrors(head + blackwell(4), 3);
    expect(watch.fault(uuid)).toBeNull();
    watch.lose();
    expect(watch.measures(labels)).toEqual([]);
  });

  it("that go on in two answers in a row are a fault, single ones are not", () => {
    const watch = createNvlinkWatch(createHostParts());
    const found = [0, 2, 2, 5, 9, 9].map((replays, at) => {
      watch.takeErrors(head + hopper(replays, 0, 0), at);
      return [watch.awaitsErrors, watch.errors(uuid)?.evidence ?? null];
    });
    expect(found).toEqual([
      [false, null],
      [true, null],
      [false, null],
      [true, null],
      [false, "NVLink 0: 4 replay, NVLink 1: 4 replay"],
      [false, null],
    ]);
  });

  /** A day of samples. Link 14 gains `step` every 30 minutes for 4 hours, and some samples fail. */
  function day(counter: string, step: number) {
    const watch = createNvlinkWatch(createHostParts());
    return Array.from({ length: 288 }, (_, sample) => {
      const count = 505 + step * Math.min(8, Math.floor(sample / 6));
      if (sample % 6 === 1) watch.lose();
      else if (sample % 6 === 3) watch.takeErrors(null, sample * 300);
      else watch.takeErrors(`${head}Link 2: ${counter}: 9\nLink 14: ${counter}: ${count}`, sample * 300);
      return watch.errors(uuid);
    });
  }

  it.each([
    ["Recovery Errors", 1, "3 recoveries"],
    ["Link recovery successful events", 1, "3 recoveries"],
    ["Link recovery failed events", 1, "3 failed recoveries"],
    ["CRC Errors", 200, "600 crc errors"],
  ])("name a link steadily while %s grow twice an hour", (counter, step, text) => {
    const found = day(counter, step);
    expect(found[18]).toEqual({ links: "NVLink 14", evidence: `NVLink 14: ${text} in 6 hours` });
    expect(found.map((errors) => Number(errors !== null)).join("")).toMatch(/^0{18}1{66}0+$/);
  });

  it("ignore occasional bit errors and recurring discards", () => {
    expect([...day("CRC Errors", 5), ...day("Tx discards", 500)].filter(Boolean)).toEqual([]);
  });

  it("are no fault where the links are well and the other end drops data", () => {
    const watch = createNvlinkWatch(createHostParts());
    for (const discards of [1, 2, 3, 4])
      watch.takeErrors(head + blackwell(0).replace("Tx discards: 1", `Tx discards: ${discards}`), discards);
    expect(watch.errors(uuid)).toBeNull();
  });

  it("stay within bounds whatever is printed", async () => {
    const line = fc.tuple(fc.nat(120), fc.constantFrom("CRC Errors", "__proto__", "Rx"), fc.integer());
    await fc.assert(
      fc.property(fc.string(), fc.array(line, { maxLength: 300 }), (noise, lines) => {
        parseNvlinkErrors(noise);
        const text = lines.map(([link, name, count]) => `Link ${link}: ${name}: ${count}`).join("\n");
        for (const counters of (parseNvlinkErrors(head + text).get(uuid) ?? new Map()).values())
          for (const count of Object.values(counters)) expect(count).toBeGreaterThanOrEqual(0);
        expect(parseNvlinkErrors(head + text).get(uuid)?.size ?? 0).toBeLessThanOrEqual(64);
      }),
    );
  });
});
