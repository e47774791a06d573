// Bundles the benchmark and its load generator to build/bench/, then runs it with the given options.
import { spawnSync } from 'node:child_process'
import { build } from 'esbuild'
import { NODE_TARGET } from './build/node-version.mjs'

await build({
  entryPoints: {
    run: 'bench/run.ts',
    load: 'bench/support/load/main.ts',
    'loop-probe': 'bench/support/loop-probe.ts',
    'growth-host': 'bench/benchmarks/growth/host.ts',
    'bare-server': 'bench/support/baselines/bare-server.ts',
    'bare-log': 'bench/support/baselines/bare-log.ts',
  },
  outdir: 'build/bench',
  bundle: true,
  packages: 'external',
  platform: 'node',
  target: NODE_TARGET,
  format: 'esm',
  logLevel: 'warning',
})
const { status } = spawnSync(process.execPath, ['build/bench/run.js', ...process.argv.slice(2)], {
  stdio: 'inherit',
})
process.exitCode = status ?? 1
