import { type EndpointsApp, routeAdder } from "@ringrift/endpoints";
import type { Context } from "hono";
import { etag } from "hono/etag";
import { notice } from "../api/plain-page.ts";
import { sendPage } from "../api/send-page.ts";
import { readManual } from "./manual.ts";
import { crumbs, manualPage } from "./manual-page.ts";

/** Adds the manual of this version, so that it opens without internet. */
export function addManualRoutes(app: EndpointsApp): void {
  app.use("/manual/*", etag());
  const addRoute = routeAdder(app, "status");
  addRoute("GET /manual", {
    does: "Lists the pages of the manual.",
    answers: { 200: { meaning: "A page without any script.", texts: ["text/html"] } },
    handle: (_, context) => sendManual(context, "/manual"),
  });
  addRoute("GET /manual/:page{.*}", {
    does: "Shows a page of the manual, or a file that it links to.",
    parameters: { page: "Such as `install` or `checks/gpu`." },
    answers: {
      200: {
        meaning: "A page without any script, a file to copy, or a picture.",
        texts: ["text/html", "text/plain", "image/*"],
      },
      404: { meaning: "The manual has no such page. The answer lists its pages.", texts: ["text/html"] },
    },
    // Messages and help texts name a page by its file, such as `training.md`.
    handle: ({ page = "" }, context) => sendManual(context, `/manual/${page}`.replace(/\/$|\.md$/, "")),
  });
}

async function sendManual(context: Context, path: string): Promise<Response> {
  const manual = await readManual();
  const file = manual.files[path];
  if (file !== undefined) {
    context.header("cache-control", "no-cache");
    if ("text" in file) return context.text(file.text);
    return context.body(Buffer.from(file.base64, "base64"), 200, { "content-type": file.type });
  }
  const page = manual.pages[path];
  if (page !== undefined) return sendPage(context, manualPage(page, crumbs(manual, path)));
  const why = notice(`The manual has no page \`${path.slice(0, 100)}\`.`);
  return sendPage(context, manualPage(manual.pages["/manual"], why), 404);
}
