import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { Teardown } from '../../support/teardown.ts'

/** Runs `producer.py`, an idempotent producer that writes 0, 1, 2 and so on. */
export class Writer {
  readonly #child: ChildProcess
  #output = ''

  constructor(t: Teardown, python: string, bootstrap: string, topic: string) {
    const args = ['test/oracle/rolling/producer.py', bootstrap, topic]
    this.#child = spawn(python, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    for (const stream of [this.#child.stdout!, this.#child.stderr!]) {
      stream.on('data', (text) => {
        this.#output += text
      })
    }
    t.teardown(() => this.#child.kill('SIGKILL'))
  }

  /** Flushes and stops the producer, and returns its record count, errors and highest latency. */
  async end(): Promise<{ count: number; errors: string[]; slowestMs: number }> {
    const closed = once(this.#child, 'close')
    this.#child.stdin!.end()
    await closed
    const sent = /^sent (\d+)(.*)$/m.exec(this.#output)
    if (!sent) throw new Error(`the producer exited without a summary: ${this.#output}`)
    const slow = [...this.#output.matchAll(/^slow (\d+)$/gm)].map(([, ms]) => Number(ms))
    const errors = sent[2]!.split(' ').filter((word) => word !== '')
    return { count: Number(sent[1]), errors, slowestMs: slow.at(-1) ?? 0 }
  }
}
