import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createCommands } from '../../support/apache-kafka/shell-commands.ts'
import type { Snippet } from '../../support/doc-snippets.ts'
import { run } from '../../support/run.ts'
import { until } from '../../support/until.ts'

const COMMAND_TIMEOUT_MS = 240_000
const DATA_PATH = '/var/lib/kafka'

/** Simulates the machines in the documentation (`node1` and so on) with folders. It needs the sandbox. */
export class Machines {
  readonly #names = new Map<string, string>()
  readonly #bin: string
  private readonly directory: string

  constructor(directory: string, count: number) {
    this.directory = directory
    this.#bin = createCommands(directory)
    for (let node = 1; node <= count; node++) mkdirSync(this.folder(node))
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
        PATH: `${this.#bin}:${process.env.PATH}`,
        XDG_STATE_HOME: join(this.folder(node), 'state'),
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

  /** Substitutes placeholders, and gives each machine its own data directory. */
  #localize(node: number, text: string): string {
    const named = [...this.#names].reduce((all, [name, value]) => all.replaceAll(name, value), text)
    return named.replaceAll(DATA_PATH, join(this.folder(node), 'data'))
  }
}
