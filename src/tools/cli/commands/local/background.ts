import { currentDirectory } from '../../../../env/disk/absolute-path.ts'
import { NodeDisk } from '../../../../env/disk/node-disk.ts'
import { pause, systemClock } from '../../../../env/time/clock.ts'
import { withAdvice } from '../../../../util/error-message.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import {
  type BrokerRecord,
  dataDirectoriesOf,
  localAddressOf,
} from '../../discovery/broker-record.ts'
import {
  findProjectBroker,
  listBrokers,
  runningBrokers,
  waitForStartingBrokers,
} from '../../discovery/local-brokers.ts'
import { belongsTo, otherOwnerOf, ownerOf } from '../../discovery/ownership.ts'
import {
  currentProject,
  describeIgnoredFiles,
  findProject,
  type LocalProject,
  possibleDataDirectories,
  projectPort,
} from '../../discovery/project-discovery.ts'
import { withProjectLock } from '../../discovery/project-lock.ts'
import type { Environment } from '../../parsing/environment.ts'
import { UsageError } from '../../parsing/usage.ts'
import { cell, table, timeText } from '../../terminal/table.ts'
import { requireNoUnknownBroker } from './unknown-broker.ts'

const FOLLOW_POLL_MS = 200
const READ_BYTES = 64 * 1024

export const backgroundCommands: readonly CommandForm[] = [
  withOptions({
    words: 'up',
    help: "Run this project's broker in the background, or restart it if its files, SAMSA_PROFILE or the release of samsa have changed. The project file can be in a parent directory. Without one, the broker has the defaults of samsa start. A topic that gets a stricter retention or cleanup policy keeps its records until you confirm that.",
    options: {
      fresh: { help: 'Rename the data directory, and start with only the seed' },
      'accept-data-loss': {
        help: 'Let a stricter retention or cleanup policy delete records',
      },
    },
    hints: {
      '-d, --detach, --background, --wait':
        'samsa up always starts the broker in the background, and waits until it is ready',
      '--force-recreate, -V, --renew-anon-volumes':
        'to start with only the seed, run samsa up --fresh',
      '-p, --port, --set, --seed, --brokers, --schema-registry, --docker-port, --profile, --data-dir':
        'samsa up reads its options from samsa.config.yaml and samsa.config.override.yaml',
    },
    run: (call) => inTurn(call, async (project) => (await import('./up/up.ts')).up(call, project)),
  }),
  {
    words: 'down',
    help: "Stop this project's background broker, and keep its data",
    hints: { '-v, --volumes': 'to start again with only the seed, run samsa up --fresh' },
    run: (call) => inTurn(call, (project) => down(call, project)),
  },
  {
    words: 'status',
    help: 'List background brokers, and their differences from their project files',
    run: status,
  },
  {
    words: 'stop',
    args: ['[PORT]'],
    help: 'Stop a background broker',
    run: (call) => (currentDirectory() ? inTurn(call, () => stop(call)) : stop(call)),
  },
  withOptions({
    words: 'logs',
    args: ['[PORT]'],
    help: 'Print the log of a background broker',
    options: {
      follow: { short: 'f', help: 'Print new lines until the broker exits or Ctrl-C is pressed' },
    },
    run: async (call) => {
      const broker = await selectBroker(call)
      const other = call.args.length === 0 ? otherOwnerOf(broker.state) : undefined
      if (other !== undefined) call.notify(`this log belongs to ${other.text}`)
      if (new NodeDisk().stat(broker.logFile) === undefined)
        call.notify(`${broker.logFile} was deleted. A restart of the broker creates a new log`)
      const log = new LogReader(broker.logFile, call.print)
      log.read()
      while (call.has('follow') && (await broker.isRunning())) {
        await pause(systemClock, FOLLOW_POLL_MS)
        log.read()
      }
      return { json: undefined, lines: log.rest }
    },
  }),
]

const backgroundBrokers = async (environment: Environment): Promise<readonly BrokerRecord[]> =>
  (await listBrokers(environment)).filter(({ state }) => state.isBackground)

/** Runs a command that starts or stops the project's broker, after the commands that were earlier. */
function inTurn(
  { notify, environment }: CommandContext,
  command: (project: LocalProject) => Promise<CommandOutput>,
): Promise<CommandOutput> {
  for (const sentence of describeIgnoredFiles()) notify(`warning: ${sentence}`)
  const project = currentProject()
  return withProjectLock(project, async () => {
    await waitForStartingBrokers(environment)
    return command(project)
  })
}

async function stop(call: CommandContext): Promise<CommandOutput> {
  const broker = await selectBroker(call)
  const { addresses, workingDirectory } = broker.state
  const other = call.args.length === 0 ? otherOwnerOf(broker.state) : undefined
  if (other !== undefined) {
    throw withAdvice(
      new Error(
        `this project has no background broker, and ${addresses} belongs to ${other.text}.`,
      ),
      `To stop that broker, run: samsa stop ${broker.clientPorts[0]}`,
    )
  }
  const isRunning = await broker.stop()
  const text = isRunning ? `stopped ${cell(addresses)}` : `${cell(addresses)} had already exited`
  const json = { addresses, wasRunning: isRunning, workingDirectory }
  if (workingDirectory === undefined) return { json, lines: [text] }
  const origin = `started in ${cell(workingDirectory)}`
  const mayBeMistake = call.args.length === 0 && workingDirectory !== currentDirectory()
  if (mayBeMistake && !call.isTerminal) call.notify(`that broker was ${origin}`)
  return { json, lines: [text], terminalLines: [`${text} (${origin})`] }
}

