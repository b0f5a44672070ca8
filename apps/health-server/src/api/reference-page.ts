// core: pure
import { capitalized, shellWord } from "@ringrift/protocol/internal";
import type { ApiDocument, ApiOperation, ApiResponse, JsonSchema } from "./openapi-document.ts";
import { escapeHtml, inline, type PlainPage, prose } from "./plain-page.ts";
import { type SchemaField, schemaFields, typeText } from "./schema-fields.ts";

type Schemas = ApiDocument["components"]["schemas"];

/** The API description as one page for people, without any script. @param url where the reader finds this server */
export function referencePage(document: ApiDocument, url: string): PlainPage {
  const { info, tags, components } = document;
  const operations = Object.entries(document.paths).flatMap(([path, methods]) =>
    Object.entries(methods).map(([method, operation]) => ({
      call: `${method.toUpperCase()} ${path}`,
      operation,
    })),
  );
  const areas = tags.map((tag) => ({
    ...tag,
    operations: operations.filter(({ operation }) => operation.tags.includes(tag.name)),
  }));
  const shapes = innerNames(components.schemas);
  const contents = areas.map(
    ({ name, operations: own }) =>
      `<h2><a href="#${anchor(name)}">${capital(name)}</a></h2><ul>${own.map(({ call, operation }) => `<li><a href="#${operation.operationId}">${callName(call)}</a></li>`).join("")}</ul>`,
  );
  const sections = areas.map(
    ({ name, description, operations: own }) =>
      `<section><h2 id="${anchor(name)}">${capital(name)}</h2>${prose(description)}${own.map(({ call, operation }) => operationPart(call, operation, components.schemas)).join("")}</section>`,
  );
  const main = `<header><h1>${escapeHtml(info.title)}</h1><p class="dim">Version ${escapeHtml(info.version)} · <a href="/openapi.json">openapi.json</a></p></header>
${prose(info.description)}
<section><h2 id="examples">Examples</h2>${examples(url)}</section>
<section><h2 id="token">Authentication</h2>${Object.values(components.securitySchemes)
    .map(({ description }) => prose(description))
    .join("")}</section>
${sections.join("\n")}
<section><h2 id="shapes">Schemas</h2><p>Objects shared by several responses.</p>
${shapes.map((name) => shapePart(name, components.schemas[name] ?? {})).join("")}</section>`;
  const nav = `${contents.join("")}<h2><a href="#shapes">Shapes</a></h2>`;
  return { title: info.title, nav, main };
}

function examples(url: string): string {
  const list: readonly (readonly [string, string])[] = [
    ["List open alerts.", `curl ${shellWord(url)}/v1/alerts`],
    ["Stream events.", `curl -N -H 'Accept: text/event-stream' ${shellWord(url)}/v1/events`],
    [
      "Silence GPU throttling alerts for 1 hour. Replace TOKEN if an API token is configured.",
      `curl -H 'Authorization: Bearer TOKEN' ${shellWord(url)}/v1/silences \\\n  -d '{"kind": "gpu_slowed", "durationSeconds": 3600, "reason": "new fans"}'`,
    ],
  ];
  return list
    .map(
      ([what, command]) =>
        `<p>${escapeHtml(what)}</p><pre tabindex="0"><code>${escapeHtml(command)}</code></pre>`,
    )
    .join("");
}

function operationPart(call: string, operation: ApiOperation, schemas: Schemas): string {
  const { operationId: id, summary, parameters, requestBody, responses, security, servers = [] } = operation;
  const marks = [
    ...(security === undefined
      ? []
      : [`<a class="mark" href="#token">${operation["x-role"]} token required</a>`]),
    ...servers.map(({ url }) => `<span class="mark">port ${escapeHtml(new URL(url).port)}</span>`),
  ];
  const inputs = parameters.map((one) => ({
    name: one.name,
    type: typeText(one.schema),
    isOptional: !one.required,
    meaning: one.in === "header" ? `${one.description} A header.` : one.description,
  }));
  const body = schemaOf(requestBody?.content, schemas);
  const answers = Object.entries(responses).filter(([status]) => status !== "default");
  return `<article id="${id}"><h3><a href="#${id}">${callName(call)}</a> ${marks.join(" ")}</h3><p>${inline(summary)}</p>
${inputs.length === 0 ? "" : `<h4>Parameters</h4>${fieldTable(inputs)}`}
${body === undefined ? "" : `<h4>Body${requestBody?.required === true ? "" : ", may be empty"}</h4>${prose(body.description ?? "")}${fieldTable(schemaFields(body))}`}
<h4>Responses</h4><dl>${answers.map(([status, answer]) => `<dt class="s${status[0]}">${status}</dt><dd>${answerText(answer)}</dd>`).join("")}</dl>
${answerFields(responses, schemas)}</article>`;
}

function answerText({ description, content }: ApiResponse): string {
  const texts = Object.keys(content).filter((type) => !type.endsWith("json"));
  return `${inline(description)}${texts.map((type) => ` <code>${escapeHtml(type)}</code>`).join("")}`;
}

/** Of the first answer that is JSON: where there are several, they have the same shape. */
function answerFields(responses: ApiOperation["responses"], schemas: Schemas): string {
  const schema = Object.values(responses)
    .map(({ content }) => schemaOf(content, schemas))
    .find((found) => found !== undefined);
  return schema === undefined
    ? ""
    : `<h4>Response fields</h4>${prose(schema.description ?? "")}${fieldTable(schemaFields(schema))}`;
}

function schemaOf(content: ApiResponse["content"] | undefined, schemas: Schemas): JsonSchema | undefined {
  return schemas[content?.["application/json"]?.schema?.$ref?.split("/").at(-1) ?? ""];
}

function shapePart(name: string, schema: JsonSchema): string {
  return `<article id="${name}"><h3><a href="#${name}">${name}</a></h3>${prose(schema.description ?? "")}${fieldTable(schemaFields(schema))}</article>`;
}

function fieldTable(fields: readonly SchemaField[]): string {
  const rows = fields.map(
    ({ name, type, isOptional, meaning }) =>
      `<tr><td><code>${escapeHtml(name).replace(/[.[]/g, "<wbr>$&")}</code></td><td>${typeLinks(type)}${isOptional ? ' <span class="dim">optional</span>' : ""}</td><td>${inline(meaning)}</td></tr>`,
  );
  return rows.length === 0 ? "" : `<table><tbody>${rows.join("")}</tbody></table>`;
}

/** Names of schemas that stand inside others, and the one of errors. */
function innerNames(schemas: Schemas): string[] {
  const text = JSON.stringify(schemas);
  return Object.keys(schemas)
    .filter((name) => name === "Problem" || text.includes(`/${name}"`))
    .sort();
}

function callName(call: string): string {
  const [method = "", path = ""] = call.split(" ");
  return `<b class="${method.toLowerCase()}">${method}</b> <code>${escapeHtml(path).replaceAll("/", "<wbr>/")}</code>`;
}

function typeLinks(type: string): string {
  return escapeHtml(type).replace(/(?<!&)#(\w+)/g, '<a href="#$1">$1</a>');
}

function anchor(name: string): string {
  return name.replaceAll(" ", "-");
}

function capital(name: string): string {
  return escapeHtml(capitalized(name));
}
