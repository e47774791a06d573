// Generates histories of two projects, and compares each started broker with a new one from the same files.
import assert from 'node:assert/strict'
import { isDeepStrictEqual } from 'node:util'
import fc from 'fast-check'
import t, { type Test } from 'tap'
import { runCommand } from '../../../src/cli/run.js'
import type { SeedDifference } from '../../../src/harness/seed/seed-comparison.js'
import { startBroker } from '../../../src/index.js'
import { freePort } from '../../support/ports.js'
import { FILE, Machine } from './machine.js'

const { PROJECT_HISTORIES = '3', PROJECT_HISTORIES_SEED = '1' } = process.env
const TOPICS = ['orders', 'rows', 'extra']
const EDITS = [
  'record',
  'row',
  'config',
  'partitions',
  'topic',
  'schema',
  'offset',
  'retention',
] as const
type Edit = (typeof EDITS)[number]

interface Project {
  readonly name: string
  readonly port: number
  /** The edits that the files have. Repeating an edit reverts it. */
  readonly edits: Set<Edit>
  /** The edits that the files had when the running broker started. */
  running: Set<Edit> | undefined
  /** The values that clients have written to `orders`, which has no retention. */
  written: string[]
  /** Whether an event since the data directory's creation can have caused a difference. */
  isDisturbed: boolean
}

