import fs from 'node:fs'
import { join } from 'node:path'
import type { Test } from '#tap'
import { Samsa, samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

export const TIMEOUT_MS = 90_000
/** The topic `orders`, with `a` in partition 0 and `b` in partition 1. */
export const SEED = {
  topics: {
    orders: {
      partitions: 2,
      records: ['a', 'b'].map((value, partition) => ({ partition, value })),
    },
  },
}

/** A user's working directory. Command lines are split at spaces. */
export class Workspace {
  readonly #directory: string
  private readonly t: Test

  /** @param original a workspace whose files are copied */
  constructor(t: Test, original?: Workspace) {
    this.t = t
    this.#directory = temporaryDirectory(t)
    if (original)
      fs.cpSync(original.path(), this.path(), { recursive: true, verbatimSymlinks: true })
  }

  path(name = ''): string {
    return join(this.#directory, name)
  }

  remove(name: string): void {
    fs.rmSync(this.path(name), { recursive: true, force: true })
  }

  /** Replaces `to` with a copy of `from`. */
  copy(from: string, to: string): void {
    this.remove(to)
    fs.cpSync(this.path(from), this.path(to), { recursive: true })
  }

  /** Replaces `to` with `from`. */
  move(from: string, to: string): void {
    this.remove(to)
    fs.renameSync(this.path(from), this.path(to))
  }

  start(options: string, environment = {}): Samsa {
    const args = `start --profile kafka --no-console --log-level warn ${options}`.split(' ')
    return new Samsa(this.t, this.#directory, args, environment)
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(commandLine: string): Promise<string> {
    const { exitCode, stdout, stderr } = await samsa(
      this.t,
      this.#directory,
      ...commandLine.split(' '),
    )
    if (exitCode !== 0) throw new Error(`${commandLine}: ${stdout}${stderr}`)
    return stdout
  }

  /** Returns the error of a start that must fail. */
  async refusal(options: string): Promise<string> {
    const node = this.start(options)
    await until(() => node.exitCode !== undefined || node.stdout !== '', 'the refusal', TIMEOUT_MS)
    if (node.exitCode !== 1)
      throw new Error(`The start was not refused: ${node.stdout}${node.stderr}`)
    return node.stderr
  }

  /** Returns the sorted values of `orders`. */
  async valuesOn(node: Samsa): Promise<string> {
    const output = await this.run(`export orders --bootstrap ${await addressOf(node)}`)
    const lines = output.split('\n').filter(Boolean)
    return lines
      .map((line) => JSON.parse(line).value)
      .sort()
      .join('')
  }

  /** Starts samsa, reads `orders`, and stops it. */
  async values(options: string, environment = {}): Promise<string> {
    const node = this.start(options, environment)
    const values = await this.valuesOn(node)
    await node.kill('SIGTERM')
    return values
  }

  /** Starts and stops samsa, and returns its warnings and errors up to the end of the start. */
  async warnings(options: string): Promise<string> {
    const node = this.start(options)
    await node.ready(TIMEOUT_MS)
    const { stderr } = node
    await node.kill('SIGTERM')
    return stderr
  }
}

export async function addressOf(node: Samsa): Promise<string> {
  return `localhost:${(await node.ready(TIMEOUT_MS)).port}`
}

/** The steps of each remedy, by the words with which a message offers it. */
export type Remedies = Record<string, (t: Test, workspace: Workspace) => Promise<unknown>>

/** Checks that a message offers each remedy, and follows it on a copy of the workspace. */
export async function follow(
  t: Test,
  workspace: Workspace,
  message: string,
  remedies: Remedies,
): Promise<void> {
  for (const [words, steps] of Object.entries(remedies)) {
    await t.test(words, async (t) => {
      t.ok(message.includes(words), 'the message offers it', { message })
      await steps(t, new Workspace(t, workspace))
    })
  }
}
