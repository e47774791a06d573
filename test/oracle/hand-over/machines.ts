import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isAlive } from '../../../src/env/process/processes.js'
import type { Snippet } from '../../support/doc-snippets.js'
import { freePorts } from '../../support/ports.js'
import { run } from '../../support/run.js'
import type { Teardown } from '../../support/teardown.js'
import { until } from '../../support/until.js'
import { commandsIn } from './scripts.js'

const COMMAND_TIMEOUT_MS = 240_000
const ADDRESS = /\b(localhost|node\d):(9092|9093)\b/g
/** How samsa is told the same addresses. */
const HOST = /--host (node\d)\b/g
const CONTROLLER_PORT = /--controller-port 9093\b/g
/** Others may use these ports of this machine. */
const DEFAULT_PORT = /:909\d\b/
const PATH_OF_DATA = '/var/lib/kafka'

/** The machines that a page tells of, `node1` and so on, as folders and ports of this one. */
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
    const machines = new Machines(directory, commandsIn(directory, pids), new Map(addresses))
    for (let node = 1; node <= count; node++) mkdirSync(machines.folder(node))
    t.teardown(async () => {
      const servers = existsSync(pids) ? readFileSync(pids, 'utf8').trim().split('\n') : []
      for (const pid of servers.map(Number)) if (isAlive(pid)) process.kill(pid, 'SIGKILL')
      for (let node = 1; node <= count; node++) await machines.run(node, 'samsa stop || true')
    })
    return machines
  }

  /** Where a node is to clients. */
  client(node: number): string {
    return this.addresses.get(`node${node}:9092`)!
  }

  folder(node: number): string {
    return join(this.directory, `node${node}`)
  }

  /** Says what stands for a name in capitals. */
  name(name: string, text: string): void {
    this.#names.set(name, text)
  }

  /** A line of a node's `meta.properties`. */
  identity(node: number, name: 'cluster.id' | 'directory.id'): string {
    const data = ['samsa-data', 'data'].find((each) => existsSync(join(this.folder(node), each)))!
    const file = join(this.folder(node), data, 'meta.properties')
    return new RegExp(`^${name}=(.*)$`, 'm').exec(readFileSync(file, 'utf8'))![1]!
  }

  /** Does what a snippet says on a machine: writes the file, or runs the commands. */
  async follow(node: number, { at, language, info, code }: Snippet): Promise<void> {
    if (language === 'properties')
      writeFileSync(join(this.folder(node), info), this.#here(node, code))
    else await this.run(node, code, at)
  }

  /** @throws Error with what the commands say when one of them fails */
  async run(node: number, script: string, at = script): Promise<string> {
    const { code, stdout, stderr } = await run('bash', ['-ec', this.#here(node, script)], {
      cwd: this.folder(node),
      timeoutMs: COMMAND_TIMEOUT_MS,
      env: {
        PATH: `${this.bin}:${process.env.PATH}`,
        XDG_STATE_HOME: join(this.folder(node), 'state'),
        SAMSA_BOOTSTRAP: this.client(node),
      },
    })
    if (code === 0) return stdout
    throw new Error(`${at} on node ${node} ended with ${code}: ${stdout}${stderr}`)
  }

  /** Runs commands until they print what is awaited. */
  untilSaid(node: number, script: string, said: RegExp): Promise<boolean> {
    return until(async () => said.test(await this.run(node, script)), `${script}: ${said}`, 120_000)
  }

  #port(address: string): string {
    return this.addresses.get(address)!.split(':')[1]!
  }

  /** @throws Error for an address that would be that of somebody else here */
  #here(node: number, text: string): string {
    const named = [...this.#names].reduce((all, [name, is]) => all.replaceAll(name, is), text)
    const here = named
      .replace(ADDRESS, (_, host, port) => {
        const name = host === 'localhost' ? `node${node}` : host
        return this.addresses.get(`${name}:${port}`)!
      })
      .replace(HOST, (_, name) => `--host 127.0.0.1 --port ${this.#port(`${name}:9092`)}`)
      .replace(CONTROLLER_PORT, `--controller-port ${this.#port(`node${node}:9093`)}`)
      .replaceAll(PATH_OF_DATA, join(this.folder(node), 'data'))
    if (DEFAULT_PORT.test(here)) throw new Error(`it has a default port: ${here}`)
    return here
  }
}
