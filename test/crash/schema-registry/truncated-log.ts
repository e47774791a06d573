import { cpSync, mkdtempSync, rmSync, statSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { BrokerParts } from '../../../src/runtime/broker-parts.js'
import type { SchemaRegistry } from '../../../src/schema-registry/registry.js'
import { fields, registryOn } from '../../support/schema-registry/started-registry.js'

const LOG = join('_schemas-0', '00000000000000000000.log')

/** What is written one after the other: also all that can make a registry forget an id. */
const STORY: readonly ((registry: SchemaRegistry) => Promise<unknown>)[] = [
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

/** What somebody who was answered knows. */
interface Known {
  /** Of the log, when the answer came. */
  readonly size: number
  readonly schemas: string
  /** The highest id that anybody has got. */
  readonly lastId: number
}

const shown = async (registry: SchemaRegistry): Promise<string> => {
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

async function tell(directory: string): Promise<readonly Known[]> {
  const parts = await start(directory)
  try {
    const registry = registryOn(() => parts.running)
    const known: Known[] = []
    for (const write of STORY) {
      await write(registry)
      const { size } = statSync(join(directory, LOG))
      known.push({ size, schemas: await shown(registry), lastId: await registry.maxId() })
    }
    return known
  } finally {
    await parts.stop()
  }
}

/** @returns what is wrong after the crash, in words */
async function crash(template: string, size: number, known: Known): Promise<string[]> {
  const directory = mkdtempSync(join(tmpdir(), 'samsa-cut-'))
  cpSync(template, directory, { recursive: true })
  truncateSync(join(directory, LOG), size)
  const parts = await start(directory)
  try {
    const registry = registryOn(() => parts.running)
    const problems: string[] = []
    const schemas = await shown(registry)
    if (schemas !== known.schemas) problems.push(`has ${schemas}, not ${known.schemas}`)
    const { id } = await registry.register('new', { schema: fields('new') })
    if (id <= known.lastId) problems.push(`gives the id ${id} again`)
    return problems.map((problem) => `cut at ${size}: ${problem}`)
  } finally {
    await parts.stop()
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Crashes a registry at one of so many bytes that it writes to its topic, all of them if 1. */
export async function cutSchemas(
  oneOf: number,
): Promise<{ readonly crashes: number; readonly failures: readonly string[] }> {
  const root = mkdtempSync(join(tmpdir(), 'samsa-story-'))
  try {
    const directory = join(root, 'data')
    const known = await tell(directory)
    // What a crash wouldn't leave.
    rmSync(join(directory, '.kafka_cleanshutdown'), { force: true })
    const failures: string[] = []
    let crashes = 0
    let before: Known = { size: 0, schemas: '', lastId: 0 }
    for (const after of known) {
      for (let size = before.size + 1; size <= after.size; size++) {
        if (size % oneOf !== 0 && size !== after.size) continue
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
