// core: pure
import { advise, type Remedy } from "./remedy-step.ts";

export const checkSwitch: Remedy = [
  advise.task("Check the switch that these ports connect to, including its power and uplinks."),
];
export const checkNvSwitches: Remedy = [
  advise.task("Check the NVLink switch trays and the fabric manager of these nodes."),
];
export const checkCooling: Remedy = [
  advise.task("Check the cooling that these nodes share: inlet temperature, airflow and coolant flow."),
];

export const inKernelLog = "If the kernel log reports it";
