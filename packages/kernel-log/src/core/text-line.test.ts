import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { parseJournalEntry } from "./journal-entry.ts";
import { parseTextLine } from "./text-line.ts";
import { createTextReader } from "./text-reader.ts";

const now = { wall: Date.UTC(2026, 11, 2, 12) / 1000, monotonic: 10_000 };
const noon = (month: number, day: number, year = 2026) => new Date(year, month - 1, day, 12).getTime() / 1000;
const utc = now.wall - 86_400;
const local = noon(12, 1);
const booted = now.wall - 100;
const xid = "NVRM: Xid (PCI:0000:3b:00): 79, GPU has fallen off the bus.";

describe("a line of the kernel in a file", () => {
  it.each([
    ["its message alone", xid, null],
    ["with a level", `<3>${xid}`, null],
    ["of dmesg", `[ 9900.000000] ${xid}`, booted],
    ["of dmesg -r", `<3>[ 9900.000000] ${xid}`, booted],
    ["of dmesg -d", `[ 9900.000000 <    0.000012>] ${xid}`, booted],
    ["of dmesg -x", `kern  :err   : [ 9900.000000] ${xid}`, booted],
    ["of a kernel that names the task", `[ 9900.000000][ T1234] ${xid}`, booted],
    ["of a kernel that names the processor", `[ 9900.000000][    C5] ${xid}`, booted],
    ["of dmesg with the task apart", `[ 9900.000000] [   T1234] ${xid}`, booted],
    ["of /dev/kmsg", `3,371,9900000000,-;${xid}`, booted],
    ["of dmesg -T", `[Tue Dec  1 12:00:00 2026] ${xid}`, local],
    ["of dmesg -x -T", `kern  :err   : [Tue Dec  1 12:00:00 2026] ${xid}`, local],
    ["of dmesg -T in German", `[Di Dez  1 12:00:00 2026] ${xid}`, local],
    ["of dmesg -T in French", `[mar. déc.  1 12:00:00 2026] ${xid}`, local],
    ["of dmesg -T in Chinese", `[二 12月  1 12:00:00 2026] ${xid}`, local],
    ["of dmesg -T in a language (anonymous) here", `[Xy Qwe  1 12:00:00 2026] ${xid}`, local],
    ["of dmesg -e", `[Dec 1 12:00] ${xid}`, local],
    ["of dmesg -e, further on", `[  +0.000012] ${xid}`, null],
    ["of dmesg in ISO time", `2026-12-01T12:00:00,123456+00:00 ${xid}`, utc],
    ["of dmesg in delta time", `[<    0.000012>] ${xid}`, null],
    ["of dmesg --json", `         "msg": ${JSON.stringify(xid)}`, null],
    ["of rsyslog", `2026-12-01T12:00:00.123456+00:00 gpu-7 kernel: [ 9900.000000] ${xid}`, utc],
    ["of rsyslog without stamp", `2026-12-01T12:00:00Z gpu-7 kernel: ${xid}`, utc],
    ["of RFC 5424", `<3>1 2026-12-01T13:00:00.123456+01:00 gpu-7 kernel - - - ${xid}`, utc],
    ["of syslog", `Dec  1 12:00:00 gpu-7 kernel: [ 9900.0] ${xid}`, local],
    ["of syslog without host", `Dec  1 12:00:00 kernel: ${xid}`, local],
    ["of syslog with facility", `Dec  1 12:00:00 gpu-7 kern.err kernel: ${xid}`, local],
    ["of syslog last year", `Dec 31 12:00:00 gpu-7 kernel: ${xid}`, noon(12, 31, 2025)],
    ["of journalctl", `Dec 01 12:00:00 gpu-7 kernel: ${xid}`, local],
    ["of journalctl in Japanese", `12月 01 12:00:00 gpu-7 kernel: ${xid}`, local],
    ["of journalctl in Polish, months ago", `kwi 01 12:00:00 gpu-7 kernel: ${xid}`, noon(4, 1)],
    ["of journalctl -o short-precise", `Dec 01 12:00:00.123456 gpu-7 kernel: ${xid}`, local],
    ["of journalctl -o short-iso", `2026-12-01T12:00:00+0000 gpu-7 kernel: ${xid}`, utc],
    ["of journalctl -o short-full", `Tue 2026-12-01 12:00:00 UTC gpu-7 kernel: ${xid}`, utc],
    ["of journalctl -o short-full elsewhere", `Tue 2026-12-01 12:00:00 CET gpu-7 kernel: ${xid}`, local],
    ["of journalctl -o short-monotonic", `[ 9900.000000] gpu-7 kernel: ${xid}`, booted],
    ["of journalctl -o short-unix", `${utc}.000000 gpu-7 kernel: ${xid}`, utc],
    ["of journalctl -o verbose", `    MESSAGE=${xid}`, null],
    [
      "of journalctl -o json",
      JSON.stringify({ __REALTIME_TIMESTAMP: `${utc}000000`, SYSLOG_IDENTIFIER: "kernel", MESSAGE: xid }),
      utc,
    ],
    ["of Talos", `10.0.0.9: kern: warning: [2026-12-01T12:00:00.29166Z]: ${xid}`, utc],
    ["of a container's log", `2026-12-01T12:00:00.123456789Z stdout F [ 9900.000000] ${xid}`, utc],
    ["of Docker", JSON.stringify({ log: `[ 9900.000000] ${xid}\n`, time: "2026-12-01T12:00:00Z" }), booted],
    [
      "of rsyslog that repeats itself",
      `Dec  1 12:00:00 gpu-7 kernel: message repeated 9 times: [ ${xid}]`,
      local,
    ],
    [
      "of a program that writes everything in brackets",
      `[2026-12-01 12:00:00.123] [kernel] [error] ${xid}`,
      local,
    ],
    ["in colours", `\x1b[32m[ 9900.000000] \x1b[0m\x1b[31m${xid}\x1b[0m`, booted],
    ["with a byte order mark and a carriage return", `\ufeff[ 9900.000000] ${xid}\r`, booted],
    ["with hard blanks", `[ 9900.000000] ${xid}`.replaceAll(" ", "\u00a0"), booted],
    ["in UTF-16", [...`[ 9900.000000] ${xid}\r`, ""].join("\0"), booted],
    ["after a stray byte", `\ufffdDec 01 12:00:00 gpu\ufffd-7 kernel: ${xid}`, local],
  ])("%s", (_, text, at) => {
    expect(parseTextLine(text, now)).toMatchObject({ at, message: xid });
  });

  it("may be several in one record", () => {
    expect(parseTextLine("3,1,2,-;a\\x0ab", now).message).toBe("a\nb");
    expect(parseTextLine("Dec  1 12:00:00 gpu-7 kernel: a#012b", now).message).toBe("a\nb");
    expect(parseTextLine("[    1.000000] a\\x0ab", now).message).toBe("a\nb");
  });

  it("keeps what looks like a stamp and is none", () => {
    for (const message of [
      "pci 0000:01:00.0: BAR 0",
      "nvidia 0000:01:00.0: enabling device",
      "[Hardware Error]: Corrected error, no action required.",
      "{1}[Hardware Error]: event severity: fatal",
      "[drm] Initialized",
      "kernel BUG at mm/slub.c:123!",
      "sd 10:0:0:0: [sda] Sense Key",
    ])
      expect(parseTextLine(`[ 9900.000000] ${message}`, now).message).toBe(message);
  });

  it("is none when a program quotes it", () => {
    for (const program of ["systemd[1]", "logger", "watch: kernel"])
      expect(parseTextLine(`Dec  1 12:00:00 gpu-7 ${program}: ${xid}`, now).message).not.toBe(xid);
    const quoted = JSON.stringify({ SYSLOG_IDENTIFIER: "watch", MESSAGE: `a\n${xid}` });
    expect(parseTextLine(quoted, now).message).toBe(`watch: a ${xid}`);
    const escaped = `Dec  1 12:00:00 gpu-7 watch[7]: a#012${xid}`;
    expect(parseTextLine(escaped, now).message).not.toContain("\n");
    const lines = [
      "Dec  1 12:00:00 gpu-7 watch[7]: dmesg says",
      `                                ${xid}`,
      "Dec  1 12:00:00 gpu-7 kernel: two lines",
      "                              of the kernel",
      "2026-12-02T11:59:00,123456+00:00 of dmesg",
      "                                 as well",
    ];
    expect(
      createTextReader(false)
        .read(lines, now, now.wall)
        .map(({ index }) => index),
    ).toEqual([0, 2, 3, 4, 5]);
  });

  it("is never refused, and its time is a number or none", async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        for (const line of [text, `[${text}] x`, `Dec 1 12:00:00 ${text} kernel: x`, `{"message":${text}}`]) {
          const { at } = parseTextLine(line, now);
          expect(at === null || Number.isFinite(at)).toBe(true);
        }
        parseJournalEntry(text);
      }),
    );
  });
});

