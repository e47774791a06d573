// The files of a project in the model test, and the data that they define.
import assert from 'node:assert/strict'
import { runCommand } from '../../../src/tools/cli/run.ts'
import type { Files } from '../../support/files.ts'
import { FILE } from './machine.ts'

const TOPICS = ['orders', 'rows', 'extra']
export const EDITS = [
  'record',
  'row',
  'config',
  'partitions',
  'topic',
  'schema',
  'offset',
  'retention',
] as const
export type Edit = (typeof EDITS)[number]

/** `keeping` turns retention off, `expiring` sets seven days, and `fileless` lacks the project file. */
export const BRANCHES = ['keeping', 'expiring', 'fileless'] as const
export type Branch = (typeof BRANCHES)[number]

/** The state of a working tree. */
export interface Revision {
  branch: Branch
  /** The edits that the files have. Repeating an edit reverts it. */
  readonly edits: Set<Edit>
  /** The port in the override file. */
  ownPort: number | undefined
}

export function filesOf(name: string, port: number, { branch, edits }: Revision): Files {
  const pick = <T>(edit: Edit, edited: T, original: T): T => (edits.has(edit) ? edited : original)
  const fields = pick('schema', [{ name: 'note', type: 'string', default: '' }], [])
  return {
    [`${name}/.git`]: '',
    [`${name}/src/index.js`]: '',
    [`${name}/order.avsc`]: JSON.stringify({ type: 'record', name: 'Order', fields }),
    [`${name}/rows.jsonl`]: `{"value":"one"}\n${pick('row', '{"value":"two"}\n', '')}`,
    [`${name}/${FILE}`]: `
      profile: fast
      port: ${port}
      schemaRegistry: { port: 0 }
      config: { log.initial.task.delay.ms: 0, ${branch === 'keeping' ? 'log.retention.ms: -1' : 'log.retention.hours: 168'} }
      seed:
        - schemas: { order: { versions: [{ schema: order.avsc }] } }
          topics:
            orders:
              configs: { retention.ms: -1, ${pick('config', 'cleanup.policy: "compact,delete"', '')} }
              records: [{ key: first, value: ${pick('record', 'cake', 'tea')} }]
        - topics: { between: { records: [{ value: x }] } }
        - topics:
            orders: { records: [{ key: second, value: ${name} }] }
            rows: { file: rows.jsonl, configs: { ${pick('retention', 'retention.ms: -1', '')} }, ${pick('partitions', 'partitions: 2', '')} }
            ${pick('topic', 'extra: { records: [{ value: more }] }', '')}
          groups: { billing: { offsets: { orders: ${pick('offset', 1, 0)} } } }`,
  }
}

export async function query(port: number, line: string) {
  const [name, ...args] = line.split(' ')
  const [json] = await runCommand(name!, [...args, '-b', `${port}`, '--json'], {})
  return JSON.parse(json!)
}

const valuesOf = async (port: number, topic: string): Promise<string[]> =>
  (await query(port, `records ${topic}`)).records.map(({ value }: { value: string }) => value)

export const isFromClient = (value: string): boolean => value.startsWith('client')

/** Reads everything that the seeds define, by resource name. */
export async function observe(port: number): Promise<Record<string, unknown>> {
  const state: Record<string, unknown> = {}
  for (const { name, partitionCount } of (await query(port, 'topics')).topics) {
    if (!TOPICS.includes(name)) continue
    const values = (await valuesOf(port, name)).filter((value) => !isFromClient(value)).sort()
    // A leftover config that equals the default has no effect, so only the values count.
    const { configs } = await query(port, `configs topic ${name} --all`)
    const pairs = configs.map((each: { name: string; value: string }) => [each.name, each.value])
    state[name] = { partitionCount, values, configs: Object.fromEntries(pairs) }
  }
  state.order = (await query(port, 'schemas show order')).schema
  state.billing = (await query(port, 'groups offsets billing')).offsets[0].offset
  assert.ok(state.order && state.billing !== undefined)
  return state
}
