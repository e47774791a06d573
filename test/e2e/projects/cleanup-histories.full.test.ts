// @timeout 900

// Generates edits of every setting that affects the clean-up. Without a confirmation, each record that its earlier
// settings retain is still there.
import assert from 'node:assert/strict'
import { rmSync } from 'node:fs'
import * as fc from 'fast-check'
import { type Test, t } from '#tap'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { query } from './checkout.ts'
import { FILE, Machine, OVERRIDE_FILE } from './machine.ts'

const { PROJECT_HISTORIES = '3', PROJECT_HISTORIES_SEED = '1' } = process.env
const DAY_MS = 86_400_000
const YEAR_MS = 365 * DAY_MS

/** The values of each topic config, and the name of its broker default. */
const SETTINGS = {
  'retention.ms': { broker: 'log.retention.ms', values: [-1, -1, YEAR_MS, 5 * DAY_MS, DAY_MS] },
  'retention.bytes': { broker: 'log.retention.bytes', values: [-1, 1e9, 0] },
  'cleanup.policy': {
    broker: 'log.cleanup.policy',
    values: ['delete', 'compact', 'compact', 'compact,delete'],
  },
  'min.compaction.lag.ms': {
    broker: 'log.cleaner.min.compaction.lag.ms',
    values: [YEAR_MS, 5 * DAY_MS, 0],
  },
  'delete.retention.ms': { broker: 'log.cleaner.delete.retention.ms', values: [YEAR_MS, 0] },
  'log.cleaner.enable': { broker: 'log.cleaner.enable', values: [false, false, true] },
}
type Name = keyof typeof SETTINGS
type Settings = Record<string, string>

const FAST_CLEANUP = {
  'log.retention.check.interval.ms': 20,
  'log.cleaner.backoff.ms': 20,
  'log.cleaner.min.cleanable.ratio': 0,
  'log.roll.ms': 1,
  'log.message.timestamp.after.max.ms': YEAR_MS,
}

const PLACES = [
  'config',
  'config',
  'seed',
  'later seed',
  'override config',
  'override seed',
] as const
const ACTIONS = [
  'up',
  'up',
  'up',
  'slowUp',
  'interruptedUp',
  'start',
  'noProject',
  'confirm',
] as const
/** The ways to recreate a topic from its own records. `lateUndo` undoes a reset after the next start. */
const RECREATIONS = ['none', 'none', 'reset', 'undo', 'lateUndo', 'snapshot'] as const

interface Edit {
  readonly place: (typeof PLACES)[number]
  readonly name: Name
  readonly value: string | number | boolean
}

interface Step {
  /** The number of the oldest settings that are removed from the files. */
  readonly removals: number
  readonly edits: readonly Edit[]
  readonly isKilled: boolean
  readonly days: number
  readonly action: (typeof ACTIONS)[number]
  readonly recreation: (typeof RECREATIONS)[number]
}

const edits = fc.constantFrom(...(Object.keys(SETTINGS) as Name[])).chain((name) =>
  fc.record<Edit>({
    place:
      name === 'log.cleaner.enable'
        ? fc.constantFrom('config', 'override config')
        : fc.constantFrom(...PLACES),
    name: fc.constant(name),
    value: fc.constantFrom<Edit['value']>(...SETTINGS[name].values),
  }),
)
const steps = fc.record<Step>({
  removals: fc.nat(3),
  edits: fc.array(edits, { maxLength: 4 }),
  isKilled: fc.constantFrom(false, false, true),
  days: fc.constantFrom(0, 0, 0, 4),
  action: fc.constantFrom(...ACTIONS),
  recreation: fc.constantFrom(...RECREATIONS),
})

interface Written {
  readonly key: string
  readonly isTombstone: boolean
  readonly timestamp: number
  /** The settings of the runs that have had the record, since the last confirmation. */
  settings: Settings[]
}

class History {
  #edits: Edit[] = []
  /** By offset. */
  readonly #records = new Map<number, Written>()
  #nextOffset = 0
  #steps = 0
  #isUndoDue = false
  /** The number of checks in which only earlier settings retained a record. */
  protectedCount = 0
  private readonly machine: Machine
  private readonly port: number

  constructor(machine: Machine, port: number) {
    this.machine = machine
    this.port = port
  }