async function status({ environment, notify }: CommandContext): Promise<CommandOutput> {
  const { changedFiles, describeChanges, describeExposure } = await import(
    '../../discovery/project-changes.ts'
  )
  for (const sentence of describeIgnoredFiles()) notify(`warning: ${sentence}`)
  const here = findProject()
  const list = () => listBrokers(environment)
  const brokers = []
  for (const record of await (here ? withProjectLock(here, list) : list())) {
    // The output must not contain tokens or passwords.
    const {
      consoleUrl,
      controlToken,
      hasControlPort,
      isForTests,
      variables,
      project,
      isBackground,
      isLoginRestricted,
      isStale,
      ...state
    } = record.state
    const isRunning = await record.isRunning()
    const exposure = describeExposure(record.state.exposure) ?? []
    for (const text of isRunning ? describeChanges(record.state).concat(exposure) : []) {
      notify(`${(project && ownerOf(record.state)?.path) ?? state.addresses}: ${text}`)
    }
    if (!isBackground) continue
    brokers.push({
      ...state,
      projectFile: project?.file ?? null,
      changedFiles: project === undefined ? [] : changedFiles(project),
      isRunning,
      logFile: record.logFile,
    })
  }
  const rows = brokers.map((each) => [
    each.addresses,
    each.isRunning ? 'running' : 'exited',
    each.pid,
    timeText(each.startedMs),
    each.directories?.join(', ') ?? 'in memory',
  ])
  const names = ['ADDRESS', 'STATE', 'PROCESS', 'STARTED', 'DATA']
  return { json: { brokers }, lines: table(names, rows) }
}

async function down(call: CommandContext, project: LocalProject): Promise<CommandOutput> {
  const { environment } = call
  const startedHere = await runningBrokers(
    environment,
    ({ state }) => state.project?.directory === project.directory,
  )
  // The broker of `--project` stands in for the project's if it has that data.
  const possibleData = await possibleDataDirectories(project)
  const fallback = startedHere.findLast(({ state }) =>
    dataDirectoriesOf(state).some((data) => possibleData.includes(data)),
  )
  const broker = (await findProjectBroker(project, environment)) ?? fallback
  if (broker === undefined) {
    for (const each of await backgroundBrokers(environment)) {
      if (belongsTo(each.state, project)) await each.stop()
    }
    for (const data of possibleData) {
      await requireNoUnknownBroker(data, environment)
    }
    for (const { state } of startedHere)
      call.notify(
        `the broker at ${state.addresses} keeps running, because it belongs to ${ownerOf(state)!.text}`,
      )
    const lines = [`no broker is running for ${cell(project.directory)}`]
    return { json: { wasRunning: false }, lines }
  }
  const addresses = localAddressOf(broker.state)
  const { isBackground, pid } = broker.state
  if (!isBackground) {
    throw new Error(
      `this project's broker at ${addresses} runs in the foreground (process ${pid}). Stop it there`,
    )
  }
  return {
    json: { addresses, wasRunning: await broker.stop() },
    lines: [`stopped ${cell(addresses)}`],
  }
}

/**
 * Prefers a broker of no other project, then a running one, one that was started in this directory, one of the
 * enclosing project, one of another file beside that project's, and one on the port of this directory's project.
 *
 * @throws UsageError if several brokers match
 */
async function selectBroker({ args: [port], environment }: CommandContext): Promise<BrokerRecord> {
  const all = await backgroundBrokers(environment)
  let matching = all.filter((each) => port === undefined || each.clientPorts.includes(Number(port)))
  const isOfProjectDirectory = ({ state }: BrokerRecord): boolean =>
    state.project?.directory === currentProject().directory
  const preferences: ((record: BrokerRecord) => boolean | Promise<boolean>)[] = [
    (each) =>
      port !== undefined || otherOwnerOf(each.state) === undefined || isOfProjectDirectory(each),
    (each) => each.isRunning(),
    ({ state }) => state.workingDirectory === currentDirectory(),
    ({ state }) => belongsTo(state, currentProject()),
    isOfProjectDirectory,
    async ({ clientPorts }) => clientPorts[0] === (await projectPort(currentProject())),
  ]
  for (const isPreferred of preferences) {
    if (matching.length <= 1) break
    const results = await Promise.all(matching.map(isPreferred))
    if (results.includes(true)) matching = matching.filter((_, index) => results[index])
  }
  if (matching.length === 1) return matching[0]!
  const known = all.map(({ state }) => state.addresses.split(',')[0]).join(', ')
  if (all.length === 0) throw new Error('no broker is running in the background')
  if (matching.length === 0)
    throw new Error(`no background broker uses port ${port}; found ${known}`)
  throw new UsageError(`several brokers are running; specify a port: ${known}`)
}

/** Prints a growing file line by line. */
class LogReader {
  #position = 0
  #partial = ''
  private readonly path: string
  private readonly print: (line: string) => void

  constructor(path: string, print: (line: string) => void) {
    this.path = path
    this.print = print
  }

  read(): void {
    const disk = new NodeDisk()
    if (disk.stat(this.path) === undefined) return
    const file = disk.open(this.path)
    try {
      const buffer = Buffer.alloc(READ_BYTES)
      for (;;) {
        const count = file.readSync(buffer, 0, READ_BYTES, this.#position)
        if (count === 0) return
        this.#position += count
        const lines = (this.#partial + buffer.toString('latin1', 0, count)).split('\n')
        this.#partial = lines.pop()!
        for (const line of lines) this.print(Buffer.from(line, 'latin1').toString('utf8'))
      }
    } finally {
      file.close()
    }
  }

  /** The incomplete last line, if any. */
  get rest(): readonly string[] {
    return this.#partial === '' ? [] : [Buffer.from(this.#partial, 'latin1').toString('utf8')]
  }
}
