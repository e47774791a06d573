import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { startBroker } from '../../../src/index.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { run } from '../../support/run.ts'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

const SOURCES = 'test/compat/schema-registry'
// Compilers are slow on a busy machine.
const BUILD_TIMEOUT_MS = 600_000
const SCENARIO_TIMEOUT_MS = 120_000

/** The addresses of a broker and its registry. */
export interface Registry {
  readonly bootstrap: string
  readonly url: string
}

export async function startRegistry(t: Teardown): Promise<Registry> {
  const broker = await startBroker({
    schemaRegistry: true,
    config: { 'group.initial.rebalance.delay.ms': '0' },
  })
  t.teardown(() => broker.close())
  return { bootstrap: broker.bootstrapServers, url: broker.schemaRegistry!.url }
}

/** Registers the schemas that the order schemas reference. Returns the prefix of their topics and subjects. */
export async function registerMoney({ url }: Registry): Promise<string> {
  const name = unique('orders')
  const schemas = [
    [`${name}-money.avro`, 'AVRO', 'avro/money.avsc'],
    [`${name}-money.json`, 'JSON', 'json/money.json'],
    ['shop/money.proto', 'PROTOBUF', 'protobuf/money.proto'],
  ] as const
  for (const [subject, schemaType, file] of schemas) {
    const schema = readFileSync(`${SOURCES}/schemas/${file}`, 'utf8')
    const path = `${url}/subjects/${encodeURIComponent(subject)}/versions`
    const response = await fetch(path, {
      method: 'POST',
      headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
      body: JSON.stringify({ schemaType, schema }),
    })
    if (!response.ok) throw new Error(await response.text())
  }
  return name
}

/** Returns the order that every client writes. */
export const orderOf = (id: string) => ({ id, total: { currency: 'EUR', cents: 4200 } })

/**
 * A program that runs scenarios with a client. Takes `SCENARIO URL NAME`, plus `BOOTSTRAP COUNTS` for
 * records.
 */
export type Client = (...args: readonly string[]) => Promise<unknown>

/** Creates a client that runs a program and parses its JSON output. */
const programClient =
  (command: string, leadingArgs: readonly string[], env: Record<string, string> = {}): Client =>
  async (...args) => {
    const result = await run(command, [...leadingArgs, ...args], {
      timeoutMs: SCENARIO_TIMEOUT_MS,
      env,
    })
    if (result.code === 0) return JSON.parse(result.stdout)
    throw new Error(
      `${args.join(' ')} exited with ${result.code}: ${result.stderr}${result.stdout}`,
    )
  }

/** confluent-kafka in Python. @param program `scenarios` or `records` */
export const python = (program: string): Client =>
  programClient(process.env.SAMSA_TEST_REGISTRY_PYTHON ?? 'python3', [
    `${SOURCES}/python/${program}.py`,
  ])

/** @param client `confluent` or `kafkajs` */
export const node = (client: string): Client =>
  programClient(process.execPath, [`${SOURCES}/node/main.mjs`, client])

/** Builds the Go program. Returns a factory for its clients, `confluent` and `franz-go`. */
export async function goClients(t: Teardown): Promise<(client: string) => Client> {
  const program = join(temporaryDirectory(t), 'registry')
  const cwd = `${SOURCES}/go`
  const built = await run('go', ['build', '-o', program, '.'], { cwd, timeoutMs: BUILD_TIMEOUT_MS })
  if (built.code !== 0) throw new Error(`go build: ${built.stderr}`)
  return (client) => programClient(program, [client], { SCHEMAS: `${SOURCES}/schemas` })
}

/** Confluent's Java client. */
export const java: Client = programClient('java', [
  ...['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xmx512m'],
  ...['-cp', join(process.env.SAMSA_TEST_CONFLUENT_JAVA ?? '', '*')],
  `${SOURCES}/java/Registry.java`,
])
