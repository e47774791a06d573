import type { Network, NetworkSocket } from '../../../src/env/net/network.ts'
import type { CommandHost } from '../../../src/tools/cli/context/command.ts'
import { type ClientInvocation, parseCommandLine } from '../../../src/tools/cli/program.ts'
import { runToExit } from '../../../src/tools/cli/run.ts'
import { OutputError } from '../../../src/tools/cli/terminal/output-error.ts'
import { compileGenerator } from '../../../src/tools/record-io/generate/generator.ts'
import { ProcessClock } from '../../support/process-clock.ts'
import { BOOTSTRAP, type CommandCluster } from './cluster.ts'
// Loading a module takes real time, during which virtual time would pass.
import '../../../src/tools/cli/commands/records/export-topic.ts'
import '../../../src/tools/cli/commands/records/generate-records.ts'
import '../../../src/tools/cli/commands/records/group-consumer.ts'
import '../../../src/tools/cli/commands/records/import-file.ts'
import '../../../src/tools/cli/commands/records/record-producer.ts'
import '../../../src/tools/cli/commands/records/resend-records.ts'

export const COMMAND_MACHINE = 'command'
export const INTERRUPTED = 130
const INPUT_CHUNK_BYTES = 16 * 1024

await parseCommandLine(['consume', 'source'])
await compileGenerator({ template: '"{{person.firstName}}"', randomSeed: 0 })

/** The behaviour of the program or the disk that receives stdout. */
export interface Sink {
  /** Returns the time in ms for which a write blocks. */
  delayMs?: (bytes: number) => number
  /** The write that exceeds this size is cut short, and fails with this code. */
  limit?: { readonly bytes: number; readonly code: 'ENOSPC' | 'EPIPE' }
}

/** One run of the real `samsa` command, with simulated time, sockets and streams. */
export class CommandProcess {
  stdout = ''
  stderr = ''
  exitCode: number | undefined
  /** The error code of the write that failed. */
  outputFailure: string | undefined
  readonly exited: Promise<void>
  readonly #clock: ProcessClock
  readonly #signalListeners: ((exitCode: number) => void)[] = []
  readonly #sockets: NetworkSocket[] = []
  #onExit = (): void => {}
  private readonly cluster: CommandCluster
  readonly args: readonly string[]
  private readonly sink: Sink
  private readonly stdin

  constructor(cluster: CommandCluster, args: readonly string[], sink: Sink = {}, stdin = '') {
    this.cluster = cluster
    this.args = args
    this.sink = sink
    this.stdin = stdin
    cluster.note(`samsa ${args.join(' ')}`)
    this.#clock = new ProcessClock(cluster.world.clock)
    this.exited = new Promise((resolve, reject) => {
      this.#onExit = resolve
      parseCommandLine([...args, '--bootstrap', BOOTSTRAP])
        .then((invocation) => runToExit(invocation as ClientInvocation, this.#host()))
        .then((exitCode) => this.#exit(exitCode), reject)
    })
  }

  /** The complete lines of stdout. */
  get lines(): string[] {
    return this.stdout.split('\n').slice(0, -1)
  }

  /** Sends SIGINT, which ends a process that has no listener. */
  interrupt(): void {
    if (this.#signalListeners.length === 0) this.#exit(INTERRUPTED)
    for (const listener of this.#signalListeners) listener(INTERRUPTED)
  }

  #exit(exitCode: number): void {
    if (this.exitCode !== undefined) return
    this.exitCode = exitCode
    this.#clock.kill()
    for (const socket of this.#sockets) socket.destroy()
    this.cluster.note(`exit code ${exitCode} after ${this.lines.length} lines`)
    this.#onExit()
  }

  #host(): CommandHost {
    const network = this.cluster.world.network.machine(COMMAND_MACHINE)
    const connect: Network['connect'] = async (...address) => {
      const socket = await network.connect(...address)
      this.#sockets.push(socket)
      if (this.exitCode !== undefined) socket.destroy()
      return socket
    }
    return {
      environment: {},
      clock: this.#clock,
      network: { ...network, connect },
      random: this.cluster.fork(),
      isTerminal: false,
      write: (data) => this.#write(Buffer.from(data).toString()),
      print: () => {
        throw new Error('a data command printed a line without checking the result')
      },
      printStderr: (line) => {
        this.cluster.note(line)
        this.stderr += `${line}\n`
      },
      input: () => this.#input(),
      onStopSignal: (listener) => this.#signalListeners.push(listener),
    }
  }

  async *#input(): AsyncGenerator<Buffer> {
    for (let at = 0; at < this.stdin.length; at += INPUT_CHUNK_BYTES) {
      yield Buffer.from(this.stdin.slice(at, at + INPUT_CHUNK_BYTES))
    }
  }

  async #write(text: string): Promise<void> {
    if (text === '') return
    const { delayMs, limit } = this.sink
    if (delayMs) await new Promise<void>((done) => this.#clock.after(delayMs(text.length), done))
    this.stdout += text
    if (limit === undefined || this.stdout.length <= limit.bytes) return
    this.stdout = this.stdout.slice(0, limit.bytes)
    this.outputFailure = limit.code
    throw new OutputError(Object.assign(new Error(limit.code), { code: limit.code }))
  }
}

/** Runs a command to its end. */
export async function samsa(
  cluster: CommandCluster,
  args: readonly string[],
  stdin?: string,
): Promise<CommandProcess> {
  const process = new CommandProcess(cluster, args, {}, stdin)
  await process.exited
  return process
}
