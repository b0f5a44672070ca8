import { z } from "zod";
import type { Shape } from "../shape.ts";
import { fabricLimits } from "./fabric-limits.ts";

const name = z.string().max(60);
const text = z.string().max(300);
const bytesPerSecond = z.number().min(0);
const address = z.ipv4();
const tcpPort = z.int().min(1).max(65_535);
const position = z.int().min(0).max(fabricLimits.ports);
const perPort = <Item extends z.ZodType>(item: Item) => z.array(item).max(fabricLimits.ports);

export const fabricRunSchema = z
  .string()
  .regex(/^[\w-]{1,60}$/, "expected 1 to 60 letters, digits, dashes and underscores")
  .describe("An ID that the client chooses. Nodes with the same ID are tested with each other.");

const endpoint = z.object({
  address: address.describe("Where partners connect to set up a test."),
  setup: text.describe("Link type and rate, port count, perftest version and parameters."),
  linkBytesPerSecond: bytesPerSecond.optional().describe("The highest link rate. Absent for Soft-RoCE."),
  ports: perPort(
    z.object({
      name,
      tcpPort,
      subnet: name.optional(),
      isDown: z.boolean().optional(),
      problem: text.optional().describe("Why the port cannot be tested."),
    }),
  ).describe("The compute ports, in PCI order."),
});
export interface FabricEndpoint extends Shape<typeof endpoint> {}

/** 0 bytes per second: the test started, but no data arrived. A problem: it did not start. */
const measurement = z.union([z.object({ bytesPerSecond }), z.object({ problem: text })]);
export type PortMeasurement = Shape<typeof measurement>;

const portResult = z
  .object({
    rail: position,
    port: name,
    outcome: z.enum(["passed", "failed", "could_not_test"]),
    summary: text.describe("Empty for a pass."),
    inBytesPerSecond: bytesPerSecond.optional().describe("The best result into the port."),
    outBytesPerSecond: bytesPerSecond.optional().describe("The best result out of the port."),
    paths: z
      .array(text)
      .max(fabricLimits.paths)
      .optional()
      .describe("Slow paths between this port and another good one. Both ends have the same text."),
  })
  .meta({ id: "PortResult" });
export interface PortResult extends Shape<typeof portResult> {}

/** What a node reports to the leader during a fabric test. */
export const fabricStatusSchema = z.object({
  endpoint: endpoint.optional().describe("Present while the node is ready for partners."),
  written: z
    .object({ id: name, measurements: perPort(measurement) })
    .optional()
    .describe("The node's latest measurements, during the test."),
});
export interface FabricStatus extends Shape<typeof fabricStatusSchema> {}

export const fabricTestSchema = fabricStatusSchema
  .extend({ run: fabricRunSchema, ports: perPort(portResult).optional().describe("The results by rail.") })
  .meta({ id: "FabricTest" });

/** A step replaces the node's previous one. Ports are positions in its endpoint. */
export const fabricStepSchema = z.discriminatedUnion("role", [
  z.object({ role: z.literal("listen"), ports: perPort(position) }),
  z.object({
    role: z.literal("write"),
    id: name,
    address,
    targets: perPort(z.object({ port: position, tcpPort })),
  }),
  z.object({ role: z.literal("finish"), ports: perPort(portResult) }),
]);
export type FabricStep = Shape<typeof fabricStepSchema>;
