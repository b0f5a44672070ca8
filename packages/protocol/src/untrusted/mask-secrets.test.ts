import { createHash } from "node:crypto";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { maskSecrets } from "./mask-secrets.ts";

const key = (seed: number, encoding: "hex" | "base64" | "base64url"): string =>
  createHash("sha256").update(String(seed)).digest(encoding).slice(0, 40);

it.each([
  "OSError: cannot fetch https://%@git.example.org/repo.git",
  "401 for url: https://example.org/a/b?% (retrying)",
  "redirected to 'https://example.org/cb#%'",
  "POST https://hooks.slack.com/services/% failed",
  "HF_TOKEN=% is invalid",
  "AWS_SECRET_ACCESS_KEY = %",
  "DB_PASSWORD_PROD: %",
  "PGPASSWORD=% psql",
  "WANDB_KEY=%",
  "{'auth': '%'}",
  "[('password', '%')]",
  "get(auth=(%))",
  "{'apiKey': '%', 'lr': 0.1}",
  '{"client_secret":"%","lr":0.1}',
  "os.environ['HF_TOKEN'] = '%'",
  "connect(password=b'%', port=5432)",
  "{'Authorization': '%'}",
  "header Bearer % was rejected",
  "Command '['login', '--token', '%']' returned 1",
  "login --hf-token % --verbose",
  "login --key % --verbose",
  "Incorrect API key provided: %",
  "invalid token '%'",
  "-----BEGIN RSA PRIVATE KEY-----%",
])("masks the secret, and only it, in %j", (text) => {
  expect(maskSecrets(text.replace("%", "hunter2x"))).toBe(text.replace("%", "***"));
});

it.each([
  ["postgres://ml:p@ss/w0rd@db:5432/runs", "postgres://***@db:5432/runs"],
  ["redis://:opensesame@cache", "redis://***@cache"],
  [
    "Max retries exceeded with url: /v1/x?X-Amz-Signature=abc&b=c (timeout)",
    "Max retries exceeded with url: /v1/x?*** (timeout)",
  ],
  ["password='two \\' words' rejected", "password='***' rejected"],
  ['password="cut off', 'password="***'],
  ["Authorization: Basic dXNlcjpwYXNz", "Authorization: ***"],
  ["dial ml:opensesame@db:5432", "dial ***@db:5432"],
  ["a%3Fsig%3Dopensesame", "a%3F***"],
  ["curl -u ml:opensesame x", "curl -u *** x"],
  ["\u001b[1mtoken\u001b[0m=opensesame\nnext line", "token=*** next line"],
  ...["hf_", "ghp_", "sk-proj-", "xoxb-", "AKIA", "eyJ"].map((prefix) => [
    `bad ${prefix}${"X".repeat(16)} here`,
    "bad *** here",
  ]),
])("masks %j", (text, masked) => {
  expect(maskSecrets(text)).toBe(masked);
});

it.each([
  "OutOfMemoryError: CUDA out of memory. Tried to allocate 2.00 GiB (GPU 0; 79.15 GiB total capacity)",
  "KeyError: 'model.layers.31.self_attn.q_proj.weight'",
  "ValueError: pad_token=None, eos_token_id=2, max_tokens=512, tokenizer=gpt2, token_type_ids: missing",
  "AttributeError: 'Wav2Vec2ForSequenceClassification' and Qwen2VLForConditionalGeneration",
  "OSError: hf_hub_download of Qwen/Qwen2-57B-A14B-Instruct-GPTQ-Int4 failed",
  "FileNotFoundError: /scratch/run_20270115_0800/model-00001-of-00004.safetensors",
  "GPU-3f1c9a2e-7b4d-4e8a-9c61-0d5e2f7a8b13 at 0000:3b:00.0: CUBLAS_STATUS_NOT_INITIALIZED",
  "Connection closed by peer tcp://[fd00::7]:29500 and https://example.org:8443/@org/model",
  "the token has expired; Basic authentication is required",
])("keeps %j", (text) => {
  expect(maskSecrets(text)).toBe(text);
});

it.each(["hex", "base64", "base64url"] as const)(
  "masks at least 99 of 100 unlabelled %s keys",
  (encoding) => {
    const keys = Array.from({ length: 1000 }, (_, seed) => key(seed, encoding));
    expect(keys.filter((each) => maskSecrets(`bad ${each} here`) !== "bad *** here").length).toBeLessThan(10);
  },
);

it.each([
  "https://ml:ZZZZ/ZZZZ@example.org/a",
  "https://ZZZZZZ@example.org",
  `hf_${"Z".repeat(34)}`,
  "token='ZZ ZZ'",
])("masks %s wherever the client truncated it", (secret) => {
  for (let kept = 1; kept <= secret.length; kept += 1)
    expect(maskSecrets(`OSError: ${secret.slice(0, kept).padStart(100)}`)).not.toContain("Z");
});

it("returns one line that is no longer than the input", async () => {
  const unit = fc.constantFrom(..."a1 =:'\"\\@?/\n…", "token", "https://", "--", "hf_", "Bearer ");
  await fc.assert(
    fc.property(fc.string({ unit, size: "medium" }), (text) => {
      expect(maskSecrets(text).length).toBeLessThanOrEqual(text.length);
      expect(maskSecrets(text)).not.toContain("\n");
    }),
    { seed: 1, numRuns: 1000 },
  );
});