describe("a file in the time of another zone", () => {
  /** As syslog writes the time in a zone so many hours ahead of this process. */
  const syslog = (at: number, hours: number): string => {
    const [, month = "", day = "", , time = ""] = new Date((at + hours * 3600) * 1000).toString().split(" ");
    return `${month} ${day} ${time} gpu-7 kernel: ${xid}`;
  };

  it.each([-8, -5, 0, 5.5, 8, 13])("%f hours ahead has the right time in old and new lines", (hours) => {
    const reader = createTextReader(true);
    const old = [now.wall - 20_000, now.wall - 5000, now.wall - 600].map((at) => syslog(at, hours));
    expect(reader.read(old, now, now.wall - 598).map(({ at }) => Math.round((at ?? 0) - now.wall))).toEqual([
      -5000, -600,
    ]);
    expect(reader.read([syslog(now.wall - 1, hours)], now, now.wall)).toMatchObject([{ at: now.wall }]);
  });

  it("has its time in the lines before, where dmesg -e leaves it out", () => {
    const lines = ["[Nov30 12:00] a", "[  +0.000012] b", "[Dec 2 11:00] c", "[  +0.000012] d"];
    const read = createTextReader(true).read(lines, now, null);
    expect(read.map(({ message }) => message)).toEqual(["c", "d"]);
    expect(read[1]?.at).toBe(read[0]?.at);
  });

  it("is not assumed for a log that somebody copied hours later", () => {
    const reader = createTextReader(true);
    expect(reader.read([syslog(now.wall - 8400, 0)], now, now.wall)).toMatchObject([{ at: now.wall - 8400 }]);
  });
});

