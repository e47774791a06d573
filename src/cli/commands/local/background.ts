import { currentDirectory } from '../../../env/disk/absolute-path.js'
import { NodeDisk } from '../../../env/disk/node-disk.js'
import { parseAddress } from '../../../env/net/address-text.js'
import { isAlive } from '../../../env/process/processes.js'
import { pause, systemClock } from '../../../env/time/clock.js'
import type { CommandContext, CommandForm } from '../../context/command.js'
import { BackgroundBroker } from '../../discovery/background-broker.js'
import { removeStaleLogin } from '../../discovery/login-discovery.js'
import { projectPort } from '../../discovery/project-discovery.js'
import { UsageError } from '../../parsing/usage.js'
import { cell, table, timeText } from '../../terminal/table.js'

const STOP_TIMEOUT_MS = 60_000
const POLL_MS = 20
const FOLLOW_POLL_MS = 200
const READ_BYTES = 64 * 1024

export const backgroundCommands: readonly CommandForm[] = [
  {
    words: 'status',
    help: 'List background brokers',
    run: async ({ environment }) => {
      const all = BackgroundBroker.all(new NodeDisk(), environment)
      const brokers = await Promise.all(
        all.map(async (each) => ({
          ...each.state!,
          isRunning: await each.isRunning(),
          logFile: each.logFile,
        })),
      )
      const rows = brokers.map((each) => [
        each.addresses,
        each.isRunning ? 'running' : 'exited',
        each.pid,
        timeText(each.startedMs),
        each.directories?.join(', ') ?? 'in memory',
      ])
      const names = ['ADDRESS', 'STATE', 'PROCESS', 'STARTED', 'DATA']
      return { json: { brokers }, lines: table(names, rows) }
    },
  },
  {
    words: 'stop',
    args: ['[PORT]'],
    help: 'Stop a background broker',
    run: async (call) => {
      const broker = await selectBroker(call)
      const { pid, addresses, workingDirectory } = broker.state!
      const deadlineMs = systemClock.monotonicMs() + STOP_TIMEOUT_MS
      const isRunning = await broker.isRunning()
      if (isRunning) broker.requestStop()
      while ((await broker.isRunning()) || (isRunning && isAlive(pid))) {
        if (systemClock.monotonicMs() > deadlineMs)
          throw new Error(`process ${pid} did not exit within ${STOP_TIMEOUT_MS} ms`)
        await pause(systemClock, POLL_MS)
      }
      broker.remove()
      for (const { port } of addresses.split(',').map(parseAddress)) {
        await removeStaleLogin(port, call.environment)
      }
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

/**
 * Prefers a running broker to those that have exited, then the one that was started in this directory,
 * and then the one on the port of this directory's project.
 *
 * @throws UsageError if several brokers match
 */
async function selectBroker({
  args: [port],
  environment,
}: CommandContext): Promise<BackgroundBroker> {
  const all = BackgroundBroker.all(new NodeDisk(), environment)
  const addressesOf = (each: BackgroundBroker) => each.state!.addresses.split(',')
  const matching = all.filter(
    (each) => port === undefined || addressesOf(each).some((text) => text.endsWith(`:${port}`)),
  )
  if (matching.length === 1) return matching[0]!
  const running: BackgroundBroker[] = []
  for (const each of matching) if (await each.isRunning()) running.push(each)
  if (running.length === 1) return running[0]!
  const here = currentDirectory()
  const startedHere = running.filter(({ state }) => here && state!.workingDirectory === here)
  if (startedHere.length === 1) return startedHere[0]!
  const ownPort = running.length > 1 && port === undefined ? await projectPort() : undefined
  const own = running.filter((each) => parseAddress(addressesOf(each)[0]!).port === ownPort)
  if (own.length === 1) return own[0]!
  const known = all.map((each) => addressesOf(each)[0]).join(', ')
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
