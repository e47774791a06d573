// Checks the target of a command for every combination of project, alias and running brokers.
import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { NodeDisk } from '../../../../../src/env/disk/node-disk.ts'
import type { BrokerState } from '../../../../../src/tools/cli/discovery/broker-record.ts'
import { writeMarker } from '../../../../../src/tools/cli/discovery/data-directory.ts'
import { chooseTarget } from '../../../../../src/tools/cli/discovery/target.ts'
import { directoryWith } from '../../../../support/files.ts'

const FACTS = {
  place: ['root', 'subdirectory'],
  file: ['fixed port', 'free port', 'invalid', 'missing'],
  own: ['none', 'from file', 'with flags', 'without file'],
  atFilePort: ['none', 'in memory', 'other project'],
  alias: ['none', 'unknown broker', 'other project', 'invalid'],
  startedHere: ['none', 'default port', 'with project', 'for a test'],
  otherFile: ['none', 'running'],
} as const

type Fact = keyof typeof FACTS
type Situation = { readonly [Name in Fact]: (typeof FACTS)[Name][number] }
type Pattern = { readonly [Name in Fact]?: readonly Situation[Name][] }

const ADDRESSES = {
  own: 'localhost:9001',
  filePort: 'localhost:9002',
  alias: 'localhost:9003',
  startedHere: 'localhost:9004',
  otherFile: 'localhost:9005',
  default: 'localhost:9092',
}
const RUNNING = ['from file', 'with flags', 'without file'] as const

/** The first row that matches applies. None depends on the place, the alias or an unrelated broker. */
const EXPECTED: readonly (readonly [Pattern, string])[] = [
  [{ own: RUNNING }, ADDRESSES.own],
  [{ file: ['missing'] }, ADDRESSES.default],
  [{ file: ['fixed port'] }, ADDRESSES.filePort],
  [{ file: ['free port'] }, 'NoBrokerError'],
  [{ file: ['invalid'] }, 'TypeError'],
]

const FACT_NAMES = Object.keys(FACTS) as Fact[]

function allSituations(): Situation[] {
  let situations: object[] = [{}]
  for (const name of FACT_NAMES) {
    situations = situations.flatMap((each) =>
      FACTS[name].map((value) => ({ ...each, [name]: value })),
    )
  }
  return situations as Situation[]
}

function expectedIn(situation: Situation): string {
  const matches = (pattern: Pattern): boolean =>
    FACT_NAMES.every((name) => pattern[name]?.some((each) => each === situation[name]) ?? true)
  return EXPECTED.find(([pattern]) => matches(pattern))![1]
}

const BROKERS = ['own', 'filePort', 'alias', 'startedHere', 'otherFile'] as const
type Brokers = Partial<Record<(typeof BROKERS)[number], Partial<BrokerState>>>

/** A repository and a state directory. A broker runs if its locked directory has a record. */
class Machine {
  readonly root: string
  readonly environment: Record<string, string>
  private readonly home: string

  private constructor(home: string) {
    this.home = home
    this.root = join(home, 'project')
    this.environment = { XDG_STATE_HOME: home, XDG_CONFIG_HOME: home, TMPDIR: home }
  }

  static async create(t: Test): Promise<Machine> {
    const previous = process.cwd()
    const machine = new Machine(realpathSync(directoryWith(t, {})))
    t.teardown(() => process.chdir(previous))
    for (const name of ['.git', 'src', 'samsa-data']) {
      mkdirSync(join(machine.root, name), { recursive: true })
    }
    writeMarker(join(machine.root, 'samsa-data'), { file: null })
    for (const name of BROKERS) {
      const directory = join(machine.home, 'samsa', name)
      mkdirSync(directory, { recursive: true })
      const lock = await new NodeDisk().lock(directory)
      t.teardown(() => lock.release())
    }
    return machine
  }

  arrange(situation: Situation): void {
    const { place, file, alias } = situation
    const here = place === 'subdirectory' ? join(this.root, 'src') : this.root
    process.chdir(here)
    const port = { 'fixed port': '9002', 'free port': '0', invalid: 'x', missing: undefined }[file]
    const project = port && `port: ${port}\n`
    this.#set('project/samsa.config.yaml', project)
    const aliases = `default=${alias === 'invalid' ? 'http://x' : ADDRESSES.alias}`
    this.#set('samsa/brokers.properties', alias === 'none' ? undefined : aliases)
    const brokers = this.#brokersOf(situation, here)
    for (const name of BROKERS) {
      const defaults = {
        isBackground: true,
        addresses: ADDRESSES[name],
        directories: null,
        workingDirectory: this.home,
        startedMs: 0,
      }
      const state = brokers[name] && JSON.stringify({ ...defaults, ...brokers[name] })
      this.#set(`samsa/${name}/state.json`, state)
    }
  }

  #brokersOf(situation: Situation, here: string): Brokers {
    const { own, atFilePort, alias, startedHere, otherFile } = situation
    const of = (directory: string, name?: string, hasFlags = false): Partial<BrokerState> => ({
      project: { directory, file: name && join(directory, name), digests: {}, hasFlags },
    })
    const other = of(join(this.home, 'other'), 'samsa.config.yaml')
    const brokers: Brokers = {}
    if (own === 'without file') brokers.own = of(this.root)
    else if (own !== 'none') brokers.own = of(this.root, 'samsa.config.yaml', own === 'with flags')
    if (atFilePort !== 'none') brokers.filePort = atFilePort === 'in memory' ? {} : other
    if (alias === 'other project') brokers.alias = other
    const local = { workingDirectory: here }
    if (startedHere === 'default port')
      brokers.startedHere = { ...local, addresses: ADDRESSES.default }
    if (startedHere === 'with project') brokers.startedHere = { ...local, ...other }
    if (startedHere === 'for a test') brokers.startedHere = local
    if (otherFile === 'running') brokers.otherFile = of(this.root, 'other.yaml')
    return brokers
  }

  #set(name: string, content: string | undefined): void {
    if (content === undefined) rmSync(join(this.home, name), { force: true })
    else writeFileSync(join(this.home, name), content)
  }
}

t.test('a command without an address has the same target everywhere in a project', async (t) => {
  const machine = await Machine.create(t)
  const wrong: object[] = []
  for (const situation of allSituations()) {
    machine.arrange(situation)
    const actual = await chooseTarget(undefined, machine.environment).then(
      ({ bootstrap }) => bootstrap,
      (error: Error) => error.constructor.name,
    )
    const expected = expectedIn(situation)
    if (actual !== expected) wrong.push({ ...situation, actual, expected })
  }
  t.strictSame(wrong.slice(0, 5), [])
})

t.test("an option or the variable comes before the project's broker", async (t) => {
  const machine = await Machine.create(t)
  machine.arrange({ ...allSituations()[0]!, own: 'from file', alias: 'other project' })
  const choose = async (given: string | undefined, variable?: string) => {
    const environment = { ...machine.environment, SAMSA_BOOTSTRAP: variable }
    const { bootstrap, isExplicit, broker, isReached } = await chooseTarget(given, environment)
    return [bootstrap, isExplicit, broker?.state.addresses, isReached]
  }
  t.strictSame(await choose(undefined), [ADDRESSES.own, false, ADDRESSES.own, true])
  t.strictSame(await choose('default', 'b:2'), [ADDRESSES.alias, true, ADDRESSES.alias, true])
  t.strictSame(await choose(undefined, 'b:9001'), ['b:9001', true, undefined, false])
  t.strictSame(await choose('b:1,9001'), ['b:1,9001', true, ADDRESSES.own, true])
})
