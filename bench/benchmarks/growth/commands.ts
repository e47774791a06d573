import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'
import { join, resolve } from 'node:path'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import type { RunningBroker } from '../../../src/index.ts'
import { DIST, ENVIRONMENT } from '../../support/brokers.ts'
import { killOnExit } from '../../support/children.ts'

const CLI = resolve(DIST, 'cli.cjs')
const PROBE = resolve('bench/benchmarks/growth/usage-probe.cjs')
/** Commands for which a broker's Kafka port is not enough. */
const NEEDS_CONTROL_API =
  /^(wait|journal|metrics|seed|reset|snapshot|restart|groups (records|expire-locks))\b/

export interface Usage {
  readonly cpuMs: number
  readonly peakMb: number
}

/** Runs commands against a broker, and measures them. */
export class Commands {
  private readonly broker: RunningBroker
  private readonly directory: string

  constructor(broker: RunningBroker, directory: string) {
    this.broker = broker
    this.directory = directory
  }

  /** Discards the output. @throws Error if the command fails */
  async run(args: readonly string[], stdinFile?: string): Promise<Usage> {
    const child = this.start(args, stdinFile)
    const [stderr, usage, [code]] = await Promise.all([
      text(child.stderr!),
      text(child.stdio[3] as Readable),
      once(child, 'close'),
    ])
    // The exit code 1 of doctor means that it has found problems.
    const isFinding = args[0] === 'doctor' && code === 1 && stderr === ''
    if (code !== 0 && !isFinding) throw new Error(`Exit code ${code}: ${stderr}`)
    return JSON.parse(usage)
  }

  start(args: readonly string[], stdinFile?: string): ChildProcess {
    const { bootstrapServers, controlUrl, controlToken } = this.broker
    const address = args[0] === 'tool' ? ['--bootstrap-server', bootstrapServers] : []
    const env = {
      ...ENVIRONMENT,
      ...(NEEDS_CONTROL_API.test(args.join(' '))
        ? { SAMSA_CONTROL_URL: controlUrl, SAMSA_CONTROL_TOKEN: controlToken }
        : { SAMSA_BOOTSTRAP: bootstrapServers }),
    }
    const stdin = openSync(stdinFile === undefined ? devNull : join(this.directory, stdinFile), 'r')
    const child = spawn(process.execPath, ['--require', PROBE, CLI, ...args, ...address], {
      cwd: this.directory,
      env,
      stdio: [stdin, 'ignore', 'pipe', 'pipe'],
    })
    closeSync(stdin)
    return killOnExit(child)
  }
}