describe("a file of unknown form", () => {
  const isStrange = (...texts: readonly string[]): boolean => {
    const reader = createTextReader(true);
    reader.read(texts, now, now.wall);
    return reader.isStrange();
  };

  it("is told from one of the kernel", () => {
    expect(isStrange(`2026/12/01-12.00.00|gpu-7|kernel|${xid}`)).toBe(true);
    expect(isStrange(`2026-12-01 12:00:00;gpu-7;kernel;${xid}`)).toBe(true);
    expect(isStrange(`time="2026-12-01T12:00:00Z" level=error msg="${xid}"`)).toBe(true);
    expect(isStrange(`ERROR 2026-12-01 12:00:00,123 kernel - ${xid}`)).toBe(true);
    expect(isStrange(`20261201 120000 gpu-7 kernel ${xid}`)).toBe(true);
    expect(isStrange("\x1f\ufffd\x08\0\0\ufffd", "K\ufffd\x02")).toBe(true);
  });

  it("is no ordinary file with odd lines, and no empty one", () => {
    expect(isStrange()).toBe(false);
    expect(isStrange("", " ")).toBe(false);
    expect(isStrange("a|b", "1;2", "{}", `Dec  1 12:00:00 gpu-7 kernel: ${xid}`)).toBe(false);
    expect(
      isStrange("Linux version 6.1.0", "8021q: 802.1Q VLAN Support v1.8", "Call Trace:", " <TASK>"),
    ).toBe(false);
    expect(isStrange("Dec  1 12:00:00 gpu-7 sshd[7]: Accepted publickey", "a|b")).toBe(false);
  });
});
