export { contentTypeOf, type ExpositionFormat, writeExposition } from "./exposition.ts";
export { ReadingsExporter, type ReadingsOptions } from "./from-readings.ts";
export { familiesFromRegistry } from "./from-registry.ts";
export {
  type MetricFamily,
  type MetricSample,
  type MetricType,
  singleValue,
} from "./metric-family.ts";
export { MetricsPage, type MetricsPageSources, type WrittenPage } from "./metrics-page.ts";
export { negotiate } from "./negotiate.ts";
export type { NodeReadings } from "./node-text.ts";
export { stateSet } from "./state-set.ts";
