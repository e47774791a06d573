import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isAlive } from '../../../src/env/process/processes.js'
import type { Snippet } from '../../support/doc-snippets.js'
import { freePorts } from '../../support/ports.js'
import { run } from '../../support/run.js'
import type { Teardown } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { createCommands } from './scripts.js'

const COMMAND_TIMEOUT_MS = 240_000
const ADDRESS = /\b(localhost|node\d):(9092|9093)\b/g
/** samsa's flags for the same addresses. */
const HOST = /--host (node\d)\b/g
const CONTROLLER_PORT = /--controller-port 9093\b/g
/** Kafka's default ports, which other programs on this machine may be using. */
const DEFAULT_PORT = /:909\d\b/
const DATA_PATH = '/var/lib/kafka'

/** Simulates the machines in the documentation (`node1` and so on) with local folders and ports. */
export class Machines {
  readonly #names = new Map<string, string>()

  private constructor(
    private readonly directory: string,
    private readonly bin: string,
    private readonly addresses: ReadonlyMap<string, string>,
  ) {}

  static async create(t: Teardown, directory: string, count: number): Promise<Machines> {
    const ports = await freePorts(2 * count)
    const addresses = ports.map((port, i) => {
      const name = `node${1 + Math.floor(i / 2)}:${i % 2 === 0 ? 9092 : 9093}`
      return [name, `127.0.0.1:${port}`] as const
    })
    const pids = join(directory, 'pids')
    const machines = new Machines(directory, createCommands(directory, pids), new Map(addresses))
    for (let node = 1; node <= count; node++) mkdirSync(machines.folder(node))
    t.teardown(async () => {
      const servers = existsSync(pids) ? readFileSync(pids, 'utf8').trim().split('\n') : []
      for (const pid of servers.map(Number)) if (isAlive(pid)) process.kill(pid, 'SIGKILL')
      for (let node = 1; node <= count; node++) await machines.run(node, 'samsa stop || true')
    })
    return machines
  }

  /** Returns a node's address for clients. */
  client(node: number): string {
    return this.addresses.get(`node${node}:9092`)!
  }

  folder(node: number): string {
    return join(this.directory, `node${node}`)
  }

  /** Defines the value of a placeholder such as `CLUSTER_ID`. */
  name(name: string, text: string): void {
    this.#names.set(name, text)
  }

  /** Reads a value from a node's `meta.properties`. */
  metaProperty(node: number, name: 'cluster.id' | 'directory.id'): string {
    const data = ['samsa-data', 'data'].find((each) => existsSync(join(this.folder(node), each)))!
    const file = join(this.folder(node), data, 'meta.properties')
    return new RegExp(`^${name}=(.*)$`, 'm').exec(readFileSync(file, 'utf8'))![1]!
  }

  /** Applies a snippet to a machine: writes the file, or runs the commands. */
  async applySnippet(node: number, { at, language, info, code }: Snippet): Promise<void> {
    if (language === 'properties')
      writeFileSync(join(this.folder(node), info), this.#localize(node, code))
    else await this.run(node, code, at)
  }

  /** Runs a shell script and returns its stdout. Throws if a command fails. */
  async run(node: number, script: string, at = script): Promise<string> {
    const { code, stdout, stderr } = await run('bash', ['-ec', this.#localize(node, script)], {
      cwd: this.folder(node),
      timeoutMs: COMMAND_TIMEOUT_MS,
      env: {
        PATH: `${this.bin}:${process.env.PATH}`,
        XDG_STATE_HOME: join(this.folder(node), 'state'),
        SAMSA_BOOTSTRAP: this.client(node),
      },
    })
    if (code === 0) return stdout
    throw new Error(`${at} on node ${node} exited with code ${code}: ${stdout}${stderr}`)
  }

  /** Repeats a shell script until its output matches. */
  awaitOutput(node: number, script: string, pattern: RegExp): Promise<boolean> {
    return until(
      async () => pattern.test(await this.run(node, script)),
      `${script}: ${pattern}`,
      120_000,
    )
  }

  #port(address: string): string {
    return this.addresses.get(address)!.split(':')[1]!
  }

  /** Substitutes local addresses, paths and placeholder values. Throws if a default port remains. */
  #localize(node: number, text: string): string {
    const named = [...this.#names].reduce((all, [name, value]) => all.replaceAll(name, value), text)
    const localized = named
      .replace(ADDRESS, (_, host, port) => {
        const name = host === 'localhost' ? `node${node}` : host
        return this.addresses.get(`${name}:${port}`)!
      })
      .replace(HOST, (_, name) => `--host 127.0.0.1 --port ${this.#port(`${name}:9092`)}`)
      .replace(CONTROLLER_PORT, `--controller-port ${this.#port(`node${node}:9093`)}`)
      .replaceAll(DATA_PATH, join(this.folder(node), 'data'))
    if (DEFAULT_PORT.test(localized))
      throw new Error(`the snippet still contains a default port: ${localized}`)
    return localized
  }
}
