// Separate from the schemas, which the dashboard must not import.

/** `nodes` is what one leader can keep under lease. */
export const fabricLimits = { minNodes: 3, nodes: 2048, ports: 32, paths: 4, timeoutSeconds: 120 } as const;

/** The subject of a `validation_failed` fault that only a fabric test can clear. */
export const fabricSubject = "fabric";
