// The bundler makes dynamic imports of packages static. Through this module, other commands do not load the probes.
export { saveDriveSnapshot } from "@ringrift/probes/internal";
