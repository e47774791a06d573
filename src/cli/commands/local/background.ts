import { currentDirectory } from '../../../env/disk/absolute-path.js'
import { NodeDisk } from '../../../env/disk/node-disk.js'
import { pause, systemClock } from '../../../env/time/clock.js'
import type { CommandContext, CommandForm, CommandOutput } from '../../context/command.js'
import { BrokerRecord } from '../../discovery/broker-record.js'
import { findProjectBroker } from '../../discovery/local-brokers.js'
import { projectDirectory, projectPort } from '../../discovery/project-discovery.js'
import { otherProjectOf } from '../../discovery/target.js'
import type { Environment } from '../../parsing/environment.js'
import { UsageError } from '../../parsing/usage.js'
import { cell, table, timeText } from '../../terminal/table.js'

const FOLLOW_POLL_MS = 200
const READ_BYTES = 64 * 1024

export const backgroundCommands: readonly CommandForm[] = [
  {
    words: 'up',
    help: "Run this project's broker in the background, or restart it if its files have changed. The project file can be in a parent directory.",
    options: { fresh: { help: 'Rename the data directory, and start with only the seed' } },
    run: async (call) => (await import('./up.js')).up(call),
  },
  { words: 'down', help: "Stop this project's background broker, and keep its data", run: down },
  {
    words: 'status',
    help: 'List background brokers, and their differences from their project files',
    run: status,
  },
  {
    words: 'stop',
    args: ['[PORT]'],
    help: 'Stop a background broker',
    run: async (call) => {
      const broker = await selectBroker(call)
      const { addresses, workingDirectory } = broker.state
      const other = call.args.length === 0 ? otherProjectOf(broker) : undefined
      if (other !== undefined) {
        throw new Error(
          `this project has no background broker, and ${addresses} belongs to the project in ${other}.\nTo stop that broker, run: samsa stop ${broker.clientPorts[0]}`,
        )
      }
      const isRunning = await broker.stop()
      const text = isRunning
        ? `stopped ${cell(addresses)}`
        : `${cell(addresses)} had already exited`
      const json = { addresses, wasRunning: isRunning, workingDirectory }
      if (workingDirectory === undefined) return { json, lines: [text] }
      const origin = `started in ${cell(workingDirectory)}`
      const mayBeMistake = call.args.length === 0 && workingDirectory !== currentDirectory()
      if (mayBeMistake && !call.isTerminal) call.notify(`that broker was ${origin}`)
      return { json, lines: [text], terminalLines: [`${text} (${origin})`] }
    },
  },
  {
    words: 'logs',
    args: ['[PORT]'],
    help: 'Print the log of a background broker',
    options: {
      follow: { short: 'f', help: 'Print new lines until the broker exits or Ctrl-C is pressed' },
    },
    run: async (call) => {
      const broker = await selectBroker(call)
      const other = call.args.length === 0 ? otherProjectOf(broker) : undefined
      if (other !== undefined) call.notify(`this log belongs to the project in ${other}`)
      const log = new LogReader(broker.logFile, call.print)
      log.read()
      while (call.has('follow') && (await broker.isRunning())) {
        await pause(systemClock, FOLLOW_POLL_MS)
        log.read()
      }
      return { json: undefined, lines: log.rest }
    },
  },
]

const backgroundBrokers = (environment: Environment): readonly BrokerRecord[] =>
  BrokerRecord.all(environment).filter(({ state }) => state.isBackground)

async function status({ environment, notify }: CommandContext): Promise<CommandOutput> {
  const { changedFiles, describeChanges } = await import('../../discovery/project-changes.js')
  const brokers = []
  for (const record of BrokerRecord.all(environment)) {
    // The output must not contain tokens.
    const { consoleUrl, controlToken, project, isBackground, isLoginRestricted, ...state } =
      record.state
    const isRunning = await record.isRunning()
    for (const text of isRunning ? describeChanges(record.state) : []) {
      notify(`${project?.directory ?? state.addresses}: ${text}`)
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

async function down({ environment }: CommandContext): Promise<CommandOutput> {
  const directory = projectDirectory()
  const broker = await findProjectBroker(directory, environment)
  if (broker === undefined) {
    const crashed = backgroundBrokers(environment).filter(
      ({ state }) => state.project?.directory === directory,
    )
    for (const each of crashed) await each.stop()
    return { json: { wasRunning: false }, lines: [`no broker is running for ${cell(directory)}`] }
  }
  const { addresses, isBackground, pid } = broker.state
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
 * enclosing project, and one on the port of this directory's project.
 *
 * @throws UsageError if several brokers match
 */
async function selectBroker({ args: [port], environment }: CommandContext): Promise<BrokerRecord> {
  const all = backgroundBrokers(environment)
  let matching = all.filter((each) => port === undefined || each.clientPorts.includes(Number(port)))
  const preferences: ((record: BrokerRecord) => boolean | Promise<boolean>)[] = [
    (each) => port !== undefined || otherProjectOf(each) === undefined,
    (each) => each.isRunning(),
    ({ state }) => state.workingDirectory === currentDirectory(),
    ({ state }) => state.project?.directory === projectDirectory(),
    async ({ clientPorts }) => clientPorts[0] === (await projectPort()),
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

  constructor(
    private readonly path: string,
    private readonly print: (line: string) => void,
  ) {}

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
