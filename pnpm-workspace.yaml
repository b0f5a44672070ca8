packages:
  - packages/*
  - apps/*
  - e2e
  - examples
  - bench
  - release
  - scripts

# The root is the package that people install, also from git, so it has no dependencies. These tools of scripts/ work there all the same.
publicHoistPattern:
  - "@biomejs/biome"
  - "@changesets/cli"
  - "@types/node"
  - "@vitest/coverage-v8"
  - fast-check
  - knip
  - node
  - rolldown
  - turbo
  - typescript
  - vitest

# Scripts install what the lockfile names before they run, so two commands suffice on a fresh machine.
verifyDepsBeforeRun: install

allowBuilds:
  # The npm package `node` links the toolchain's Node in its install script.
  node: true

# Our scripts run with the Node that `node` below brings. Without this, pnpm leaves out what does not fit the Node that runs pnpm itself.
nodeVersion: 26.15.1

catalog:
  "@biomejs/biome": ^2.6.12
  "@changesets/cli": ^3.2.0
  "@exodus/bytes": ^1.16.0
  "@hono/node-server": ^2.2.0
  "@peculiar/x509": ^3.1.1
  "@preact/signals": ^2.12.0
  "@rgrove/parse-xml": ^5.0.0
  axe-core: ^4.14.1
  "@seriousme/openapi-schema-validator": ^2.11.0
  "@sinonjs/fake-timers": ^15.5.0
  "@types/node": ^26.6.12
  "@vitest/coverage-v8": ^5.1.1
  "@types/ws": ^8.18.2
  ajv: ^8.21.0
  commander: ^15.1.0
  eventsource-parser: ^4.1.5
  croner: ^11.2.2
  fast-check: ^5.0.1
  # string-width adds 45 ms to the start of the CLI, and measures a large table 9 times slower.
  fast-string-width: ^3.0.2
  github-slugger: ^2.0.0
  # The exports of `endpoints` accept and return Hono applications, so the packed library must share a caller's Hono 4.
  hono: ^4.13.19 || ^5.0.8
  http-proxy-agent: ^9.1.2
  https-proxy-agent: ^9.1.3
  knip: ^6.56.0
  marked: ^18.4.5
  minisearch: ^7.3.1
  modern-tar: ^0.8.7
  nodemailer: ^11.4.3
  node: ^26.15.1
  pino: ^10.4.0
  pino-pretty: ^13.2.0
  playwright-core: ^1.66.1
  preact: ^11.3.0
  prom-client: ^15.1.3
  reflect-metadata: ^0.2.2
  rolldown: ^1.6.0
  stemmer: ^2.0.1
  systeminformation: ^6.8.2
  terser: ^5.51.4
  turbo: ^2.11.19
  typescript: ^7.1.2
  vitest: ^5.1.1
  ws: ^8.23.4
  yaml: ^2.9.1
  zod: ^4.6.7
