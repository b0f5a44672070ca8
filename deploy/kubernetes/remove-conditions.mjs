// Run by templates/condition-removal.yaml. It needs only Node.js, so it also works after a downgrade of the image.
import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

const [type] = process.argv.slice(1);
const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
const nodes = `https://${host.includes(":") ? `[${host}]` : host}:${port}/api/v1/nodes`;
const token = readFileSync("/var/run/secrets/kubernetes.io/serviceaccount/token", "utf8").trim();
const headers = {
  authorization: `Bearer ${token}`,
  "content-type": "application/strategic-merge-patch+json",
};
const removal = JSON.stringify({ status: { conditions: [{ type, $patch: "delete" }] } });

async function request(method, path, body) {
  const response = await fetch(nodes + path, { method, headers, body, signal: AbortSignal.timeout(30_000) });
  if (response.ok || response.status === 404) return await response.json();
  throw new Error(`Failed to ${method} ${nodes}${path}: ${response.status} ${await response.text()}`);
}

async function removeAll() {
  let next = "";
  do {
    const { items, metadata } = await request("GET", `?limit=100&continue=${encodeURIComponent(next)}`);
    const marked = items.filter(({ status }) => status.conditions?.some((each) => each.type === type));
    while (marked.length > 0)
      await Promise.all(
        marked.splice(0, 5).map((node) => request("PATCH", `/${node.metadata.name}/status`, removal)),
      );
    next = metadata.continue;
  } while (next);
}

await removeAll();
// A request that was authorized before the servers lost their permission can take 10 s.
await delay(10_000);
await removeAll();
