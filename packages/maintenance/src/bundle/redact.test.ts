import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { createRedactor } from "./redact.ts";

const redact = (text: string, secrets: readonly string[] = []): string =>
  createRedactor(secrets)(Buffer.from(text)).toString();
const canary = (length: number): string => "cafe1".padEnd(length, "b");
const leaks = [
  `COMMAND=/bin/sh /tmp/f --join 10.0.0.1 ${"A".repeat(27)}.${canary(22)}`,
  `used rrt_${canary(64)}`,
  `used rrn_azE6Z3B1LTc.${canary(43)}`,
  `echo k1:${canary(43)}=`,
  `echo ${canary(64)}`,
  `POST https://hooks.example.org/services/T0/${canary(8)} failed`,
  `smtp://user:p/${canary(8)}@mail.example.org:587?to=${canary(8)}`,
  `https://${canary(32)}@events.example.org`,
  `https://example.org/${canary(8)}@${canary(8)}/IncomingWebhook`,
  `http://[fd00::1]:9093/${canary(8)}`,
  `COMMAND=/usr/bin/ringrift notify add pagerduty ${canary(32)} --name night`,
  `ringrift notify add pagerduty "${canary(32)}"`,
  `Authorization: Bearer ${canary(12)}`,
  `A=1\0HF_TOKEN=${canary(8)}\0B=2`,
  `AWS_SECRET_ACCESS_KEY="a ${canary(8)}"`,
  `up --token ${canary(8)} --api-key=${canary(8)}`,
  `{"password":"${canary(8)}"}`,
  `apiToken: ${canary(8)}`,
  `-----BEGIN EC PRIVATE KEY-----\nAAAA\n${canary(20)}\n-----END EC PRIVATE KEY-----`,
];

describe("redaction", () => {
  it.each(leaks)("masks the credential in %j, also within JSON", (line) => {
    expect(redact(line)).not.toContain("cafe1");
    expect(JSON.parse(redact(JSON.stringify({ line, next: 1 })))).toEqual({
      line: expect.not.stringContaining("cafe1"),
      next: 1,
    });
  });

  it("masks a known secret of any form", () => {
    const secret = 'sésame "ouvre" toi';
    expect(redact(`a${secret}b ${JSON.stringify(secret)}`, [secret])).toBe('a[REDACTED]b "[REDACTED]"');
  });

  it.each([
    "<serial>1650000000000</serial><uuid>GPU-01000000-0000-4000-8000-000000000001</uuid>",
    "NVRM: Xid (PCI:0000:3b:00): 79, pid=1, name=python3, GPU has fallen off the bus.",
    `task_memcg=/docker-${canary(64)}.scope`,
    "--token-file /etc/ringrift/api.token http://10.0.0.1:8790",
    '{"reason":"needs --token ","text":"token=","next":"x"}',
  ])("preserves %s", (line) => expect(redact(line)).toBe(line));

  it("preserves binary data and base64 dumps", async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 2000, size: "max" }), (bytes) => {
        const dump = Buffer.concat([
          bytes,
          Buffer.from(`\n${Buffer.from(bytes).toString("base64").replace(/.{76}/g, "$&\n")}\n`),
        ]);
        return createRedactor([])(dump).equals(dump);
      }),
      { seed: 1, numRuns: 50 },
    );
  });
});
