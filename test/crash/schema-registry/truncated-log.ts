import { cpSync, mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BrokerParts } from '../../../src/tools/embedded/nodes/broker-parts.ts'
import type { SchemaRegistry } from '../../../src/tools/schema-registry/registry.ts'
import { fields, registryOn } from '../../support/schema-registry/started-registry.ts'

const LOG = join('_schemas-0', '00000000000000000000.log')

/** The writes in order, including every deletion that could cause a schema id to be reused. */
const WRITES: readonly ((registry: SchemaRegistry) => Promise<unknown>)[] = [
  (registry) => registry.register('a', { schema: fields('one') }),
  (registry) => registry.register('a', { schema: fields('one', 'two?') }),
  (registry) => registry.updateConfig('a', { compatibilityLevel: 'NONE' }),
  (registry) => registry.register('a', { schema: fields('three') }),
  (registry) => registry.register('b', { schema: fields('three') }),
  (registry) => registry.deleteVersion('a', 3),
  (registry) => registry.register(':.other:a', { schema: fields('four') }),
  (registry) => registry.register('b', { schema: fields('three', 'four?') }),
  (registry) => registry.deleteSubject('b'),
  (registry) => registry.deleteSubject('b', { permanent: true }),
  (registry) => registry.setMode('c', 'READONLY'),
  (registry) => registry.deleteVersion('a', 3, { permanent: true }),
  (registry) => registry.register('a', { schema: fields('five') }),
]

/** The registry's state after an acknowledged write. */
interface AcknowledgedState {
  /** The log size in bytes. */
  readonly size: number
  readonly schemas: string
  /** The highest schema id assigned so far. */
  readonly lastId: number
}

const describeSchemas = async (registry: SchemaRegistry): Promise<string> => {
  const all = await registry.schemas({ deleted: true })
  return all
    .map(({ subject, version, id, deleted }) => [subject, version, id, deleted].join())
    .join(' ')
}

async function start(directory: string): Promise<BrokerParts> {
  const parts = BrokerParts.create({ directory })
  await parts.start()
  return parts
}

async function runWorkload(directory: string): Promise<readonly AcknowledgedState[]> {
  const parts = await start(directory)
  try {
    const registry = registryOn(() => parts.running)
    const acknowledged: AcknowledgedState[] = []
    for (const write of WRITES) {
      await write(registry)
      const { size } = statSync(join(directory, LOG))
      acknowledged.push({
        size,
        schemas: await describeSchemas(registry),
        lastId: await registry.maxId(),
      })
    }
    return acknowledged
  } finally {
    await parts.stop()
  }
}

/** Recovers from a truncated copy of `template`, and returns the problems found. */
async function crash(
  template: string,
  size: number,
  acknowledged: AcknowledgedState,
): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-truncated-'))
  cpSync(template, directory, { recursive: true })
  truncateSync(join(directory, LOG), size)
  const parts = await start(directory)
  try {
    const registry = registryOn(() => parts.running)
    const problems: string[] = []
    const schemas = await describeSchemas(registry)
    if (schemas !== acknowledged.schemas)
      problems.push(`has ${schemas}, not ${acknowledged.schemas}`)
    const { id } = await registry.register('new', { schema: fields('new') })
    if (id <= acknowledged.lastId) problems.push(`reuses id ${id}`)
    return problems.map((problem) => `truncated at ${size}: ${problem}`)
  } finally {
    await parts.stop()
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Simulates a crash at every `stride`-th byte of `_schemas`, and checks recovery. */
export async function crashSchemaLog(
  stride: number,
): Promise<{ readonly crashes: number; readonly failures: readonly string[] }> {
  const root = mkdtempSync(join(tmpdir(), 'samsa-template-'))
  try {
    const directory = join(root, 'data')
    const acknowledged = await runWorkload(directory)
    // A crash leaves no clean shutdown marker.
    rmSync(join(directory, '.kafka_cleanshutdown'), { force: true })
    const failures: string[] = []
    let crashes = 0
    let before: AcknowledgedState = { size: 0, schemas: '', lastId: 0 }
    for (const after of acknowledged) {
      for (let size = before.size + 1; size <= after.size; size++) {
        if (size % stride !== 0 && size !== after.size) continue
        crashes++
        failures.push(...(await crash(directory, size, size < after.size ? before : after)))
      }
      before = after
    }
    return { crashes, failures }
  } finally {
    rmSync(root, { recursive: true, force: true })
  }
}
