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
nodeVersion: 26.10.0

catalog:
  "@biomejs/biome": ^2.6.8
  "@changesets/cli": ^3.0.3
  "@hono/node-server": ^2.1.9
  "@peculiar/x509": ^3.1.0
  "@preact/signals": ^2.11.4
  "@rgrove/parse-xml": ^4.2.3
  axe-core: ^4.14.1
  "@seriousme/openapi-schema-validator": ^2.11.0
  "@sinonjs/fake-timers": ^15.5.0
  "@types/node": ^26.6.6
  "@vitest/coverage-v8": ^5.1.1
  "@types/nodemailer": ^8.0.2
  "@types/ws": ^8.18.2
  ajv: ^8.20.0
  commander: ^15.1.0
  eventsource-parser: ^4.1.3
  croner: ^11.0.1
  fast-check: ^4.10.2
  github-slugger: ^2.0.0
  hono: ^4.13.19
  knip: ^6.44.2
  marked: ^18.4.4
  modern-tar: ^0.8.7
  nodemailer: ^10.6.7
  node: ^26.10.0
  pino: ^10.4.0
  pino-pretty: ^13.2.0
  playwright-core: ^1.66.1
  preact: ^11.3.0
  prom-client: ^15.1.3
  reflect-metadata: ^0.2.2
  rolldown: ^1.2.19
  systeminformation: ^5.33.23
  terser: ^5.51.4
  turbo: ^2.11.11
  typescript: ^7.0.2
  vitest: ^5.1.1
  ws: ^8.23.0
  yaml: ^2.9.1
  zod: ^4.6.7