  async step({ removals, edits, isKilled, days, action, recreation }: Step): Promise<void> {
    const { machine } = this
    this.#steps++
    this.#edits = [...this.#edits.slice(removals), ...edits]
    this.#writeFiles(action === 'slowUp' ? 60 : 1)
    if (isKilled) await machine.killBrokers()
    else if (days > 0 || action === 'start' || action === 'noProject')
      await machine.run('a', 'down')
    machine.days += days
    if (action === 'interruptedUp') {
      rmSync(machine.path('interrupted'), { force: true })
      await machine.run('a', 'up', { INTERRUPT_AT: `between${this.#steps}-0` })
    }
    const { exitCode, stderr } = await machine.run('a', this.#commandFor(action))
    assert.equal(exitCode, 0, stderr)
    if (action === 'confirm') for (const record of this.#records.values()) record.settings = []
    if (this.#isUndoDue) await this.#control('reset --undo')
    this.#isUndoDue = false
    // A start without the project file has no seed.
    await query(this.port, 'topics create orders').catch(() => {})
    const current = await this.#currentSettings()
    await this.#awaitCleanup(current)
    await this.#check(current)
    if (this.#steps % 2 === 1) await this.#writeRecords(current)
    await this.#recreate(recreation, current)
    if (action === 'noProject') await machine.run('a', 'stop')
  }

  #commandFor(action: Step['action']): string {
    if (action === 'confirm') return 'up --accept-data-loss'
    if (action === 'start') return 'start --background'
    if (action !== 'noProject') return 'up'
    const settings = Object.entries({ ...FAST_CLEANUP, 'log.retention.ms': -1 })
    const flags = settings.map(([name, value]) => `--set ${name}=${value}`).join(' ')
    return `start --background --no-project --profile fast --port ${this.port} ${flags}`
  }

  async #recreate(recreation: Step['recreation'], current: Settings): Promise<void> {
    if (recreation === 'none') return
    if (recreation === 'snapshot') {
      const { id } = await this.#control('snapshot')
      await this.#control(`snapshot restore ${id}`)
    } else {
      // Without a change, the reset itself can restore the records, and then saves nothing.
      if (recreation !== 'reset') await query(this.port, 'produce changed x -k x')
      const { undo } = await this.#control('reset')
      this.#isUndoDue = recreation === 'lateUndo'
      if (this.#isUndoDue) return
      await this.#awaitCleanup(current)
      if (undo === 'kept') await this.#control('reset --undo')
    }
    await this.#awaitCleanup(current)
    await this.#check(current)
  }

  async #control(line: string): Promise<{ id?: string; undo?: string }> {
    const { exitCode, stdout, stderr } = await this.machine.run('a', `${line} --json`)
    assert.equal(exitCode, 0, stderr)
    return JSON.parse(stdout)
  }

  /** @param partitions a high number makes the first seed slow */
  #writeFiles(partitions: number): void {
    const at = (place: Edit['place']) =>
      Object.fromEntries(
        this.#edits
          .filter((edit) => edit.place === place)
          .map(({ name, value }) => [
            place.endsWith('config') ? SETTINGS[name].broker : name,
            value,
          ]),
      )
    const seedAt = (place: Edit['place']) => ({ topics: { orders: { configs: at(place) } } })
    const between = { topics: { [`between${this.#steps}`]: { partitions } } }
    const config = { ...FAST_CLEANUP, 'log.retention.hours': 168, ...at('config') }
    const { port } = this
    const seed = [between, seedAt('seed'), seedAt('later seed')]
    this.machine.write({
      [`a/${FILE}`]: JSON.stringify({ profile: 'fast', port, config, seed }),
      [`a/${OVERRIDE_FILE}`]: JSON.stringify({
        config: at('override config'),
        seed: seedAt('override seed'),
      }),
    })
  }

  async #currentSettings(): Promise<Settings> {
    const lines = ['configs broker 1 --all', 'configs topic orders --all']
    const results = await Promise.all(lines.map((line) => query(this.port, line)))
    return Object.fromEntries(
      results.flatMap(({ configs }) => configs).map(({ name, value }) => [name, value]),
    )
  }

