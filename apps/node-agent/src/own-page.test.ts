import type { EndpointsApp } from "@ringrift/endpoints";
import type { StatusDocument } from "@ringrift/protocol";
import { Hono } from "hono";
import { expect, it } from "vitest";
import { addOwnPage } from "./own-page.ts";

const status = {
  node: { id: "gpu-03" },
  headline: { title: "1 of 1 node needs you" },
  nodes: [
    {
      id: "gpu-03",
      faults: [{ summary: "/data<script> is full", action: "Delete old checkpoints." }],
    },
  ],
} as unknown as StatusDocument;

async function pageOf(isClosed: boolean): Promise<string> {
  const app: EndpointsApp = new Hono();
  const servers = () => [{ url: "ws://10.0.0.1:8790/mesh" }];
  addOwnPage(app, { status: () => status, servers, isClosed });
  return await (await app.request("/")).text();
}

it("says what is wrong with this node, and names the page of the cluster", async () => {
  const page = await pageOf(false);
  expect(page).toContain("<h1>1 of 1 node needs you</h1>");
  expect(page).toContain("<b>/data&lt;script&gt; is full</b><br>Delete old checkpoints.");
  expect(page).toContain('<a href="http://10.0.0.1:8790/">http://10.0.0.1:8790/</a>');
});

it("says nothing of the node where reading needs the token", async () => {
  const page = await pageOf(true);
  expect(page).toContain("API token required");
  expect(page).not.toMatch(/gpu-03|full/);
});