function filesOf({ name, port, edits }: Project) {
  const pick = <T>(edit: Edit, edited: T, original: T): T => (edits.has(edit) ? edited : original)
  const fields = pick('schema', [{ name: 'note', type: 'string', default: '' }], [])
  return {
    [`${name}/src/index.js`]: '',
    [`${name}/order.avsc`]: JSON.stringify({ type: 'record', name: 'Order', fields }),
    [`${name}/rows.jsonl`]: `{"value":"one"}\n${pick('row', '{"value":"two"}\n', '')}`,
    [`${name}/${FILE}`]: `
      profile: fast
      port: ${port}
      schemaRegistry: { port: 0 }
      config: { log.initial.task.delay.ms: 0 }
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

async function query(port: number, line: string) {
  const [name, ...args] = line.split(' ')
  const [json] = await runCommand(name!, [...args, '-b', `${port}`, '--json'], {})
  return JSON.parse(json!)
}

const valuesOf = async (port: number, topic: string): Promise<string[]> =>
  (await query(port, `records ${topic}`)).records.map(({ value }: { value: string }) => value)

const isFromClient = (value: string): boolean => value.startsWith('client')

/** Reads everything that the seeds define, by resource name. */
async function observe(port: number): Promise<Record<string, unknown>> {
  const state: Record<string, unknown> = {}
  for (const { name, partitionCount } of (await query(port, 'topics')).topics) {
    if (!TOPICS.includes(name)) continue
    const values = (await valuesOf(port, name)).filter((value) => !isFromClient(value)).sort()
    state[name] = { partitionCount, values, configs: await query(port, `configs topic ${name}`) }
  }
  state.order = (await query(port, 'schemas show order')).schema
  state.billing = (await query(port, 'groups offsets billing')).offsets[0].offset
  assert.ok(state.order && state.billing !== undefined)
  return state
}

class World {
  readonly projects: readonly Project[]

  constructor(
    readonly machine: Machine,
    ports: readonly number[],
  ) {
    this.projects = ports.map((port, index) => ({
      name: 'ab'[index]!,
      port,
      edits: new Set(),
      running: undefined,
      written: [],
      isDisturbed: false,
    }))
    for (const project of this.projects) machine.write(filesOf(project))
  }

  edit(project: Project, edit: Edit): void {
    if (!project.edits.delete(edit)) project.edits.add(edit)
    project.isDisturbed = true
    this.machine.write(filesOf(project))
  }

  async up(project: Project, directory: string, flags = ''): Promise<void> {
    const { exitCode, stdout, stderr } = await this.machine.run(directory, `up --json${flags}`)
    const rival = this.#rivalOf(project)
    if (rival !== undefined) {
      assert.equal(exitCode, 1)
      assert.ok(
        stderr.includes(`in use by the project in ${this.machine.path(rival.name)}`),
        stderr,
      )
      return
    }
    assert.equal(exitCode, 0, stderr)
    const { action, differences } = JSON.parse(stdout)
    const isCurrent = flags === '' && isDeepStrictEqual(project.running, project.edits)
    assert.equal(action === 'none', isCurrent)
    project.running = new Set(project.edits)
    if (flags !== '') Object.assign(project, { written: [], isDisturbed: false })
    if (!project.isDisturbed)
      assert.doesNotMatch(stderr, /warning/, 'an unchanged project is silent')
    assert.equal(/samsa up --fresh/.test(stderr), differences.length > 0, stderr)
    if (!isCurrent) await this.#compare(project, differences)
  }

  fresh(project: Project, directory: string): Promise<void> {
    return this.up(project, directory, ' --fresh')
  }

  async down(project: Project, directory: string): Promise<void> {
    assert.equal((await this.machine.run(directory, 'down')).exitCode, 0)
    project.running = undefined
  }

  /** Kills a fresh start between the two seeds of `orders`. */
  async interrupt(project: Project, directory: string): Promise<void> {
    if (this.#rivalOf(project) !== undefined) return
    const { exitCode } = await this.machine.run(directory, 'up --fresh', {
      INTERRUPT_AT: 'between-0',
    })
    assert.equal(exitCode, 1)
    Object.assign(project, { running: undefined, written: [], isDisturbed: true })
  }

  async waitEightDays(): Promise<void> {
    for (const project of this.projects) {
      await this.down(project, project.name)
      project.isDisturbed = true
    }
    this.machine.days += 8
  }

  async produce(project: Project, directory: string): Promise<void> {
    if (project.running === undefined) return
    const value = `client-${project.name}-${project.written.length}`
    const { exitCode, stderr } = await this.machine.run(
      directory,
      `produce orders ${value} --key ${value}`,
    )
    assert.deepEqual([exitCode, stderr], [0, ''])
    project.written.push(value)
    await query(project.port, `produce of-the-application ${value}`)
  }

  async purge(project: Project, directory: string): Promise<void> {
    const { exitCode, stderr } = await this.machine.run(directory, 'topics purge orders')
    assert.equal(exitCode, project.running ? 0 : 1, stderr)
    if (project.running) Object.assign(project, { written: [], isDisturbed: true })
  }

  async checkClientRecords(): Promise<void> {
    for (const { port, running, written } of this.projects) {
      if (running) assert.deepEqual((await valuesOf(port, 'orders')).filter(isFromClient), written)
    }
  }

  #rivalOf(project: Project): Project | undefined {
    return this.projects.find(
      (each) => each !== project && each.running && each.port === project.port,
    )
  }

  async #compare({ name, port }: Project, reported: readonly SeedDifference[]): Promise<void> {
    await using fresh = await startBroker({ project: this.machine.path(`${name}/${FILE}`) })
    const [actual, expected] = [
      await observe(port),
      await observe(Number(fresh.bootstrapServers.split(':')[1])),
    ]
    const differs = (key: string) => !isDeepStrictEqual(actual[key], expected[key])
    for (const key of Object.keys({ ...actual, ...expected }).filter(differs)) {
      const values = JSON.stringify([actual[key], expected[key]])
      assert.ok(
        reported.some((each) => each.name === key),
        `${key} differs silently: ${values}`,
      )
    }
    // Expired records remain until the next retention check.
    for (const each of reported.filter(({ kind }) => kind !== 'expired')) {
      assert.ok(differs(each.name), `false report: ${each.name} ${each.text}`)
    }
  }
}

const ACTIONS = [
  'up',
  'up',
  'up',
  'produce',
  'produce',
  'down',
  'fresh',
  'interrupt',
  'purge',
  'waitEightDays',
] as const

interface Step {
  readonly project: number
  readonly edits: readonly Edit[]
  readonly action: (typeof ACTIONS)[number]
  readonly isNested: boolean
}

const steps = fc.array<Step>(
  fc.record({
    project: fc.constantFrom(0, 0, 1),
    edits: fc.subarray([...EDITS], { maxLength: 2 }),
    action: fc.constantFrom(...ACTIONS),
    isNested: fc.boolean(),
  }),
  { maxLength: 16, size: 'max' },
)

async function runHistory(t: Test, sharesPort: boolean, history: readonly Step[]): Promise<void> {
  await using machine = new Machine(t)
  const port = await freePort()
  const world = new World(machine, [sharesPort ? port : await freePort(), port])
  for (const { project: index, edits, action, isNested } of [step('up'), ...history, step('up')]) {
    const project = world.projects[index]!
    for (const edit of edits) world.edit(project, edit)
    // Without its own broker, a command falls back to the second project's port, which stands in for 9092.
    machine.write({
      'samsa/brokers.properties': project.running ? '' : `default=localhost:${port}`,
    })
    await world[action](project, isNested ? `${project.name}/src` : project.name)
    await world.checkClientRecords()
  }
}

const step = (action: Step['action'], edits: readonly Edit[] = [], project = 0): Step => ({
  project,
  edits,
  action,
  isNested: true,
})

const EXAMPLES: Readonly<Record<string, readonly Step[]>> = {
  'edited records': [step('produce'), step('up', ['record', 'row', 'offset'])],
  'another branch': [
    step('up', ['config', 'schema', 'topic']),
    step('down', ['config', 'schema', 'topic']),
  ],
  'expired records': [step('produce'), step('waitEightDays'), step('up'), step('down')],
  'an interrupted seed': [step('interrupt'), step('up'), step('fresh')],
  "a purge beside another project's broker": [
    step('up', [], 1),
    step('produce', [], 1),
    step('down'),
    step('purge'),
  ],
}

for (const [name, history] of Object.entries(EXAMPLES)) {
  t.test(name, (t) => t.resolves(runHistory(t, false, history)))
}

t.test('a started broker equals a new one, or reports the difference', async (t) => {
  const property = fc.asyncProperty(fc.boolean(), steps, (sharesPort, history) =>
    runHistory(t, sharesPort, history),
  )
  // Each step starts processes, so shrinking would exceed the test's timeout.
  const options = {
    numRuns: Number(PROJECT_HISTORIES),
    seed: Number(PROJECT_HISTORIES_SEED),
    endOnFailure: true,
    includeErrorInReport: true,
    unbiased: true,
  }
  await t.resolves(fc.assert(property, options))
})