  async #import(topic: string, record: object): Promise<void> {
    this.machine.write({ 'record.jsonl': JSON.stringify(record) })
    await query(
      this.port,
      `import ${topic} ${this.machine.path('record.jsonl')} --accept-data-loss`,
    )
  }

  /** Writes values and a tombstone of several ages, each in its own segment. */
  async #writeRecords(settings: Settings): Promise<void> {
    const key = `key${this.#steps}`
    for (const [days, suffix] of [
      [10, 'a'],
      [3, 'a'],
      [2, 'tombstone'],
      [0, 'b'],
    ] as const) {
      const isTombstone = suffix === 'tombstone'
      const record = { key: key + suffix, timestamp: this.#nowMs - days * DAY_MS }
      await this.#import('orders', { ...record, value: isTombstone ? null : 'x' })
      this.#records.set(this.#nextOffset++, { ...record, isTombstone, settings: [settings] })
    }
  }

  /** Waits until the retention check and the cleaner have each deleted a record of a new topic. */
  async #awaitCleanup(settings: Settings): Promise<void> {
    const policies =
      settings['log.cleaner.enable'] === 'true' ? ['delete', 'compact,delete'] : ['delete']
    for (const policy of policies) {
      await query(
        this.port,
        `topics create canary --config retention.ms=1 --config cleanup.policy=${policy}`,
      )
      await this.#import('canary', { key: 'k', value: 'x', timestamp: 1 })
      await until(
        async () => (await query(this.port, 'records canary')).records.length === 0,
        'the clean-up',
      )
      await query(this.port, 'topics delete canary')
    }
  }

  async #forgetMissing(onMissing: (record: Written) => void): Promise<void> {
    const { records } = await query(this.port, 'records orders --from start')
    const offsets = new Set(records.map(({ offset }: { offset: number }) => Number(offset)))
    for (const [offset, record] of this.#records) {
      if (offsets.has(offset)) continue
      onMissing(record)
      this.#records.delete(offset)
    }
  }

  async #check(current: Settings): Promise<void> {
    await this.#forgetMissing((record) => {
      const retaining = record.settings.find((each) => this.#retains(each, record))
      const values = Object.keys(SETTINGS).map((name) => `${name}=${retaining?.[name]}`)
      assert.ok(!retaining, `${record.key} is lost, although ${values.join(' ')} retains it`)
    })
    for (const record of this.#records.values()) {
      const isRetained = record.settings.some((each) => this.#retains(each, record))
      if (isRetained && !this.#retains(current, record)) this.protectedCount++
      record.settings.push(current)
    }
  }

  /** Kafka's rules, for a log that is far below 1e9 bytes. */
  #retains(settings: Settings, { key, timestamp, isTombstone }: Written): boolean {
    const policy = settings['cleanup.policy']!
    const compacts = policy.includes('compact')
    if (compacts && settings['log.cleaner.enable'] !== 'true') return true
    const ageMs = this.#nowMs - timestamp
    const retentionMs = Number(settings['retention.ms'])
    const isExpired =
      (retentionMs >= 0 && ageMs > retentionMs) || settings['retention.bytes'] === '0'
    if (policy.includes('delete') && isExpired) return false
    if (!compacts || ageMs < Number(settings['min.compaction.lag.ms'])) return true
    if (isTombstone) return Number(settings['delete.retention.ms']) > this.machine.days * DAY_MS
    return ![...this.#records.values()].some(
      (other) => other.key === key && other.timestamp > timestamp,
    )
  }

  get #nowMs(): number {
    return Date.now() + this.machine.days * DAY_MS
  }
}

async function runHistory(t: Test, history: readonly Step[]): Promise<number> {
  await using machine = new Machine(t)
  const model = new History(machine, await freePort())
  for (const [number, step] of history.entries()) {
    await model.step(step).catch((error: Error) => {
      throw new Error(`step ${number}: ${error.message} in ${JSON.stringify(history)}`, {
        cause: error,
      })
    })
  }
  return model.protectedCount
}

const step = (edits: readonly Edit[], rest: Partial<Step> = {}): Step => ({
  removals: 0,
  edits,
  isKilled: false,
  days: 0,
  action: 'up',
  recreation: 'none',
  ...rest,
})
const KEEP: Edit = { place: 'config', name: 'retention.ms', value: -1 }
const COMPACT: Edit = { place: 'seed', name: 'cleanup.policy', value: 'compact' }
const LAG: Edit = { place: 'config', name: 'min.compaction.lag.ms', value: YEAR_MS }

t.test('a lag that moves from the defaults to a slow seed retains the records', (t) =>
  t.resolves(
    runHistory(t, [
      step([LAG, COMPACT]),
      step([{ ...LAG, place: 'later seed' }], { removals: 1, action: 'slowUp' }),
    ]),
  ),
)

t.test('earlier settings retain records after an interrupted start', async (t) => {
  const history = [step([KEEP]), step([COMPACT], { removals: 1, action: 'interruptedUp' })]
  t.ok((await runHistory(t, history)) > 0)
})

for (const recreation of ['reset', 'undo', 'snapshot'] as const) {
  t.test(`earlier settings retain records after a ${recreation}`, async (t) => {
    t.ok((await runHistory(t, [step([KEEP]), step([], { removals: 1, recreation })])) > 0)
  })
}

t.test('earlier settings retain the records that an undo restores after a start', async (t) => {
  const history = [step([KEEP], { recreation: 'lateUndo' }), step([], { removals: 1 })]
  t.ok((await runHistory(t, history)) > 0)
})

t.test('the settings of a start without the project file retain its records', async (t) => {
  // Retention stops at the first segment that it retains, so the records of the first step must expire.
  const history = [step([]), step([], { days: 8 }), step([], { action: 'noProject' }), step([])]
  t.ok((await runHistory(t, history)) > 0)
})

t.test('generated histories lose no record without a confirmation', async (t) => {
  const options = { numRuns: Number(PROJECT_HISTORIES), seed: Number(PROJECT_HISTORIES_SEED) }
  const histories = await fc.sample(fc.array(steps, { minLength: 4, maxLength: 6 }), {
    ...options,
    plugins: [fc.unbiased()] as never[],
  })
  let protectedCount = 0
  for (const [index, history] of histories.entries()) {
    await t.test(`history ${index} of seed ${options.seed}`, async (t) => {
      protectedCount += await runHistory(t, history)
      t.pass('no record is lost')
    })
  }
  t.ok(protectedCount > 0, `${protectedCount} records were retained only by earlier settings`)
})
