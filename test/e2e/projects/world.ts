// The model of a machine with two repositories, one of them with two worktrees. Each method runs commands, and checks them.
import assert from 'node:assert/strict'
import { existsSync, readdirSync, rmSync } from 'node:fs'
import { isDeepStrictEqual } from 'node:util'
import { startBroker } from '../../../src/index.ts'
import type { SeedDifference } from '../../../src/tools/embedded/seed/seed-comparison.ts'
import { freePort } from '../../support/ports.ts'
import { MAIN } from '../../support/samsa-command.ts'
import { until } from '../../support/until.ts'
import {
  type Branch,
  type Edit,
  filesOf,
  isFromClient,
  observe,
  query,
  type Revision,
} from './checkout.ts'
import { FILE, type Machine, OVERRIDE_FILE, otherRelease } from './machine.ts'

const CONFIRM = '--accept-data-loss'
const DAY_MS = 86_400_000

export interface Project {
  readonly name: string
  /** The port in the project file, which can be 0. */
  readonly port: number
  /** The free port that the broker has selected. */
  selectedPort: number | undefined
  /** Whether the last start with a project file had `port: 0`. */
  hadFreePort: boolean
  consoleUrl: string | undefined
  readonly files: Revision
  /** The files and the release with which the running broker started. */
  running: (Revision & { readonly main: string; isRestored?: boolean }) | undefined
  hasData: boolean
  /** The values that clients have written to `orders`, which has no retention. */
  written: string[]
  /** The values that were purged since the last clean shutdown. */
  purged: string[]
  /** Whether the broker was killed, and its records have not been checked since. */
  isKilled: boolean
  /** The month-old values in `archive`, which has the default retention. */
  archived: string[]
  /** Whether an event since the data directory's creation can have caused a difference. */
  isDisturbed: boolean
}

type Result = Awaited<ReturnType<Machine['run']>>

export class World {
  readonly projects: readonly Project[]
  readonly machine: Machine

  /** @param ports those of the repositories `a` and `b`. The worktree `w` has the files of `a`. */
  constructor(machine: Machine, [a, b]: readonly [number, number], branch: Branch) {
    this.machine = machine
    this.projects = Object.entries({ a, b, w: a }).map(([name, port]) => ({
      name,
      port,
      selectedPort: undefined,
      hadFreePort: false,
      consoleUrl: undefined,
      files: { branch, edits: new Set(), ownPort: undefined },
      running: undefined,
      hasData: false,
      written: [],
      purged: [],
      isKilled: false,
      archived: [],
      isDisturbed: false,
    }))
    for (const project of this.projects) this.#write(project)
  }

  edit(project: Project, edit: Edit): void {
    if (!project.files.edits.delete(edit)) project.files.edits.add(edit)
    project.isDisturbed = true
    this.#write(project)
  }

  /** Without data, a branch without the file is no project. */
  checkOut(project: Project, branch: Branch): void {
    if (branch === project.files.branch || (branch === 'fileless' && !project.hasData)) return
    project.files.branch = branch
    project.isDisturbed = true
    this.#write(project)
  }

  async up(project: Project, directory: string, flags = '', variables = {}): Promise<void> {
    const before = this.machine.brokerProcesses(project.name)
    const result = await this.machine.run(directory, `up --json${flags}`, variables)
    if (this.#isRefused(project, result)) {
      assert.deepEqual(this.machine.brokerProcesses(project.name), before, 'nothing is stopped')
      return
    }
    const confirmsHold = flags === ` ${CONFIRM}` && /clean-up is confirmed/.test(result.stderr)
    const isCurrent = flags !== ' --fresh' && !confirmsHold && this.#isCurrent(project)
    const { action, differences, heldTopics } = JSON.parse(result.stdout)
    assert.equal(action === 'none', isCurrent, `the action was ${action}: ${result.stderr}`)
    if (project.running && project.running.main !== this.machine.main)
      assert.match(result.stderr, /release/, 'another release is mentioned')
    if (!isCurrent) this.#started(project, flags)
    if (!project.isDisturbed)
      assert.doesNotMatch(result.stderr, /warning/, 'an unchanged project is silent')
    if (differences.length === 0) assert.doesNotMatch(result.stderr, /differs from the seed/)
    assert.equal(result.stderr.includes(CONFIRM), heldTopics.length > 0, result.stderr)
    if (project.files.branch === 'expiring' && project.archived.length > 0)
      assert.match(result.stderr, /deletes no records of .*archive.*log.retention.ms/)
    await this.#checkAddresses(project)
    if (!isCurrent && project.files.branch !== 'fileless') await this.#compare(project, differences)
  }

