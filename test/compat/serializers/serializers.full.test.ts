// @tools confluent-serializers jdk maven avro
// @timeout 600

// Compares samsa's bytes and decoded values with Confluent's Python serializers, and the JSON of its Avro
// console tools with Apache Avro's. RANDOM_RECORDS_SEEDS=1-500 selects the seeds.
import { execFile } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Test, t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { runCommand } from '../../../src/tools/cli/run.ts'
import { runOwnTool } from '../../support/own-tool.ts'
import { ciOrSoak } from '../../support/soak.ts'
import { WITHOUT_NOTES } from '../../support/stderr.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

interface Case {
  readonly topic: string
  readonly schema: string
  readonly message: string | null
  /** Serialized values in hex. */
  readonly records: readonly string[]
}

const [first, last = first] = (process.env.RANDOM_RECORDS_SEEDS ?? ciOrSoak('1-16', '1-100')).split(
  '-',
)
const PYTHON = process.env.SAMSA_TEST_REGISTRY_PYTHON ?? 'python3'
const HERE = 'test/compat/serializers'
const broker = await startBroker({ schemaRegistry: true })
t.teardown(() => broker.close())
const { url } = broker.schemaRegistry!
const file = join(temporaryDirectory(t), 'input')

/** Returns one character per byte, as `runOwnTool` does. */
async function output(command: string, ...args: string[]): Promise<string> {
  const env = { ...process.env, PYTHONPATH: 'test/compat/random-records' }
  return (await promisify(execFile)(command, args, { env, encoding: 'latin1', maxBuffer: 2 ** 28 }))
    .stdout
}

const confluent = async (type: string, ...more: string[]) =>
  JSON.parse(
    await output(PYTHON, '-B', `${HERE}/confluent_reference.py`, url, type, first!, last!, ...more),
  )

/** Some seeds generate the largest date, which is imported with a warning. Any other warning fails the test. */
function printStderr(line: string): void {
  if (!/2147483647 .* is after the year 9999/.test(line)) WITHOUT_NOTES.printStderr(line)
}

async function samsa(name: string, ...args: string[]): Promise<string> {
  let text = ''
  const write = async (data: unknown) => {
    text += String(data)
  }
  const target = ['--bootstrap', broker.bootstrapServers, '--schema-registry', url]
  await runCommand(name, [...args, ...target], {}, write, { write, notify: write, printStderr })
  return text
}

async function newest({ topic, records }: Case): Promise<string[]> {
  const all = await broker.topic(topic).records()
  return all
    .slice(-records.length)
    .map(({ valueBytes }) => Buffer.from(valueBytes!).toString('hex'))
}

async function showAndImport(each: Case): Promise<object[]> {
  const { topic, message } = each
  const records = each.records.map((hex) => ({ value: Buffer.from(hex, 'hex') }))
  await broker.seed({ topics: { [topic]: { records } } })
  const shown = await samsa('records', topic, '-f', '%s\\n')
  writeFileSync(file, shown)
  const selection = message === null ? [] : ['--value-message', message]
  await samsa(
    'import',
    topic,
    file,
    '--format=lines',
    `--value-subject=${topic}-value`,
    ...selection,
  )
  const lines = shown.split('\n')
  return (await newest(each)).map((ours, i) => ({ theirs: each.records[i], shown: lines[i], ours }))
}

async function compareAvroJson(t: Test, cases: readonly Case[]): Promise<void> {
  const lines = cases.flatMap(({ schema, records }) =>
    records.map((hex) => `${schema}\t${hex.slice(10)}\n`),
  )
  writeFileSync(file, lines.join(''))
  const libraries = join(process.env.SAMSA_TEST_AVRO ?? '', '*')
  const texts = (await output('java', '-cp', libraries, `${HERE}/AvroJson.java`, file)).split('\n')
  for (const each of cases) {
    const { topic, schema, records } = each
    const stdin = `${texts.splice(0, records.length).join('\n')}\n`
    const common = [
      '--bootstrap-server',
      broker.bootstrapServers,
      '--topic',
      topic,
      '--property',
      `schema.registry.url=${url}`,
    ]
    const range = ['--partition', '0', '--offset', '0', '--max-messages', `${records.length}`]
    const { stdout } = await runOwnTool('avro-console-consumer', [...common, ...range])
    t.equal(stdout, stdin, `${topic}: the consumer prints Avro's JSON`)
    const { code, stderr } = await runOwnTool(
      'avro-console-producer',
      [...common, '--property', `value.schema=${schema}`],
      { stdin },
    )
    t.equal(code, 0, `${topic}: the producer accepts it`, { stderr })
    t.strictSame(await newest(each), records, `${topic}: the producer restores the bytes`)
  }
}

for (const type of ['AVRO', 'PROTOBUF', 'JSON']) {
  t.test(`${type} values match Confluent's`, async (t) => {
    const cases: Case[] = await confluent(type)
    const results: Record<string, object[]> = {}
    for (const each of cases) results[each.topic] = await showAndImport(each)
    writeFileSync(file, JSON.stringify(results))
    t.strictSame(await confluent(type, file), [], `${cases.length} schemas`)
    if (type === 'AVRO') await compareAvroJson(t, cases)
  })
}
