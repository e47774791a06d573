// @tools jdk maven spring-boot nestjs go confluent-kafka aiokafka kafka-python platformatic
// @timeout 600

// Checks the setting names in remedies against the libraries themselves.

import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import {
  CLIENT_SETTINGS,
  type SettingNames,
} from '../../../src/tools/diagnostics/diagnosis/rules/remedies/client-settings.ts'
import { MURMUR2_PARTITIONERS } from '../../../src/tools/diagnostics/diagnosis/rules/remedies/producers.ts'
import { type RunOptions, run } from '../../support/run.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

const SOURCES = 'test/compat/client-settings'
const { SAMSA_TEST_PYTHON, SAMSA_TEST_KAFKA_PYTHON, SAMSA_TEST_FRAMEWORKS } = process.env

/** Rejects if the library does not know one of the settings. */
type Check = (settings: readonly string[]) => Promise<unknown>

async function succeed(
  command: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<string> {
  const { code, stdout, stderr } = await run(command, args, options)
  if (code !== 0) throw new Error(stderr)
  return stdout
}

function requireKnown(names: readonly string[], isKnown: (name: string) => boolean): void {
  const unknown = names.filter((name) => !isKnown(name))
  if (unknown.length > 0) throw new Error(`Unknown settings: ${unknown.join(', ')}`)
}

const python =
  (program: string, library: string): Check =>
  (settings) =>
    succeed(program, [`${SOURCES}/settings.py`, library, ...settings])

const java: Check = async (settings) => {
  const known = await succeed('java', [
    '-cp',
    `${SAMSA_TEST_FRAMEWORKS}/java/*`,
    `${SOURCES}/Settings.java`,
  ])
  // Spring passes the keys of a `properties` map to the Java client.
  const names = settings.flatMap((setting) => setting.split('=')[0]!.split(/(?<=\.properties)\./))
  requireKnown(names, (name) => known.includes(`"${name}"`))
}

/** Looks for each property in a package's type declarations. */
const declared =
  (directory: string): Check =>
  async (settings) => {
    const types = readdirSync(directory, { recursive: true, encoding: 'utf8' })
      .filter((file) => file.endsWith('.d.ts'))
      .map((file) => readFileSync(join(directory, file), 'utf8'))
      .join('\n')
    // `ca` is an option of node:tls.
    const names = settings.flatMap(
      (setting) => setting.match(/\w+(?=:)/g) ?? setting.replace(/\.ca$/, '').split('.'),
    )
    requireKnown(names, (name) => new RegExp(`\\b${name}\\??:`).test(types))
  }

/** Compiles a statement for each setting, in a module that requires the library. */
const go =
  (cwd: string, path: string, statement: (setting: string) => string): Check =>
  (settings) => {
    const directory = temporaryDirectory(t)
    const file = join(directory, 'settings.go')
    writeFileSync(
      file,
      `package settings\nimport "${path}"\nfunc _() {\n${settings.map(statement).join('\n')}\n}`,
    )
    return succeed('go', ['build', file], { cwd, timeoutMs: 400_000 })
  }

function kafkaGoStatement(setting: string): string {
  const type = /^(RequiredAcks|Balancer):/.test(setting) ? 'kafka.Writer' : 'kafka.ReaderConfig'
  return setting.includes(':') ? `_ = ${type}{${setting}}` : `_ = ${type}{}.${setting}`
}

const CHECKS: Record<keyof SettingNames | 'Java', Check> = {
  Java: java,
  'Spring Boot': java,
  librdkafka: python(SAMSA_TEST_PYTHON!, 'librdkafka'),
  aiokafka: python(SAMSA_TEST_PYTHON!, 'aiokafka'),
  'kafka-python': python(SAMSA_TEST_KAFKA_PYTHON!, 'kafka-python'),
  kafkajs: declared('node_modules/kafkajs/types'),
  NestJS: declared(`${SAMSA_TEST_FRAMEWORKS}/node/package`),
  '@platformatic/kafka': declared(
    'test/compat/platformatic/client/node_modules/@platformatic/kafka/dist',
  ),
  Sarama: go(
    'test/compat/go',
    'github.com/IBM/sarama',
    (setting) => `${setting.includes('=') ? '' : '_ = '}sarama.NewConfig().${setting}`,
  ),
  'franz-go': go(
    'test/compat/go',
    'github.com/twmb/franz-go/pkg/kgo',
    (setting) => `_ = ${setting}`,
  ),
  'kafka-go': go('bench/benchmarks/test', 'github.com/segmentio/kafka-go', kafkaGoStatement),
}

const rows: readonly Readonly<Record<string, string>>[] = [
  ...Object.entries(CLIENT_SETTINGS).map(([setting, names]) => ({ Java: setting, ...names })),
  MURMUR2_PARTITIONERS,
]

for (const [library, check] of Object.entries(CHECKS)) {
  t.test(`${library} has the settings that remedies name`, async (t) => {
    const settings = rows.flatMap((names) => names[library] ?? [])
    await check(settings)
    await t.rejects(check([...settings, 'absentSetting']), /absentSetting/)
  })
}