  async fresh(project: Project, directory: string): Promise<void> {
    if (project.files.branch !== 'fileless') await this.up(project, directory, ' --fresh')
  }

  async confirm(project: Project, directory: string): Promise<void> {
    if (project.files.branch !== 'fileless') await this.up(project, directory, ` ${CONFIRM}`)
  }

  /** Runs three commands concurrently, one of them from a shell with another state directory. */
  async parallel(project: Project, directory: string): Promise<void> {
    const results = await Promise.all([
      this.machine.run(project.name, 'up --json'),
      this.machine.run(directory, 'up --json'),
      this.machine.run(directory, 'up --json', this.#otherShell),
    ])
    const refusals = results.map((result) => this.#isRefused(project, result, true))
    assert.equal(new Set(refusals).size, 1, 'all have the same result')
    if (refusals[0]) return
    const changes = results.filter(({ stdout }) => JSON.parse(stdout).action !== 'none')
    assert.equal(changes.length, this.#isCurrent(project) ? 0 : 1, 'one command starts the broker')
    if (changes.length === 0) return
    this.#started(project, '')
    // Other projects cannot know a broker that only the other shell's state directory lists.
    if (changes[0] !== results[2]) return
    await this.down(project, directory)
  }

  async down(project: Project, directory: string, variables = {}): Promise<void> {
    const { exitCode, stderr } = await this.machine.run(directory, 'down', variables)
    assert.equal(exitCode, 0, stderr)
    project.running = undefined
  }

  downInOtherShell(project: Project, directory: string): Promise<void> {
    return this.down(project, directory, this.#otherShell)
  }

  /** Deletes the state directory, and immediately runs commands that must find the broker. */
  async loseState(project: Project, directory: string): Promise<void> {
    rmSync(this.machine.path('samsa'), { recursive: true, force: true, maxRetries: 5 })
    const { stdout } = await this.machine.run(directory, 'status --json')
    const listed = JSON.parse(stdout).brokers.map(({ pid }: { pid: number }) => pid)
    for (const pid of this.machine.brokerProcesses(project.name))
      assert.ok(listed.includes(pid), 'status lists the broker')
    await this.produce(project, directory)
    const count = this.projects.filter(({ running }) => running).length
    await until(() => this.#countRecords() >= count, 'the brokers to record themselves again')
  }

  async killBroker(project: Project): Promise<void> {
    await this.machine.killBrokers(project.name)
    project.isKilled ||= project.running !== undefined
    project.running = undefined
  }

  /** Kills `up` while its broker starts, and repeats it immediately. */
  async killUp(project: Project, directory: string): Promise<void> {
    if (this.#mayBeRefused(project) || this.#isCurrent(project)) return
    const before = this.machine.brokerProcesses(project.name)
    const command = this.machine.spawn(directory, 'up')
    const isNew = (pid: number): boolean => !before.includes(pid)
    await until(
      () => this.machine.brokerProcesses(project.name).some(isNew) || command.exitCode,
      'the new broker',
    )
    await command.kill('SIGKILL')
    project.isDisturbed = true
    const { exitCode, stderr } = await this.machine.run(directory, 'up')
    assert.equal(exitCode, 0, stderr)
    this.#started(project, '')
  }

  /** Lets the start of the new broker fail, after every check has passed. */
  async failStart(project: Project, directory: string): Promise<void> {
    if (this.#mayBeRefused(project) || this.#isCurrent(project)) return
    this.machine.write({ 'fail-start': '' })
    await this.#expectFailure(project, this.machine.run(directory, 'up'))
  }

  /** Kills a fresh start between the two seeds of `orders`. */
  async interrupt(project: Project, directory: string): Promise<void> {
    if (this.#rivalOf(project) !== undefined || project.files.branch === 'fileless') return
    rmSync(this.machine.path('interrupted'), { force: true })
    const result = this.machine.run(directory, 'up --fresh', { INTERRUPT_AT: 'between-0' })
    await this.#expectFailure(project, result)
    if (!project.hasData) Object.assign(project, { hasData: true, isDisturbed: true })
  }

  /** Installs the other release, or this one again. */
  upgrade(project: Project, directory: string): Promise<void> {
    this.machine.main = this.machine.main === MAIN ? otherRelease() : MAIN
    return this.up(project, directory)
  }

  /** Gives a checkout its own fixed port. */
  async override(project: Project, directory: string): Promise<void> {
    project.files.ownPort = await freePort()
    this.machine.write({ [`${project.name}/${OVERRIDE_FILE}`]: `port: ${project.files.ownPort}` })
    await this.up(project, directory)
  }

  async waitEightDays(): Promise<void> {
    for (const project of this.projects) {
      if (project.running) await this.down(project, project.name)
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
    const override = this.machine.path(`${project.name}/${OVERRIDE_FILE}`)
    const isIgnored = project.files.branch === 'fileless' && project.files.ownPort !== undefined
    const warning = `samsa: warning: ignored ${override}, because there is no ${FILE} beside it\n`
    assert.deepEqual([exitCode, stderr], [0, isIgnored ? warning : ''])
    project.written.push(value)
    await this.#query(project, `produce of-the-application ${value}`)
  }

  /** Writes a record that is a month old. */
  async archive(project: Project): Promise<void> {
    if (project.running?.branch !== 'keeping') return
    const value = `old-${project.archived.length}`
    const timestamp = Date.now() + (this.machine.days - 30) * DAY_MS
    // A confirmed deletion may not have happened before retention was turned off again.
    if (project.archived.length === 0) await this.#deleteArchive(project)
    this.machine.write({ 'old.jsonl': JSON.stringify({ value, timestamp }) })
    const line = `import archive old.jsonl -b ${this.#portOf(project)}`
    const { exitCode, stderr } = await this.machine.run('', line)
    assert.equal(exitCode, 0, stderr)
    project.archived.push(value)
  }

  async purge(project: Project, directory: string): Promise<void> {
    const { exitCode, stderr } = await this.machine.run(directory, 'topics purge orders')
    assert.equal(exitCode, project.running ? 0 : 1, stderr)
    if (!project.running) return
    project.purged.push(...project.written)
    Object.assign(project, { written: [], isDisturbed: true })
    assert.doesNotMatch(stderr, /localhost/, 'the guard is silent')
  }

  /** Runs every command of the control API, in a shell that has the variables of another project. */
  async control(project: Project, directory: string): Promise<void> {
    const other = this.projects.find((each) => each !== project && each.running)
    const variables = other ? await this.#variablesOf(other) : {}
    const run = async (line: string, expected = 0, output = /^/): Promise<string> => {
      const { exitCode, stdout, stderr } = await this.machine.run(directory, line, variables)
      assert.equal(exitCode, expected, `${line}: ${stderr}`)
      assert.match(stdout + stderr, output, line)
      return stdout
    }
    const seed = `seed ${this.machine.path('added.yaml')}`
    const fault = 'faults add error:Produce:NOT_LEADER_OR_FOLLOWER,topic=none'
    this.machine.write({ 'added.yaml': 'topics: { added: { records: [{ value: x }] } }' })
    if (project.running === undefined) {
      for (const line of ['reset', seed, fault, 'snapshot', 'restart', 'env']) await run(line, 1)
      return
    }
    await Promise.all([
      ...['health', 'wait ready', 'wait messages between', 'metrics', 'journal', 'clock'].map(
        (line) => run(line),
      ),
      run('clock advance 1s', 1, /not virtual/),
      run('cluster', 1, /standalone/),
      run('advertise none'),
    ])
    await run(fault)
    await run('faults', 0, /NOT_LEADER_OR_FOLLOWER/)
    await run('faults clear')
    const { id } = JSON.parse(await run('snapshot --json'))
    await run('reset')
    assert.doesNotMatch(await run('topics'), /of-the-application/)
    await run(seed)
    await run(`snapshot restore ${id}`)
    await run('restart')
    project.purged = []
  }

  /** Gives the remembered port of a stopped broker to another one, which no command may reach. */
  async losePort(project: Project, directory: string): Promise<void> {
    const { selectedPort: port, files } = project
    if (port === undefined || this.#portFor(project, files) !== 0) return
    await this.down(project, directory)
    await using other = await startBroker({ port, seed: { topics: { orders: {} } } })
    for (const line of ['produce orders x', 'topics', 'reset', 'env'])
      assert.equal((await this.machine.run(directory, line)).exitCode, 1, line)
    const { stderr } = await this.machine.run(directory, 'up')
    assert.match(stderr, new RegExp(`its earlier port ${port} is in use.*samsa env`))
    assert.equal(other.journal.entries().length, 0)
    this.#started(project, '')
    project.selectedPort = undefined
  }

  /** Checks that exactly the expected brokers run, and that they have every record. */
  async checkPromises(): Promise<void> {
    for (const project of this.projects) {
      const { name, running, written, archived } = project
      const count = this.machine.brokerProcesses(name).length
      assert.equal(count, running ? 1 : 0, `${name} has ${count} running brokers`)
      if (!running) continue
      await this.#checkAddresses(project)
      const values = (await this.#valuesOf(project, 'orders')).filter(isFromClient)
      // As on Apache Kafka, a kill before the next checkpoint restores purged records.
      if (project.isKilled && values.length > written.length)
        written.unshift(...project.purged.splice(written.length - values.length))
      project.isKilled = false
      assert.deepEqual(values, written)
      if (archived.length > 0) assert.deepEqual(await this.#valuesOf(project, 'archive'), archived)
    }
  }

  async #variablesOf({ name }: Project): Promise<Record<string, string>> {
    return JSON.parse((await this.machine.run(name, 'env --json')).stdout)
  }

  /** Checks that the free ports are those of the project's earlier starts. */
  async #checkAddresses(project: Project): Promise<void> {
    if (this.#portFor(project, project.running!) !== 0) return
    const [variables, { stdout: url }] = await Promise.all([
      this.#variablesOf(project),
      this.machine.run(project.name, 'console --no-browser'),
    ])
    const port = Number(variables.KAFKA_BOOTSTRAP_SERVERS!.split(':')[1])
    project.selectedPort ??= port
    project.consoleUrl ??= url
    assert.deepEqual([port, url], [project.selectedPort, project.consoleUrl], 'the addresses stay')
  }

  get #otherShell(): Record<string, string> {
    return { XDG_STATE_HOME: this.machine.path('other-shell') }
  }

  #portOf(project: Project): number {
    return this.#portFor(project, project.running ?? project.files) || project.selectedPort!
  }

  #portFor({ port, hadFreePort }: Project, { branch, ownPort }: Revision): number {
    if (branch !== 'fileless') return ownPort ?? port
    return hadFreePort ? 0 : this.machine.defaultPort!
  }

  /** Only the machine's processes can reach the port that stands in for 9092. */
  async #query(project: Project, line: string) {
    const port = this.#portOf(project)
    if (port !== this.machine.defaultPort) return query(port, line)
    return JSON.parse((await this.machine.run('', `${line} -b 9092 --json`)).stdout)
  }

  async #valuesOf(project: Project, topic: string): Promise<string[]> {
    const { records } = await this.#query(project, `records ${topic}`)
    return records.map(({ value }: { value: string }) => value)
  }

  #countRecords(): number {
    const parent = this.machine.path('samsa')
    const names = existsSync(parent) ? readdirSync(parent) : []
    return names.filter((name) => existsSync(`${parent}/${name}/state.json`)).length
  }

  async #deleteArchive(project: Project): Promise<void> {
    const { topics } = await query(this.#portOf(project), 'topics')
    if (topics.some(({ name }: { name: string }) => name === 'archive'))
      await query(this.#portOf(project), 'topics delete archive')
  }

  #write({ name, port, files }: Project): void {
    this.machine.write(filesOf(name, port, files))
    if (files.branch === 'fileless') rmSync(this.machine.path(`${name}/${FILE}`))
  }

  #isCurrent({ running, files }: Project): boolean {
    // Without the project file, the other files have no effect.
    const ignored = files.branch === 'fileless' && {
      edits: running?.edits,
      ownPort: running?.ownPort,
    }
    return isDeepStrictEqual(running, { ...files, ...ignored, main: this.machine.main })
  }

  #started(project: Project, flags: string): void {
    project.running = { ...structuredClone(project.files), main: this.machine.main }
    project.hasData = true
    project.hadFreePort = this.#portFor(project, project.files) === 0
    if (!project.isKilled || flags === ' --fresh') project.purged = []
    if (flags === ' --fresh')
      Object.assign(project, { written: [], archived: [], isDisturbed: false })
    else if (flags !== '' && project.files.branch !== 'keeping') project.archived = []
  }

  async #expectFailure(project: Project, result: Promise<Result>): Promise<void> {
    const { exitCode, stderr } = await result
    assert.equal(exitCode, 1, stderr)
    if (project.running)
      Object.assign(project.running, { isRestored: true, main: this.machine.main })
  }

  #mayBeRefused(project: Project): boolean {
    return this.#rivalOf(project) !== undefined
  }

  /** Checks that `up` has refused if it must, and only if it may. */
  #isRefused(project: Project, result: Result, isAnyShell = false): boolean {
    const { exitCode, stderr } = result
    const mentions = (...texts: string[]): true => {
      assert.equal(exitCode, 1, `up must refuse, and mention ${texts}`)
      for (const text of texts) assert.ok(stderr.includes(text), `${text} is missing: ${stderr}`)
      return true
    }
    const rival = this.#rivalOf(project)
    if (rival !== undefined) {
      if (project.files.branch === 'fileless') return mentions('in use')
      const owner = isAnyShell
        ? 'in use'
        : `in use by the project in ${this.machine.path(rival.name)}`
      return mentions(owner, '  port: 0')
    }
    assert.equal(exitCode, 0, stderr)
    return false
  }

