import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AuditRecord } from "@ringrift/protocol/internal";
import { expect, it, onTestFinished, vi } from "vitest";
import { agentAccess } from "./agent-access.ts";

function setUp(tokenToRead: boolean, setting?: string) {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const directory = mkdtempSync(join(tmpdir(), "ringrift-access-"));
  const file = join(directory, "token");
  writeFileSync(file, "first");
  const config = {
    tokenToRead,
    apiTokenFile: null,
    viewerTokenFile: null,
    ...(setting && { [setting]: file }),
  };
  const [log, sendAudit] = [{ info: vi.fn(), warn: vi.fn() }, vi.fn()];
  const access = agentAccess(config as never, log as never, { sendAudit });
  onTestFinished(() => {
    access.stop();
    vi.useRealTimers();
    rmSync(directory, { recursive: true });
  });
  return { ...access, file, log, sendAudit };
}

it.each([
  [false, "apiTokenFile", "anyone", ["admin"]],
  [true, "apiTokenFile", "nobody", ["admin"]],
  [true, "viewerTokenFile", "nobody", ["viewer"]],
  [true, undefined, "local", []],
])("with tokenToRead %s and %s, lets %s read anonymously", (tokenToRead, setting, readers, roles) => {
  const { policy } = setUp(tokenToRead, setting);
  expect([policy.anonymousReaders, policy.tokens().map(({ role }) => role)]).toEqual([readers, roles]);
});

it("accepts no sessions", () => {
  expect(setUp(true).policy.isSignedOut?.({ id: "any", issuedAt: Date.now() / 1000 })).toBe(true);
});

it("reads a rotated token on reload, and by itself", async () => {
  const { policy, file, tokens } = setUp(true, "apiTokenFile");
  writeFileSync(file, "second");
  tokens.reload();
  expect(policy.apiToken()).toBe("second");
  writeFileSync(file, "third");
  await vi.waitFor(() => {
    vi.advanceTimersByTime(30_000);
    expect(policy.apiToken()).toBe("third");
  });
});

it("logs and forwards audit records, and summarizes excess refusals each minute", () => {
  const { policy, log, sendAudit } = setUp(true);
  const record: AuditRecord = {
    category: "refusal",
    outcome: "denied",
    actor: null,
    address: "a",
    route: "",
    summary: "",
  };
  for (let count = 0; count < 50; count += 1) policy.audit?.(record);
  expect(sendAudit.mock.calls).toEqual(Array(10).fill([{ kind: "record", record }]));
  vi.advanceTimersByTime(60_000);
  for (const sink of [sendAudit, log.info]) expect(sink).toHaveBeenCalledTimes(11);
});
