import { z } from "zod";
import type { Shape } from "../shape.ts";

const minutes = z.array(z.number().nullable());

export const gpuHourSchema = z
  .object({
    schema: z.literal("ringrift.gpu-hour/1"),
    node: z.string(),
    gpus: z.array(z.object({ busId: z.string(), use: minutes, celsius: minutes })),
  })
  .meta({
    id: "GpuHour",
    description: "Each list has one sample per minute, oldest first. `use` is utilization in percent.",
  });
/** The last hour of each GPU of one node; null where nothing was known. */
export interface GpuHourAnswer extends Shape<typeof gpuHourSchema> {}