  #rivalOf(project: Project): Project | undefined {
    return this.projects.find(
      (each) =>
        each !== project &&
        each.running &&
        this.#portOf(each) === this.#portFor(project, project.files),
    )
  }

  async #hasDeletedRecords(project: Project, topic: string): Promise<boolean> {
    const described = await this.#query(project, `topics describe ${topic}`).catch(() => undefined)
    const partitions: { logStartOffset: number }[] = described?.partitions ?? []
    return partitions.some(({ logStartOffset }) => logStartOffset > 0)
  }

  async #compare(project: Project, reported: readonly SeedDifference[]): Promise<void> {
    await using fresh = await startBroker({ project: this.machine.path(`${project.name}/${FILE}`) })
    const actual = await observe(this.#portOf(project))
    const expected = await observe(Number(fresh.bootstrapServers.split(':')[1]))
    const differs = (key: string) => !isDeepStrictEqual(actual[key], expected[key])
    for (const key of Object.keys({ ...actual, ...expected }).filter(differs)) {
      if (reported.some(({ name }) => name === key)) continue
      const message = `${key} differs silently: ${JSON.stringify([actual[key], expected[key]])}`
      // A purge or the retention explains other records, but nothing else.
      assert.ok(await this.#hasDeletedRecords(project, key), message)
      const withoutRecords = (topic: unknown) => ({ ...(topic as object), values: [] })
      assert.deepEqual(withoutRecords(actual[key]), withoutRecords(expected[key]), message)
    }
    for (const each of reported) {
      assert.ok(differs(each.name), `false report: ${each.name} ${each.text}`)
    }
  }
}
