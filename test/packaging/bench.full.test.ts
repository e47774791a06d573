// @tools npm go jdk maven python kcat js-runtimes
// @weight 2
// @timeout 1800

import { readdirSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../src/index.ts'
import { run } from '../support/run.ts'
import { MAIN } from '../support/samsa-command.ts'
import { temporaryDirectory } from '../support/teardown.ts'
import { installedCommand } from './examples/package.ts'

const WITHIN_MS = 900_000

t.test('every benchmark works', async (t) => {
  const project = temporaryDirectory(t)
  await installedCommand(project)
  const { code, stdout, stderr } = await run(process.execPath, ['scripts/bench.ts', '--smoke'], {
    env: { BENCH_DIST: join(project, 'node_modules/samsa/dist') },
    timeoutMs: WITHIN_MS,
  })
  t.equal(code, 0, 'exit code', { stdout, stderr })
  const outcomes = stdout.match(/^\S+ (works|is broken: .*)/gm) ?? []
  const files = readdirSync('bench/benchmarks').filter((file) => file.endsWith('.ts'))
  const expected = files.map((file) => `${basename(file, '.ts')} works`)
  t.strictSame(outcomes.sort(), expected.sort())
})

t.test('--earlier is honoured or reported', async (t) => {
  const dist = dirname(MAIN)
  const withEarlier = (...args: string[]) =>
    run(process.execPath, ['scripts/bench.ts', ...args, '--earlier', dist], {
      env: { BENCH_DIST: dist },
      timeoutMs: WITHIN_MS,
    })
  t.match(await withEarlier('--smoke'), { code: 2, stderr: /--smoke does not support --earlier/ })
  t.match(await withEarlier('exec', '--rounds', '1'), {
    code: 0,
    stdout: /Warning: exec does not support --earlier/,
  })
  const supported = await withEarlier('start', '--rounds', '1', '--samsa-only')
  t.match(supported, { code: 0, stdout: /ratio to earlier samsa/ })
  t.notMatch(supported.stdout, /Warning/)
})

t.test('--unpaced avoids BBR, or explains how to', async (t) => {
  const { code, stdout, stderr } = await run(
    process.execPath,
    ['scripts/bench.ts', 'exec', '--rounds', '1', '--unpaced'],
    { env: { BENCH_DIST: dirname(MAIN) }, timeoutMs: WITHIN_MS },
  )
  if (code === 0) t.match(stdout, /TCP congestion control (?!bbr)/)
  else t.match(stderr, /sysctl net.ipv4.tcp_congestion_control=reno/)
})

t.test('a load fails if the broker rejects its requests', async (t) => {
  const broker = await startBroker({
    config: { 'message.max.bytes': '100' },
    seed: { topics: { tiny: { partitions: 4 } } },
  })
  t.teardown(() => broker.close())
  const failures = {
    'produce missing 0.1': /end offsets of missing: UNKNOWN_TOPIC_OR_PARTITION/,
    'produce tiny 0.1': /the broker stored 0/,
    'single tiny 4 4 0.1': /the broker stored 0/,
    'each tiny 4': /counted 4 records for tiny, but the broker stored 0/,
    'fetch missing 1000 0.1': /responses lack the requested records/,
    'metadata missing 1 0.1': /no leader for missing/,
  }
  for (const [command, error] of Object.entries(failures)) {
    const [name, ...args] = command.split(' ')
    const { stderr } = await run(process.execPath, [
      'build/bench/load.js',
      name!,
      broker.bootstrapServers.split(':')[1]!,
      ...args,
    ])
    t.match(stderr, error, command)
  }
})
