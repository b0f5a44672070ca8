import { z } from "zod";
import { parseJson } from "../input/json.ts";
import { matchAgentHeartbeat } from "./agent-heartbeat.ts";
import { type Frame, frameSchemas, maxFrameBytes, maxFrameDepth } from "./frames.ts";

const schemas = new Map<string, z.ZodType<Frame>>(Object.entries(frameSchemas));
/** Frames whose volume grows with the cluster. They are compiled on first use, so agents do not pay for it. */
const toCompile = new Set(["heartbeat", "packed_report", "report_update", "observations", "verdict"]);

/** The frames of elections, history, the audit log and usage wrap one of several kinds of message. */
const wrapperSchema = z.object({ message: z.record(z.string(), z.unknown()) });

/** Why a text is no frame. An `unknown_type` of a newer version does not end the link. */
export interface RefusedFrame {
  readonly refused: "too_large" | "not_json" | "too_deep" | "forbidden_key" | "unknown_type" | "bad_fields";
  /** Which field and why, at most 200 characters; never the value. */
  readonly detail: string;
}

/** Reads one frame of untrusted text, without the fields that the schema does not name. */
export function decodeFrame(text: string, maxBytes: number = maxFrameBytes): Frame | RefusedFrame {
  if (text.length > maxBytes || (text.length * 3 > maxBytes && byteLength(text) > maxBytes))
    return { refused: "too_large", detail: `more than ${maxBytes} bytes` };
  const heartbeat = matchAgentHeartbeat(text);
  if (heartbeat !== null) return heartbeat;
  const value = parseJson(text);
  if (value === undefined) return { refused: "not_json", detail: "invalid JSON" };
  const shape = checkShape(value, 0);
  if (shape !== null) return { refused: shape, detail: shape };
  const type = typeof value === "object" && value !== null && "type" in value ? value.type : undefined;
  const schema = typeof type === "string" ? schemaOf(type) : undefined;
  if (schema === undefined) return { refused: "unknown_type", detail: typeText(type) };
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issue = parsed.error.issues[0];
  const unknownKind = issue && unknownMessageKind(value, issue);
  if (typeof unknownKind === "string")
    return { refused: "unknown_type", detail: `${type} ${unknownKind}`.slice(0, 40) };
  return { refused: "bad_fields", detail: `${issue?.path.join(".")}: ${issue?.message}`.slice(0, 200) };
}

function schemaOf(type: string): z.ZodType<Frame> | undefined {
  const schema = schemas.get(type);
  if (schema === undefined || !toCompile.delete(type)) return schema;
  const compiled = z.compile(schema);
  schemas.set(type, compiled);
  return compiled;
}

/** Only a text is shown: the sender could break the conversion with `{"toString":1}`. */
function typeText(type: unknown): string {
  return typeof type === "string" ? type.slice(0, 40) : `a non-string type (${typeof type})`;
}

/** The discriminator of a wrapped message, if that is what the schema rejected. */
function unknownMessageKind(frame: unknown, { code, path }: z.core.$ZodIssue): unknown {
  const [field, discriminator = ""] = path;
  if (code !== "invalid_union" || field !== "message" || path.length !== 2) return undefined;
  return wrapperSchema.safeParse(frame).data?.message[String(discriminator)];
}

/** A frame as text; whether it fits is checked where it is sent. */
export function encodeFrame(frame: Frame): string {
  return JSON.stringify(frame);
}

export function isRefused(decoded: Frame | RefusedFrame): decoded is RefusedFrame {
  return "refused" in decoded;
}

type ShapeProblem = "too_deep" | "forbidden_key";

function checkShape(value: unknown, depth: number): ShapeProblem | null {
  if (typeof value !== "object" || value === null) return null;
  if (depth >= maxFrameDepth) return "too_deep";
  if (Array.isArray(value)) return firstProblem(value, depth);
  if (Object.hasOwn(value, "__proto__")) return "forbidden_key";
  // With `for...in`, V8 can deoptimize this function ten times a second, which costs a server a quarter more CPU time.
  return firstProblem(Object.values(value), depth);
}

function firstProblem(children: readonly unknown[], depth: number): ShapeProblem | null {
  for (let index = 0; index < children.length; index += 1) {
    const child = children[index];
    const problem = typeof child === "object" ? checkShape(child, depth + 1) : null;
    if (problem !== null) return problem;
  }
  return null;
}

function byteLength(text: string): number {
  return new TextEncoder().encode(text).length;
}
