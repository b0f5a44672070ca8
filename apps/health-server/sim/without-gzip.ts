import { syncBuiltinESMExports } from "node:module";
import zlib from "node:zlib";

/** Makes gzip store its input uncompressed. Compressing the dashboard is half the cost of a server start. */
export function withoutGzip<Value>(action: () => Promise<Value>): Promise<Value> {
  const { gzipSync } = zlib;
  zlib.gzipSync = (data) => gzipSync(data, { level: 0 });
  syncBuiltinESMExports();
  return action().finally(() => {
    zlib.gzipSync = gzipSync;
    syncBuiltinESMExports();
  });
}
