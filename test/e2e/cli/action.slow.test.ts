import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { parse } from 'yaml'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { MAIN, request } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

interface Step {
  readonly id: string
  readonly run: string
  readonly env?: Readonly<Record<string, string>>
}

const { inputs, outputs, runs } = parse(readFileSync('action.yml', 'utf8'))
const step = (runs.steps as Step[]).find(({ id }) => id === 'start')!

/** Expands `${{ inputs.x }}` like a GitHub runner. */
const expandInputs = (text: string, given: Readonly<Record<string, string>>): string =>
  text.replace(/\$\{\{ inputs\.([\w-]+) \}\}/g, (_, name) => given[name] ?? inputs[name].default)

const assignments = (file: string): Record<string, string> =>
  Object.fromEntries(
    readFileSync(file, 'utf8')
      .trim()
      .split('\n')
      .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
  )

t.test('the action starts a broker that the next steps find', async (t) => {
  const directory = temporaryDirectory(t)
  const bin = join(directory, 'samsa/node_modules/.bin')
  mkdirSync(bin, { recursive: true })
  // A module in the job's NODE_OPTIONS can print before the broker does.
  writeFileSync(join(bin, 'samsa'), `#!/bin/sh\necho preloaded\nexec node '${MAIN}' "$@"\n`)
  chmodSync(join(bin, 'samsa'), 0o755)
  mkdirSync(join(directory, 'samsa-node'))
  symlinkSync(process.execPath, join(directory, 'samsa-node/node'))
  const jobBin = temporaryDirectory(t)
  const jobNode = `#!/bin/sh\necho "the action ran the job's Node"\nexit 1\n`
  writeFileSync(join(jobBin, 'node'), jobNode, { mode: 0o755 })
  const seed = join(directory, 'seed.yaml')
  writeFileSync(seed, 'topics: { orders: }')
  const project = join(directory, 'samsa.config.yaml')
  writeFileSync(project, 'schemaRegistry: true\nconfig: { num.partitions: 2 }')
  const given = {
    port: '0',
    'control-port': '0',
    project,
    seed,
    arguments: '--control-token example-token',
  }
  const [output, environment] = ['output', 'environment'].map((name) => join(directory, name))
  for (const file of [output!, environment!]) writeFileSync(file, '')
  const env = Object.entries(step.env ?? {}).map(([name, text]) => [
    name,
    expandInputs(text, given),
  ])
  const script = spawn('bash', ['-e', '-o', 'pipefail', '-c', step.run], {
    cwd: directory,
    env: {
      ...process.env,
      ...Object.fromEntries(env),
      PATH: `${jobBin}:${process.env.PATH}`,
      RUNNER_TEMP: directory,
      GITHUB_ACTION_PATH: resolve('.'),
      GITHUB_OUTPUT: output,
      GITHUB_ENV: environment,
    },
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  const [code] = await once(script, 'exit')
  t.equal(code, 0)
  const { SAMSA_PID, SAMSA_CONTROL_URL } = assignments(environment!)
  t.teardown(() => stopProcess(Number(SAMSA_PID)))
  const found = assignments(output!)
  t.strictSame(Object.keys(found).sort(), Object.keys(outputs).sort())
  t.equal(found['control-url'], SAMSA_CONTROL_URL)
  t.ok(readFileSync(join(directory, 'samsa.log'), 'utf8').includes(SAMSA_CONTROL_URL!))
  t.equal((await fetch(`${found['schema-registry-url']}/subjects`)).status, 200)
  const port = Number(found['bootstrap-servers']!.split(':').at(-1))
  const { topics } = await request(port, ApiKey.Metadata, 9, {
    topics: null,
    allowAutoTopicCreation: false,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
  })
  assertMatch(t, topics, [{ name: 'orders', partitions: [{}, {}] }])
})

/** Stops the broker, which isn't this process's child, and waits until it is gone. */
async function stopProcess(pid: number): Promise<void> {
  process.kill(pid, 'SIGTERM')
  await until(() => {
    try {
      return !process.kill(pid, 0)
    } catch {
      return true
    }
  }, 'the broker to exit')
}
